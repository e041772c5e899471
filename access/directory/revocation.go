package directory

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/access/audit"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// A right must end even if the node that granted it is cut off or stolen, and whatever the order in which records
// arrive. So nothing is deleted. Revoking adds a fact, and no other fact can undo it:
//
//   - A removal ends one ID.
//   - A new stamp on a user's password, standing or second factor ends the tickets that name the old one.
//   - A new epoch ends all logins, links and tokens, which each name the epoch in which they were made. No clock
//     takes part, and no password is rewritten.
//   - A ban revokes a node's later versions of records. They grant nothing, but still take away.
//
// For example, during a partition one admin removes dan, while another makes him an admin. The removal is a record of
// its own, so the newer role cannot replace it. Dan is gone on every node that has the removal, and stays so if the
// first admin's node is banned afterwards.

// removal is stored under the ID of a user, group, token, login, link or recovery code, which it ends for ever.
type removal struct{}

func (r removal) narrow(removal, bool) removal { return r }

// Revoke ends a user, group, token, login, link or recovery code on all nodes, for ever. All of them share one space
// of IDs, so the caller must have checked what the ID stands for.
func (d *Directory) Revoke(ctx context.Context, id string, why record.Note) error {
	return tablesOf(d).removals.PutNoted(ctx, id, removal{}, why)
}

// RevokeTokens ends all tokens of a user. Whoever has had the user's password or a login may have made one.
func (d *Directory) RevokeTokens(ctx context.Context, s *State, by authz.Identity, user string) error {
	for _, id := range slices.Sorted(maps.Keys(s.tokens)) {
		if t := s.tokens[id]; t.User != user || t.Expired(d.cfg.Clock()) || s.IsRemoved(id) {
			continue
		}
		if err := d.Revoke(ctx, id, audit.Note(by, "revoked the token %s of %s", id, s.UserName(user))); err != nil {
			return err
		}
	}
	return nil
}

// IsRemoved reports whether an ID was revoked.
func (s *State) IsRemoved(id string) bool {
	_, removed := s.removals.Load(id)
	return removed
}

// EndLoginsState names a stored value that a restore leaves, to ask for a new epoch at the next start.
const EndLoginsState = "access/end-logins"

// epochOf names the epoch that follows all of the requests. It is empty for the first one.
func epochOf(requests map[string]removal) string {
	if len(requests) == 0 {
		return ""
	}
	sum := sha256.Sum256([]byte(strings.Join(slices.Sorted(maps.Keys(requests)), " ")))
	return fmt.Sprintf("%x", sum[:8])
}

// EndLoginsIfAsked begins a new epoch if a restore has asked for it. The node must serve nothing before.
func (d *Directory) EndLoginsIfAsked(ctx context.Context) error {
	asked, err := d.cfg.Store.ReadState(EndLoginsState)
	if err != nil || len(asked) == 0 {
		return err
	}
	err = d.Change(func(s *State) error {
		for id := range s.tokens { // for the nodes that know no epochs
			if err := tablesOf(d).removals.Put(ctx, id, removal{}); err != nil {
				return err
			}
		}
		by := authz.Identity{Name: "restore"}
		return tablesOf(d).epochs.PutNoted(ctx, string(asked[0].Value), removal{}, audit.Note(by, "ended all logins and tokens"))
	})
	if err != nil {
		return fmt.Errorf("end all logins and tokens: %w", err)
	}
	return d.cfg.Store.PutState(storage.State{Name: EndLoginsState})
}

// EndLogins returns the value that asks for a new epoch. Acting on it twice begins only one.
func EndLogins() storage.State { return storage.State{Name: EndLoginsState, Value: []byte(NewID())} }

// HasRevokedVersions reports whether a ban has left records that the directory has yet to rewrite.
func (s *State) HasRevokedVersions() bool { return len(s.revoked) > 0 }
