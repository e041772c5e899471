package erase

import (
	"context"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/operate/erase/ledger"
	"github.com/erwik/erwik/operate/erase/pattern"
	"github.com/erwik/erwik/storage"
)

// This file follows the copies outside the store that a node knows of, but cannot destroy by itself.

// Backups are the scheduled ones of this node. Each is known by the time at which it began.
type Backups interface {
	// Existing includes one that is being written. It returns nothing if it does not know.
	Existing() []time.Time
	// Files returns those of the wanted ones, the oldest first.
	Files(isWanted func(began time.Time) bool) []string
}

// Mirrors are the git repositories to which nodes push main.
type Mirrors interface {
	// All describes those of the nodes that respond, and their synced folders.
	All(ctx context.Context) []string
	// Outdated returns the addresses of this node's that may have commits which main has lost.
	Outdated() []string
}

// existingBackups returns [ledger.Progress].Backups.
func (s *Service) existingBackups() (all []int64) {
	for _, began := range s.cfg.Backups.Existing() {
		all = append(all, began.Unix())
	}
	return all
}

func (s *Service) olderBackups(erasures ...*ledger.Erasure) []string {
	return s.cfg.Backups.Files(func(began time.Time) bool { return s.cfg.Ledger.Outdates(began, erasures...) })
}

// awaitedMirrors returns those that keep a record from being done.
func (s *Service) awaitedMirrors() []string {
	if !s.isFinishing() {
		return nil
	}
	return s.cfg.Mirrors.Outdated()
}

// sessionsWith returns the pages whose unsaved text has a text, after it has ended the sessions on erased revisions.
func (s *Service) sessionsWith(ctx context.Context, text *pattern.Pattern) ([]string, error) {
	if len(s.cfg.Sessions.Unsaved(text.Has)) == 0 {
		return nil, nil
	}
	err := s.cfg.Sessions.Forget(ctx)
	return s.cfg.Sessions.Unsaved(text.Has), err
}

// unsavedOf names the page of such a session until a later revision of it is erased, at most for [reviewTime].
func (s *Service) unsavedOf(e *ledger.Erasure) (pages []string) {
	for _, r := range e.Valid() {
		p := s.cfg.Ledger.Progress(r)
		for _, page := range p.Unsaved {
			if time.Since(p.Time) < reviewTime && !slices.Contains(pages, page) && !s.isErasedAfter(page, r) {
				pages = append(pages, page)
			}
		}
	}
	return pages
}

func (s *Service) isErasedAfter(page string, r *ledger.Record) bool {
	const recent = 100
	revisions, _ := s.cfg.Store.History(page+storage.PageSuffix, 0, recent) // unknown is not erased
	return slices.ContainsFunc(revisions, func(later storage.Revision) bool { return later.Erased && later.Arrival > r.Commit.Arrival })
}

// Advice about those copies.
const (
	MirrorAdvice  = "let it accept a forced push to main, or delete it and drop its --mirror; the node tries again within ten minutes"
	UnsavedAdvice = "have them save, and run  erwik erase text  again"
)

func unsavedFinding(e api.Erasure, n api.ErasureNode) api.Finding {
	return finding(api.LevelNote, UnsavedAdvice, "people were writing together at %s, and their unsaved text had the content of %s: %s",
		n.Name, e.ID, words.List(n.Unsaved))
}
