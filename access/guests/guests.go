// Package guests keeps the links that read one page without a login.
//
// A link's record has the hash of the secret, a reference to the page, and who could read the page
// when the link was made. Each request compares that with the present, so a link also obeys the moves and rules of
// nodes that know no guest links.
package guests

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/access/rules"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// docs/reference/limits.md lists these limits.
const (
	defaultTTL  = 30 * 24 * time.Hour
	maxTTL      = 365 * 24 * time.Hour
	maxLinks    = 10_000
	maxPerMaker = 500
	maxNamed    = 100 // files in the description of a link
)

// Wiki finds pages and files. It checks no rights.
type Wiki interface {
	// Find returns the saved page with a name, or the one that stands for the folder of that name.
	Find(ctx context.Context, name string) (ref pageref.Ref, found bool, err error)
	// Resolve returns where the page of a commit stands. Via is empty while the commit is not here. A page that has
	// been deleted since still counts as deleted, because whoever writes there next may mean another one.
	Resolve(commit storage.Hash) (pageref.Place, error)
	// LinksOf returns what a page shows or links to. Names of files begin with "-/files/".
	LinksOf(ctx context.Context, page string) ([]string, error)
}

// Config configures a [Service].
type Config struct {
	Store *storage.Store
	Rules *rules.Service
	Wiki  Wiki
	// URL is the public address for links. Empty: the address of the request.
	URL   string
	Clock func() time.Time
}

// link is stored under its ID. A removal of that ID ends it.
type link struct {
	pageref.Ref
	Hash    []byte              `json:"hash"`            // SHA-256 of the whole key
	Maker   string              `json:"maker,omitempty"` // the ID of a user; empty for the operator
	Readers directory.Condition `json:"readers,omitempty"`
	Created time.Time           `json:"created"`
	Expires time.Time           `json:"expires"`
	Epoch   string              `json:"epoch,omitempty"`
}

// Service is safe for concurrent use, and starts no goroutine.
type Service struct {
	dir   *directory.Directory
	cfg   Config
	table *record.Table[link]

	mu    sync.Mutex
	feed  *record.Feed[link]
	links map[string]link // by ID. Ended ones leave it, so that lists do not get slower with them
}

// Open follows the links in a store until Close.
func Open(dir *directory.Directory, cfg Config) *Service {
	table := record.Open[link](cfg.Store, "access-guest")
	svc := &Service{dir: dir, cfg: cfg, table: table, feed: table.Follow()}
	dir.AfterChange(svc.endWithRights)
	return svc
}

// Close must be called before the store is closed.
func (svc *Service) Close() error {
	svc.dir.AfterChange(nil)
	return svc.table.Close()
}

// update takes in new records. The caller holds mu.
func (svc *Service) update() error {
	changes, err := svc.feed.Next()
	if err != nil {
		return err
	}
	if changes.All {
		svc.links = map[string]link{}
	}
	for _, now := range changes.Records() {
		delete(svc.links, now.Key)
		if !now.Deleted && now.Err == nil {
			svc.links[now.Key] = now.Value
		}
	}
	return nil
}

// isOver reports whether a link has expired or was revoked.
func (svc *Service) isOver(s *directory.State, id string, l link) bool {
	return s.IsRemoved(id) || !svc.cfg.Clock().Before(l.Expires)
}

// get returns a link unless it has ended.
func (svc *Service) get(s *directory.State, id string) (l link, found bool, err error) {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	if err := svc.update(); err != nil {
		return link{}, false, err
	}
	l, found = svc.links[id]
	return l, found && l.Epoch == s.Epoch && !svc.isOver(s, id, l), nil
}

// all returns the links that have not ended, by ID.
func (svc *Service) all(s *directory.State) (map[string]link, error) {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	if err := svc.update(); err != nil {
		return nil, err
	}
	maps.DeleteFunc(svc.links, func(id string, l link) bool { return svc.isOver(s, id, l) })
	current := maps.Clone(svc.links) // a link may arrive before its epoch, and so has to stay
	maps.DeleteFunc(current, func(_ string, l link) bool { return l.Epoch != s.Epoch })
	return current, nil
}
