package access

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// ticket is a statement that a node has signed and all members accept: a login, a link to choose a password,
// or another purpose below. It ends when it expires, when its node is banned, when the user's password
// or standing changes, and with its epoch.
type ticket struct {
	Node    storage.NodeID `json:"n"`
	User    string         `json:"u"`
	Stamp   string         `json:"s,omitempty"` // of the user's password
	Expires int64          `json:"e"`
	Session string         `json:"i,omitempty"` // the ID of a login, link or device
	Issuer  string         `json:"b,omitempty"` // the admin who made a link
	First   bool           `json:"f,omitempty"` // the link creates the first admin
	Epoch   string         `json:"p,omitempty"`

	// Older releases neither write nor check the rest.
	Issued   int64    `json:"t,omitempty"`
	Method   string   `json:"m,omitempty"` // of a login: byPassword or byProvider
	Standing string   `json:"c,omitempty"` // the stamp of the user's standing
	Maker    string   `json:"a,omitempty"` // the stamp of the standing of the admin who made a link
	Factor   string   `json:"k,omitempty"` // the stamp of the user's second factor
	Role     api.Role `json:"r,omitempty"` // of the user, when a link was made
	Secret   string   `json:"o,omitempty"` // of the second factor that a step sets up
}

// The purposes are signed too, so that no ticket passes for another kind, or for anything else that nodes sign.
const (
	forSession  = "erwik session 1\x00"
	forLink     = "erwik link 1\x00"
	forStep     = "erwik step 1\x00"
	forDevice   = "erwik device 1\x00"
	forActivity = "erwik activity 1\x00"
)

// ticketOf returns a ticket of a user that holds until one of the user's stamps changes.
func (d *Directory) ticketOf(s *state, user string, ttl time.Duration) ticket {
	now := d.cfg.Clock()
	return ticket{
		Node: d.cfg.Store.Node(), Epoch: s.epoch, User: user, Session: newID(), Issued: now.Unix(), Expires: now.Add(ttl).Unix(),
		Stamp: s.passwords[user].Stamp, Standing: s.standings[user].Stamp, Factor: s.factors[user].Stamp,
	}
}

func unixTime(seconds int64) time.Time { return time.Unix(seconds, 0).UTC() }

// sign takes a ticket from [Directory.ticketOf].
func (d *Directory) sign(purpose string, t ticket) string {
	body, _ := json.Marshal(t) // cannot fail for these fields
	signature := ed25519.Sign(d.cfg.Store.Key(), append([]byte(purpose), body...))
	return base64.RawURLEncoding.EncodeToString(append(signature, body...))
}

// parseTicket checks only the signature; see [state.honors].
func parseTicket(purpose, text string) (t ticket, ok bool) {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(raw) < ed25519.SignatureSize {
		return t, false
	}
	signature, body := raw[:ed25519.SignatureSize], raw[ed25519.SignatureSize:]
	ok = json.Unmarshal(body, &t) == nil && ed25519.Verify(t.Node[:], append([]byte(purpose), body...), signature)
	return t, ok
}

func (s *state) honors(t ticket, now time.Time) bool {
	_, exists := s.users[t.User]
	switch {
	case now.Unix() >= t.Expires, !slices.Contains(s.members, t.Node), len(s.awaited) > 0:
		return false
	case s.isRemoved(t.User), s.isRemoved(t.Session), s.passwords[t.User].Stamp != t.Stamp, t.Epoch != s.epoch:
		return false
	case s.standings[t.User].Suspended, s.standings[t.User].Stamp != t.Standing:
		return false
	case s.standings[t.Issuer].Suspended, s.standings[t.Issuer].Stamp != t.Maker:
		return false
	case t.First:
		return !exists && !s.hasAdmin()
	}
	return exists && (t.Issuer == "" || s.users[t.Issuer].Role == api.RoleAdmin)
}
