package directory

import (
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/erwik/erwik/internal/api"
)

// Password is stored under its user's ID.
type Password struct {
	Hash  string `json:"hash"`
	Stamp string `json:"stamp"` // random; logins and links end when it changes
}

// narrow keeps the later password. After a change on a banned node, neither the old nor the new one counts.
func (p Password) narrow(other Password, revoked bool) Password {
	if revoked {
		return Password{Stamp: "revoked " + other.Stamp}
	}
	return p
}

// Token is stored under its ID, and never changes.
type Token struct {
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

func (t Token) narrow(Token, bool) Token { return t }

// Expired reports whether the token's time is over.
func (t Token) Expired(now time.Time) bool { return !t.Expires.IsZero() && !now.Before(t.Expires) }

// Standing says whether a user may log in. It is stored under its user's ID.
type Standing struct {
	Suspended bool   `json:"suspended,omitempty"`
	Stamp     string `json:"stamp,omitempty"` // random; logins and links end when it changes
}

// narrow ends the logins of both versions, because each has asked to end those of the other.
func (t Standing) narrow(other Standing, _ bool) Standing {
	t.Suspended = t.Suspended || other.Suspended
	if t.Stamp != other.Stamp {
		t.Stamp = fmt.Sprintf("%.10x", sha256.Sum256([]byte(t.Stamp+" "+other.Stamp)))
	}
	return t
}

// SecondFactor is stored under its user's ID.
type SecondFactor struct {
	Stamp    string   `json:"stamp"`              // random; logins by password end when it changes
	Secret   string   `json:"secret,omitempty"`   // of the app
	Recovery []string `json:"recovery,omitempty"` // hashes; a used code has a removal under its hash
	Void     bool     `json:"void,omitempty"`     // no code is right until an admin resets it
}

// Enrolled reports whether a login needs a code.
func (f SecondFactor) Enrolled() bool { return f.Secret != "" || f.Void }

// narrow prefers a factor to none. After an enrollment on a banned node, neither the old nor the new one counts.
func (f SecondFactor) narrow(other SecondFactor, revoked bool) SecondFactor {
	switch {
	case revoked && other.Enrolled():
		return SecondFactor{Stamp: "revoked " + other.Stamp, Void: true}
	case !revoked && !f.Enrolled() && other.Enrolled():
		return other
	}
	return f
}
