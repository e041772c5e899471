// Package watch knows which pages and folders each user watches, and computes the user's inbox from the wiki's
// changes and comments. Only watches and read marks are stored, as records, so all nodes show the same inbox.
package watch

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// docs/reference/limits.md lists these limits.
const (
	maxWatches  = 200 // of one user
	maxCreated  = 500 // watches of the pages that one user has created; the oldest gives way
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
	PagesBelow(by authz.Principal, folder string, most int) ([]pageref.Ref, error)
	// Folders returns the present names of a folder that held some pages, as far as those names have pages.
	Folders(name string, held []pageref.Ref) ([]string, error)
	// DisplayName returns "" unless there is a user with this ID who has one.
	DisplayName(user string) string
	// Byline returns the display name of a user, with the login if another user has a similar one.
	Byline(user string) string
	// Title returns what lists call a page or folder. It checks no rights.
	Title(name string) string
	// ParseFolder returns the normal form of the name of a page or folder.
	ParseFolder(name string) (string, error)
}

// watch is stored under its user's ID, "/" and its name. Without commits, it goes where the name leads.
type watch struct {
	User    string        `json:"user"`
	Name    string        `json:"name"` // of a page or folder when the watch began; "" is the whole wiki
	Since   time.Time     `json:"since"`
	Commit  storage.Hash  `json:"commit,omitzero"`   // of the page of that name
	Below   []pageref.Ref `json:"below,omitempty"`   // some pages of the folder of that name
	Created bool          `json:"created,omitempty"` // it began because the user created the page
}

// stored is a watch in its record. Concurrent versions of a record all count, as they may be of different pages.
type stored struct {
	watch
	key     string
	version record.ID
	arrival uint64 // of the record's last version
}

// Lists holds the watch lists of all users. It starts no goroutine, and is safe for concurrent use.
type Lists struct {
	wiki        Wiki
	watches     *table
	created     *table
	preferences *record.Table[preferences]
	marks       *marks
	marking     sync.Mutex
	setting     sync.Mutex

	locating sync.Mutex // guards places
	places   *pageref.Tracker
}

// Open returns the watch lists in a store. Close them before the store.
func Open(store *storage.Store, wiki Wiki) *Lists {
	return &Lists{
		wiki: wiki, marks: openMarks(store), places: pageref.Track(store, wiki),
		watches:     newTable(record.Open[watch](store, "watch")),
		created:     newTable(record.Open[watch](store, "watch-created")),
		preferences: record.Open[preferences](store, "watch-setting"),
	}
}

// Close stops following the store.
func (l *Lists) Close() error {
	l.places.Close()
	return errors.Join(l.watches.Close(), l.created.Close(), l.preferences.Close(), l.marks.slots.Close(), l.marks.lists.Close())
}
