package access

import (
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/erwik/erwik/internal/api"
)

// password is stored under its user's ID.
type password struct {
	Hash  string `json:"hash"`
	Stamp string `json:"stamp"` // random; logins and links end when it changes
}

// narrow keeps the later password. After a change on a banned node, neither the old nor the new one counts.
func (p password) narrow(other password, revoked bool) password {
	if revoked {
		return password{Stamp: "revoked " + other.Stamp}
	}
	return p
}

// token is stored under its ID, and never changes.
type token struct {
	User    string    `json:"user"`
	Hash    []byte    `json:"hash"` // SHA-256 of the whole token
	Role    api.Role  `json:"role"` // the scope
	Spend   int64     `json:"spend,omitempty"`
	Label   string    `json:"label,omitempty"`
	Created time.Time `json:"created"`
	Expires time.Time `json:"expires,omitzero"`
	Epoch   string    `json:"epoch,omitempty"`
	api.TokenLimits
}

func (t token) narrow(token, bool) token { return t }

func (t token) expired(now time.Time) bool { return !t.Expires.IsZero() && !now.Before(t.Expires) }

// standing is stored under its user's ID.
type standing struct {
	Suspended bool   `json:"suspended,omitempty"`
	Stamp     string `json:"stamp,omitempty"` // random; logins and links end when it changes
}

// narrow ends the logins of both versions, because each has asked to end those of the other.
func (t standing) narrow(other standing, _ bool) standing {
	t.Suspended = t.Suspended || other.Suspended
	if t.Stamp != other.Stamp {
		t.Stamp = fmt.Sprintf("%.10x", sha256.Sum256([]byte(t.Stamp+" "+other.Stamp)))
	}
	return t
}

// secondFactor is stored under its user's ID.
type secondFactor struct {
	Stamp    string   `json:"stamp"`              // random; logins by password end when it changes
	Secret   string   `json:"secret,omitempty"`   // of the app
	Recovery []string `json:"recovery,omitempty"` // hashes; a used code has a removal under its hash
	Void     bool     `json:"void,omitempty"`     // no code is right until an admin resets it
}

func (f secondFactor) enrolled() bool { return f.Secret != "" || f.Void }

// narrow prefers a factor to none. After an enrollment on a banned node, neither the old nor the new one counts.
func (f secondFactor) narrow(other secondFactor, revoked bool) secondFactor {
	switch {
	case revoked && other.enrolled():
		return secondFactor{Stamp: "revoked " + other.Stamp, Void: true}
	case !revoked && !f.enrolled() && other.enrolled():
		return other
	}
	return f
}
