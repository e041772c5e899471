package access

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
)

// removal is stored under the ID of a user, group, token, login, link or recovery code, which it ends for ever.
type removal struct{}

func (r removal) narrow(removal, bool) removal { return r }

func (s *state) isRemoved(id string) bool {
	_, removed := s.removals.Load(id)
	return removed
}

// An epoch is the time between two requests to end all logins and tokens. Each login, link and token names the
// epoch in which it was made, and is valid only in that one. No clock takes part, and no password is rewritten.

const (
	// EpochCapability says that a node refuses the logins and tokens of earlier epochs.
	EpochCapability = "epoch"
	// EndLoginsState names a stored value that a restore leaves, to ask for a new epoch at the next start.
	EndLoginsState = "access/end-logins"
)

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
	err = d.change(func(s *state) error {
		for id := range s.tokens { // for the nodes that know no epochs
			if err := d.removals.Put(ctx, id, removal{}); err != nil {
				return err
			}
		}
		by := route.Identity{Name: "restore"}
		return d.epochs.PutNoted(ctx, string(asked[0].Value), removal{}, note(by, "ended all logins and tokens"))
	})
	if err != nil {
		return fmt.Errorf("end all logins and tokens: %w", err)
	}
	return d.cfg.Store.PutState(storage.State{Name: EndLoginsState})
}

// EndLogins returns the value that asks for a new epoch. Acting on it twice begins only one.
func EndLogins() storage.State { return storage.State{Name: EndLoginsState, Value: []byte(newID())} }
