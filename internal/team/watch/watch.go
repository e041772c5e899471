// Package watch knows which pages and folders each user watches, and computes the user's inbox from the wiki's
// changes and comments. Only watches and read marks are stored, as records, so all nodes show the same inbox.
package watch

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// docs/LIMITS.md lists these limits.
const (
	maxWatches  = 200 // of one user
	inboxLength = 100
)

// maxBelow is by how many of its pages a watched folder is followed.
const maxBelow = 5

// Wiki is what watching needs of pages.
type Wiki interface {
	// Activities returns the wanted ones of the recent changes, and the newest wanted comments and mentions.
	Activities(api.ActivityQuery) ([]api.Activity, error)
	pageref.Locator
	// Revision returns the newest commit of a page, which is zero for a starter page.
	Revision(ctx context.Context, page string) (commit storage.Hash, exists bool, err error)
	// PagesBelow returns at most so many of the pages in a folder that a principal may read.
	PagesBelow(by route.Principal, folder string, most int) ([]pageref.Ref, error)
	// Folders returns the present names of a folder that held some pages, as far as those names have pages.
	Folders(name string, held []pageref.Ref) ([]string, error)
	// DisplayName returns "" unless there is a user with this ID who has one.
	DisplayName(user string) string
	// ParseFolder returns the normal form of the name of a page or folder.
	ParseFolder(name string) (string, error)
}

// watch is stored under its user's ID, "/" and its name. Without commits, it goes where the name leads.
type watch struct {
	User   string        `json:"user"`
	Name   string        `json:"name"` // of a page or folder when the watch began; "" is the whole wiki
	Since  time.Time     `json:"since"`
	Commit storage.Hash  `json:"commit,omitzero"` // of the page of that name
	Below  []pageref.Ref `json:"below,omitempty"` // some pages of the folder of that name
}

// stored is a watch in its record. Concurrent versions of a record all count, as they may be of different pages.
type stored struct {
	watch
	key     string
	version record.ID
}

// Lists holds the watch lists of all users. It starts no goroutine, and is safe for concurrent use.
type Lists struct {
	wiki    Wiki
	watches *record.Table[watch]
	marks   *marks
	marking sync.Mutex
	setting sync.Mutex

	locating sync.Mutex // guards places
	places   *pageref.Tracker

	mu     sync.Mutex
	feed   *record.Feed[watch]
	byUser map[string]map[string][]stored // and by key
}

// Open returns the watch lists in a store. Close them before the store.
func Open(store *storage.Store, wiki Wiki) *Lists {
	watches := record.Open[watch](store, "watch")
	return &Lists{
		wiki: wiki, watches: watches, marks: openMarks(store), feed: watches.Follow(), places: pageref.Track(store, wiki),
	}
}

// Close stops following the store.
func (l *Lists) Close() error {
	l.places.Close()
	return errors.Join(l.watches.Close(), l.marks.slots.Close(), l.marks.lists.Close())
}

// update takes up the watches that have changed. The caller holds mu.
func (l *Lists) update() error {
	changes, err := l.feed.Next()
	if err != nil {
		return err
	}
	if changes.All {
		l.byUser = map[string]map[string][]stored{}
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
			l.byUser[now.Value.User] = map[string][]stored{}
		}
		var versions []stored
		for _, v := range now.Versions() {
			if !v.Deleted && v.Err == nil {
				versions = append(versions, stored{v.Value, now.Key, v.ID})
			}
		}
		l.byUser[now.Value.User][now.Key] = versions
	}
	return nil
}

// of returns the watches of a user, ordered by their keys.
func (l *Lists) of(user string) (all []stored, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	err = l.update()
	for _, key := range slices.Sorted(maps.Keys(l.byUser[user])) {
		all = append(all, l.byUser[user][key]...)
	}
	return all, err
}

// watchers returns the users who watch anything.
func (l *Lists) watchers() ([]string, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	err := l.update()
	return slices.Collect(maps.Keys(l.byUser)), err
}
