// Package ticket signs and checks statements about a user that every member accepts, such as logins and links.
//
// A ticket is stored nowhere, so a login writes nothing and works on both sides of a partition. Instead it names the
// stamps of its user's records, and is valid only while they stay. For example, a new password has a new stamp, and so
// ends the user's logins on each node that gets the record.
package ticket

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/json"
	"slices"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// Ticket is a statement that a node has signed and all members accept: a login, a link to choose a password,
// or another [Purpose]. It ends when it expires, when its node is banned, when the user's password
// or standing changes, and with its epoch.
type Ticket struct {
	Node    storage.NodeID `json:"n"`
	User    string         `json:"u"`
	Stamp   string         `json:"s,omitempty"` // of the user's password
	Expires int64          `json:"e"`
	Session string         `json:"i,omitempty"` // the ID of a login, link or device
	Issuer  string         `json:"b,omitempty"` // the admin who made a link
	First   bool           `json:"f,omitempty"` // the link creates the first admin
	Epoch   string         `json:"p,omitempty"`

	// Old tickets lack the rest.
	Issued   int64    `json:"t,omitempty"`
	Method   string   `json:"m,omitempty"` // of a login: by password or by a provider
	Standing string   `json:"c,omitempty"` // the stamp of the user's standing
	Maker    string   `json:"a,omitempty"` // the stamp of the standing of the admin who made a link
	Factor   string   `json:"k,omitempty"` // the stamp of the user's second factor
	Role     api.Role `json:"r,omitempty"` // of the user, when a link was made
	Secret   string   `json:"o,omitempty"` // of the second factor that a step sets up

	// A login that is handed over to an app has these, too.
	Host    string           `json:"h,omitempty"` // the only name at which it counts
	Signers []storage.NodeID `json:"w,omitempty"` // of the tickets that it is derived from
	// Only the code of the handover has the rest.
	Code        string `json:"j,omitempty"` // an ID
	CodeExpires int64  `json:"x,omitempty"`
	Browser     string `json:"z,omitempty"` // the hash of a secret in its cookie
}

// Purpose is signed too, so that no ticket passes for another kind, or for anything else that nodes sign.
type Purpose string

// The purposes.
const (
	ForSession  Purpose = "erwik session 1\x00"
	ForLink     Purpose = "erwik link 1\x00"
	ForStep     Purpose = "erwik step 1\x00"
	ForDevice   Purpose = "erwik device 1\x00"
	ForActivity Purpose = "erwik activity 1\x00"
	ForHandover Purpose = "erwik handover 1\x00"
	ForApp      Purpose = "erwik app 1\x00"
)

// Signer makes tickets in the name of this node.
type Signer struct {
	store *storage.Store
	clock func() time.Time
}

// NewSigner returns a signer with the key of a store.
func NewSigner(store *storage.Store, clock func() time.Time) *Signer { return &Signer{store, clock} }

// Renew returns a ticket as issued by this node, now. It expires when it did before.
func (g *Signer) Renew(t Ticket) Ticket {
	t.Node, t.Issued = g.store.Node(), g.clock().Unix()
	return t
}

// Derive returns a ticket for this node to sign, which still ends with a ban of the node that has signed t.
func (g *Signer) Derive(t Ticket) Ticket {
	if t.Node != g.store.Node() {
		t.Signers, t.Node = append(slices.Clone(t.Signers), t.Node), g.store.Node()
	}
	return t
}

// Issue returns a ticket of a user that holds until one of the user's stamps changes.
func (g *Signer) Issue(s *directory.State, user string, ttl time.Duration) Ticket {
	now := g.clock()
	return Ticket{
		Node: g.store.Node(), Epoch: s.Epoch, User: user, Session: directory.NewID(), Issued: now.Unix(), Expires: now.Add(ttl).Unix(),
		Stamp: s.Password(user).Stamp, Standing: s.Standing(user).Stamp, Factor: s.Factor(user).Stamp,
	}
}

// Sign takes a ticket from [Signer.Issue].
func (g *Signer) Sign(purpose Purpose, t Ticket) string {
	body, _ := json.Marshal(t) // cannot fail for these fields
	signature := ed25519.Sign(g.store.Key(), append([]byte(purpose), body...))
	return base64.RawURLEncoding.EncodeToString(append(signature, body...))
}

// Parse checks only the signature; see [Valid].
func Parse(purpose Purpose, text string) (t Ticket, ok bool) {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(raw) < ed25519.SignatureSize {
		return t, false
	}
	signature, body := raw[:ed25519.SignatureSize], raw[ed25519.SignatureSize:]
	ok = json.Unmarshal(body, &t) == nil && ed25519.Verify(t.Node[:], append([]byte(purpose), body...), signature)
	return t, ok
}

// Valid reports whether a ticket still holds. Its signature must have been checked.
func Valid(s *directory.State, t Ticket, now time.Time) bool {
	exists := s.HasUser(t.User)
	isStranger := func(node storage.NodeID) bool { return !slices.Contains(s.Members, node) }
	switch {
	case now.Unix() >= t.Expires, isStranger(t.Node), slices.ContainsFunc(t.Signers, isStranger), s.Awaiting():
		return false
	case s.IsRemoved(t.User), s.IsRemoved(t.Session), s.Password(t.User).Stamp != t.Stamp, t.Epoch != s.Epoch:
		return false
	case s.Standing(t.User).Suspended, s.Standing(t.User).Stamp != t.Standing:
		return false
	case s.Standing(t.Issuer).Suspended, s.Standing(t.Issuer).Stamp != t.Maker:
		return false
	case t.First:
		return !exists && !s.HasAdmin()
	}
	return exists && (t.Issuer == "" || s.User(t.Issuer).Role == api.RoleAdmin)
}
