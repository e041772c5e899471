package server

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/scoped"
)

// maxActivity is how many of the last commits [Server.RecentEdits] covers.
const maxActivity = 10_000

// activityLog keeps the last changes in memory, from its first use or [Server.PrepareRecentEdits] on.
type activityLog struct {
	mu       sync.Mutex
	changes  []api.Activity
	forks    forks
	position uint64
	erasures uint64 // the state of the erasures when it was read
	readAt   uint64 // the last arrival when it was last read from its beginning; later bans make it outdated
}

func (log *activityLog) restart(position, readAt uint64) {
	log.changes, log.forks = nil, newForks()
	log.position, log.readAt = position, readAt
}

// RecentEdits returns the wanted ones of the last changes, the newest first. It checks no rights. wanted gets a save of
// people who write together once for each of its writers, as if that one were the author. It gets only the changes of
// pages that mayBeWanted passes, unless that is nil.
func (s *Server) RecentEdits(mayBeWanted func(page string) bool, wanted func(api.Activity) bool) ([]api.Activity, error) {
	return s.findActivity(mayBeWanted, func(a api.Activity) bool {
		return wanted(a) || slices.ContainsFunc(a.CoAuthors, func(w api.Writer) bool {
			a.Author, a.User = w.Name, w.User
			return wanted(a)
		})
	})
}

// PrepareRecentEdits reads the last changes in the background, once the catalog is loaded. So the first call of
// [Server.RecentEdits] need not wait for them.
func (s *Server) PrepareRecentEdits() {
	s.Background(func() {
		select {
		case <-s.Catalog.Loaded():
		case <-s.running.Done():
			return
		}
		_, err := s.findActivity(nil, func(api.Activity) bool { return false })
		if err != nil && s.running.Err() == nil {
			s.Log.Error("read the last changes", "err", err)
		}
	})
}

func (s *Server) findActivity(mayBeWanted func(page string) bool, wanted func(api.Activity) bool) (found []api.Activity, err error) {
	log := &s.activity
	log.mu.Lock()
	defer log.mu.Unlock()
	if err := s.updateActivity(log); err != nil {
		return nil, err
	}
	for i := len(log.changes) - 1; i >= 0; i-- {
		a := &log.changes[i] // copying each would take most of the time
		if (mayBeWanted == nil || mayBeWanted(a.Page)) && wanted(*a) {
			found = append(found, *a)
		}
	}
	return found, nil
}

func (s *Server) updateActivity(log *activityLog) error {
	last := s.Store.LastArrival()
	first := last - min(last, maxActivity)
	if erasures := s.Pages.Erasures().Now().Serial; log.position <= first || log.erasures != erasures {
		log.erasures = erasures
		log.restart(first, last)
	}
	for log.position < last {
		if err := s.running.Err(); err != nil {
			return err
		}
		arrivals, next, err := s.Store.Arrivals(log.position, page.MaxList)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(arrivals, func(a storage.Arrival) bool { return a.Ban && a.Number > log.readAt }) {
			log.restart(first, next) // it has hidden older commits, or shown them again
			continue
		}
		revisions, err := s.revisionsOf(log.position, next)
		if err != nil {
			return err
		}
		for _, r := range revisions {
			fork := log.forks.add(r)
			if editkind.IsHousekeeping(r.Commit) {
				continue
			}
			a := activityOf(r)
			a.Fork, a.Move = fork, s.Pages.MoveOf(r.Commit)
			log.changes = append(log.changes, a)
		}
		surplus := max(0, len(log.changes)-maxActivity)
		log.changes, log.position = log.changes[surplus:], next
	}
	return nil
}

// OwnActivity returns some changes that this node has accepted after a position. At the end, next is after.
func (s *Server) OwnActivity(after uint64) (changes []api.Activity, next uint64, err error) {
	_, next, err = s.Store.Arrivals(after, page.MaxList)
	if err != nil {
		return nil, after, err
	}
	revisions, err := s.revisionsOf(after, next)
	for _, r := range revisions {
		if r.Log.Node == s.Node && !editkind.IsHousekeeping(r.Commit) {
			a := activityOf(r)
			a.Move = s.Pages.MoveOf(r.Commit)
			changes = append(changes, a)
		}
	}
	return slices.DeleteFunc(changes, func(a api.Activity) bool { return a.Quiet }), next, err
}

// revisionsOf returns the commits of pages and files after position, up to next, the oldest first. There must be at
// most [page.MaxList].
func (s *Server) revisionsOf(position, next uint64) ([]storage.Revision, error) {
	revisions, err := s.Store.Changes(storage.ChangeQuery{From: position + 1, Before: next + 1, Limit: page.MaxList})
	slices.Reverse(revisions)
	return revisions, err
}

func activityOf(r storage.Revision) api.Activity {
	a := api.Activity{
		Kind: api.PageChanged, ID: r.Hash.String(), Page: ShownPath(r.Path), Author: r.Author.Name, User: scoped.UserOf(r.Commit),
		Arrival: r.Arrival, Time: r.Committer.When().UTC(), Text: fmt.Sprintf("%.500s", editkind.WithoutMovedNames(r.Commit)),
		Log: r.Log.String(),
	}
	if r.Kind == storage.KindDelete {
		a.Kind = api.PageDeleted
	}
	mark := coedit.MarkOf(r.Commit)
	for _, w := range mark.CoAuthors {
		a.CoAuthors = append(a.CoAuthors, api.Writer{Name: w.Name, User: w.User})
	}
	a.Quiet, a.Relinked = mark.Quiet, editkind.IsRelink(r.Commit)
	return a
}

// Announce tells the open browsers of those who may read some pages that something about them has changed.
func (s *Server) Announce(event string, pages []string) {
	for _, name := range pages {
		if s.Pages.Exists(name) { // otherwise its rule may not have arrived
			s.NodeEvents.Publish(announcement{event, name})
		}
	}
}

type announcement struct{ event, page string }

func (a announcement) Name() string { return a.event }

func (announcement) Commit() (storage.Hash, bool) { return storage.Hash{}, false }

func (a announcement) JSON() []byte {
	text, _ := json.Marshal(map[string]string{"page": a.page}) // cannot fail for texts
	return text
}

func (a announcement) Erlang() []byte { return fmt.Appendf(nil, "{%s, %q}", a.event, a.page) }
