// Package favourite keeps the pages that each user wants at hand, on all nodes.
//
// A favourite is one record, which refers to its page. So it follows renames, is hidden while its page is deleted or
// closed to the user, and never passes to another page of the same name.
package favourite

import (
	"context"
	"crypto/rand"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/pageref"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// maxFavourites is how many a user can have.
const maxFavourites = 100

// Wiki is the whole wiki. This package checks rights itself.
type Wiki interface {
	pageref.Locator
	Revision(ctx context.Context, name string) (commit storage.Hash, exists bool, err error)
	// Heading returns the title of a page, or "" if that only repeats its name.
	Heading(name string) string
}

// Lists is safe for concurrent use. It starts no goroutine.
type Lists struct {
	wiki    Wiki
	records *record.Table[pageref.Ref] // by the user's ID, "/", and a random text

	mu     sync.Mutex // guards all below
	feed   *record.Feed[pageref.Ref]
	places *pageref.Tracker
	byUser map[string]map[string]pageref.Ref // by key
}

// Open returns the favourites in a store. Close them before the store.
func Open(store *storage.Store, wiki Wiki) *Lists {
	records := record.Open[pageref.Ref](store, "favourite")
	return &Lists{wiki: wiki, records: records, feed: records.Follow(), places: pageref.Track(store, wiki)}
}

// Close stops following the store.
func (l *Lists) Close() error {
	l.places.Close()
	return l.records.Close()
}

// Of returns the present names of a user's favourites, sorted.
func (l *Lists) Of(by authz.Principal) ([]string, error) {
	byKey, err := l.namesOf(by)
	var all []string
	for _, names := range byKey {
		all = append(all, names...)
	}
	slices.Sort(all)
	return slices.Compact(all), err
}

// namesOf returns, for each record of a user, the names of its page that the user may read.
func (l *Lists) namesOf(by authz.Principal) (map[string][]string, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.catchUp(); err != nil {
		return nil, err
	}
	byKey := map[string][]string{}
	for key, ref := range l.byUser[by.User] {
		place, err := l.places.Locate(ref)
		if err != nil {
			return nil, err
		}
		byKey[key] = slices.DeleteFunc(slices.Clone(place.Names), func(name string) bool { return !by.CanRead(name) })
	}
	return byKey, nil
}

func (l *Lists) catchUp() error {
	changes, err := l.feed.Next()
	if err != nil {
		return err
	}
	if changes.All {
		l.byUser = map[string]map[string]pageref.Ref{}
	}
	for _, now := range changes.Records() {
		user, _, _ := strings.Cut(now.Key, "/")
		if now.Deleted || now.Err != nil {
			delete(l.byUser[user], now.Key)
			l.places.Clear()
			continue
		}
		if l.byUser[user] == nil {
			l.byUser[user] = map[string]pageref.Ref{}
		}
		l.byUser[user][now.Key] = now.Value
	}
	l.places.Expire()
	return nil
}

// Add makes a page a favourite. At the limit, those that the user no longer sees make room.
func (l *Lists) Add(ctx context.Context, by authz.Principal, name string) error {
	commit, exists, err := l.wiki.Revision(ctx, name)
	if err != nil {
		return err
	}
	if !exists || !by.CanRead(name) {
		return route.ErrNoPage
	}
	byKey, err := l.namesOf(by)
	if err != nil {
		return err
	}
	var hidden []string
	for key, names := range byKey {
		if slices.Contains(names, name) {
			return nil
		}
		if len(names) == 0 {
			hidden = append(hidden, key)
		}
	}
	if len(byKey) >= maxFavourites {
		if len(hidden) == 0 {
			return api.Refuse(http.StatusConflict, "limit", "remove one first", "you have %d favourites, which is the limit", maxFavourites)
		}
		if err := l.records.Delete(ctx, slices.Min(hidden)); err != nil {
			return err
		}
	}
	return l.records.Put(ctx, by.User+"/"+rand.Text(), pageref.Ref{Page: name, Commit: commit})
}

// Remove ends a favourite, if there is one of that name.
func (l *Lists) Remove(ctx context.Context, by authz.Principal, name string) error {
	byKey, err := l.namesOf(by)
	if err != nil {
		return err
	}
	for key, names := range byKey {
		if !slices.Contains(names, name) {
			continue
		}
		if err := l.records.Delete(ctx, key); err != nil {
			return err
		}
	}
	return nil
}
