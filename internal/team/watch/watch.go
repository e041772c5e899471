// Package watch knows which pages and folders each user watches, and computes the user's inbox from the wiki's
// changes and comments. Only watches and read marks are stored, as records, so all nodes show the same inbox.
package watch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// docs/LIMITS.md lists these limits.
const (
	maxWatches  = 200 // of one user
	inboxLength = 100
)

// Wiki is what watching needs of pages.
type Wiki interface {
	// Activities returns the wanted ones of the recent changes, and the newest wanted comments.
	Activities(api.ActivityQuery) ([]api.Activity, error)
	// Renamed returns where a page or folder has gone, or "".
	Renamed(name string) string
	// ParseFolder returns the normal form of the name of a page or folder.
	ParseFolder(name string) (string, error)
}

// watch is stored under its user's ID, "/" and its name.
type watch struct {
	User  string    `json:"user"`
	Name  string    `json:"name"` // of a page or folder; "" is the whole wiki
	Since time.Time `json:"since"`
}

// Lists holds the watch lists of all users. It starts no goroutine, and is safe for concurrent use.
type Lists struct {
	wiki    Wiki
	watches *record.Table[watch]
	marks   *marks
	marking sync.Mutex

	mu     sync.Mutex
	feed   *record.Feed[watch]
	byUser map[string]map[string]watch // and by key
}

// Open returns the watch lists in a store. Close them before the store.
func Open(store *storage.Store, wiki Wiki) *Lists {
	watches := record.Open[watch](store, "watch")
	return &Lists{wiki: wiki, watches: watches, marks: openMarks(store), feed: watches.Follow()}
}

// Close stops following the store.
func (l *Lists) Close() error {
	return errors.Join(l.watches.Close(), l.marks.slots.Close(), l.marks.lists.Close())
}

// update takes up the watches that have changed. The caller holds mu.
func (l *Lists) update() error {
	changes, err := l.feed.Next()
	if err != nil {
		return err
	}
	if changes.All {
		l.byUser = map[string]map[string]watch{}
	}
	for old, now := range changes.Records() {
		delete(l.byUser[old.Value.User], old.Key)
		if len(l.byUser[old.Value.User]) == 0 {
			delete(l.byUser, old.Value.User)
		}
		if now.Deleted {
			continue
		}
		if l.byUser[now.Value.User] == nil {
			l.byUser[now.Value.User] = map[string]watch{}
		}
		l.byUser[now.Value.User][now.Key] = now.Value
	}
	return nil
}

// of returns the watches of a user, ordered by their stored names.
func (l *Lists) of(user string) ([]watch, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	err := l.update()
	byName := func(a, b watch) int { return strings.Compare(a.Name, b.Name) }
	return slices.SortedFunc(maps.Values(l.byUser[user]), byName), err
}

// watchers returns the users who watch anything.
func (l *Lists) watchers() ([]string, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	err := l.update()
	return slices.Collect(maps.Keys(l.byUser)), err
}

func (l *Lists) presentName(w watch) string { return cmp.Or(l.wiki.Renamed(w.Name), w.Name) }

// interest is what one user watches: since when, by present name.
type interest struct {
	user  string
	since map[string]time.Time
}

func (l *Lists) interestOf(user string) (interest, error) {
	watches, err := l.of(user)
	i := interest{user, map[string]time.Time{}}
	for _, w := range watches {
		i.since[l.presentName(w)] = w.Since
	}
	return i, err
}

func (i interest) covers(a api.Activity) bool {
	if a.User == i.user {
		return false
	}
	for folder := range route.Folders(a.Page) {
		if since, watched := i.since[folder]; watched && !a.Time.Before(since) {
			return true
		}
	}
	return slices.Contains(a.Mentioned, i.user) || slices.Contains(a.Answered, i.user)
}

// Distribute returns the activities that concern each user, by ID. It checks no rights.
func (l *Lists) Distribute(activities []api.Activity) (map[string][]api.Activity, error) {
	users, err := l.watchers()
	if err != nil {
		return nil, err
	}
	byUser := map[string][]api.Activity{}
	for _, a := range activities {
		users = append(append(users, a.Mentioned...), a.Answered...)
	}
	slices.Sort(users)
	for _, user := range slices.Compact(users) {
		interest, err := l.interestOf(user)
		if err != nil {
			return nil, err
		}
		for _, a := range activities {
			if interest.covers(a) {
				byUser[user] = append(byUser[user], a)
			}
		}
	}
	return byUser, nil
}

// Set begins or ends watching a page or folder, with all below it.
func (l *Lists) Set(ctx context.Context, by route.Principal, name string, watching bool) (err error) {
	if name == "" {
		return route.BadRequest("page", "it is required; / is the whole wiki")
	}
	if name == "/" {
		name = ""
	} else if name, err = l.wiki.ParseFolder(strings.Trim(name, "/")); err != nil {
		return err
	}
	own, err := l.of(by.User)
	at := slices.IndexFunc(own, func(w watch) bool { return w.Name == name || l.presentName(w) == name })
	switch {
	case err != nil || watching == (at >= 0):
		return err
	case !watching:
		return l.watches.Delete(ctx, by.User+"/"+own[at].Name)
	case len(own) >= maxWatches:
		detail := fmt.Sprintf("you watch %d pages and folders, which is the limit", maxWatches)
		return &route.Error{Status: http.StatusConflict, Code: "limit", Detail: detail, Next: "watch their folders instead"}
	}
	return l.watches.Put(ctx, by.User+"/"+name, watch{by.User, name, time.Now().UTC().Truncate(time.Second)}) // as commits have it
}
