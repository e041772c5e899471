package watch

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/storage"
)

// The watches of pages that a user has created are records of their own type. They do not count toward
// maxWatches. Their keys are used again, so the table does not grow for ever.

// preferences is stored under its user's ID.
type preferences struct {
	IgnoreCreated bool `json:"ignore_created"`
}

// WatchCreated watches a new page for its author, unless they have turned that off.
func (l *Lists) WatchCreated(ctx context.Context, by authz.Principal, name string, commit storage.Hash) error {
	wanted, err := l.watchesCreated(by.User)
	if err != nil || !wanted {
		return err
	}
	l.setting.Lock()
	defer l.setting.Unlock()
	own, err := l.created.of(by.User)
	if err != nil {
		return err
	}
	w := watch{User: by.User, Name: name, Commit: commit, Since: time.Now().UTC(), Created: true}
	return l.created.Put(ctx, nextKey(by.User, own), w)
}

// nextKey returns a free key, or that of the oldest watch if the user has maxCreated.
func nextKey(user string, own []stored) string {
	if len(own) >= maxCreated {
		return slices.MinFunc(own, func(a, b stored) int { return a.Since.Compare(b.Since) }).key
	}
	taken := map[string]bool{}
	for _, w := range own {
		taken[w.key] = true
	}
	for number := 0; ; number++ {
		if key := fmt.Sprint(user, "/", number); !taken[key] {
			return key
		}
	}
}

// endCreated removes such watches of the page that has a name now. The caller holds setting.
func (l *Lists) endCreated(ctx context.Context, user, name string) error {
	own, err := l.created.of(user)
	if err != nil {
		return err
	}
	matching, _, err := l.covering(own, name)
	if err != nil {
		return err
	}
	return l.created.remove(ctx, matching, own)
}

func (l *Lists) watchesCreated(user string) (bool, error) {
	chosen, err := l.preferences.Get(user)
	return !chosen.Value.IgnoreCreated, err
}

func (l *Lists) setWatchesCreated(ctx context.Context, by authz.Principal, wanted bool) error {
	present, err := l.watchesCreated(by.User)
	if err != nil || present == wanted {
		return err
	}
	return l.preferences.Put(ctx, by.User, preferences{IgnoreCreated: !wanted})
}
