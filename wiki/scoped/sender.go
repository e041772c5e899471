package scoped

import (
	"context"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// An imported or pushed commit can claim any author. The user who sent it stands in the committer's
// address, as NAME+ID@users.erwik.invalid.

// senderAddress returns the committer's address for what a user sends, or "" without a login.
func senderAddress(by authz.Identity) string {
	if by.User == "" {
		return ""
	}
	return by.Name + "+" + by.User + userDomain
}

// SenderOf returns the logged-in user who imported or pushed a commit. It is zero for other commits.
func SenderOf(c *storage.Commit) authz.Identity { return SenderAt(c.Committer.Email) }

// SenderAt is [SenderOf] for the committer's address of a commit.
func SenderAt(address string) authz.Identity {
	local, found := strings.CutSuffix(address, userDomain)
	at := strings.LastIndexByte(local, '+')
	if !found || at < 0 {
		return authz.Identity{}
	}
	return authz.Identity{Name: local[:at], User: local[at+1:]}
}

// IsVerified reports whether a login confirms the author of a commit: the author saved it, or sent it.
func IsVerified(c *storage.Commit) bool {
	sender := SenderOf(c).Name
	return UserOf(c) != "" || sender != "" && sender == c.Author.Name
}

// Byline returns the author of a commit, with its sender if that is somebody else.
func Byline(author string, c *storage.Commit) string { return api.Byline(author, SenderOf(c).Name) }

// markSent records the sender of a draft. Only a login gives an author the address of a user.
func markSent(d *storage.Draft, sender authz.Identity) {
	d.CommitterEmail = senderAddress(sender)
	if d.CommitterEmail == "" && d.Import == "" {
		editkind.Mark(d, editkind.Import)
	}
	if strings.HasSuffix(d.Author.Email, userDomain) {
		d.Author.Email = ""
	}
}

// SentBy returns a store that records a sender in all that it saves.
func SentBy(store page.Store, sender authz.Identity) page.Store { return sentStore{store, sender} }

type sentStore struct {
	page.Store
	sender authz.Identity
}

func (s sentStore) Save(ctx context.Context, drafts ...storage.Draft) ([]*storage.Commit, error) {
	drafts = slices.Clone(drafts)
	for i := range drafts {
		markSent(&drafts[i], s.sender)
	}
	return s.Store.Save(ctx, drafts...)
}

// Mover returns the user for whom [Readers.For] has made r. It is zero without a login.
func (r *Readers) Mover() authz.Identity {
	if r == nil {
		return authz.Identity{}
	}
	return r.by.Identity
}

// NoteSent puts an import or a push into the audit log, if its sender is logged in. The requests of one
// topic share an entry.
func (r *Readers) NoteSent(ctx context.Context, topic string, action i18n.Message) error {
	if r.Mover().User == "" {
		return nil
	}
	return r.rules.NoteActivity(ctx, r.by.Identity, topic, action)
}
