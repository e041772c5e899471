// Package audit lists who has changed accounts, rules and settings, on all nodes.
//
// The log has no storage of its own. An entry is the author and the message of the commit that made the change, so it
// is signed, replicated, and cannot be missing.
package audit

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// Operator is the actor for whoever used the operator key.
const Operator = "operator"

// Note describes a change. Save it with the record that makes the change.
func Note(by route.Identity, format string, args ...any) record.Note {
	return record.Note{Author: cmp.Or(by.Name, Operator), Message: fmt.Sprintf("%.1000s", fmt.Sprintf(format, args...))}
}

// List lists the changes made on all nodes, the newest first, behind the first skip ones.
func (a *Log) List(skip, limit int) (entries []api.AuditEntry, more bool, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := a.update(); err != nil {
		return nil, false, err
	}
	older := a.entries[:max(0, len(a.entries)-skip)]
	entries = api.Map(older[max(0, len(older)-limit):], func(e entry) api.AuditEntry { return e.AuditEntry })
	slices.Reverse(entries)
	return entries, len(older) > limit, nil
}

// maxUnseen is how many changes wait for the next look at the audit log. After more, it reads all records again.
const maxUnseen = 10_000

// Log is in memory from its first use on, so that showing a page of it reads no record. It is safe for concurrent use.
type Log struct {
	store    *storage.Store
	prefixes []string // of the paths of the records that it lists
	clock    func() time.Time
	unwatch  func()

	activities *record.Table[activity]
	noted      *lru.Cache[string, time.Time] // when NoteActivity last wrote, by user and topic

	mu      sync.Mutex
	entries []entry // the oldest first

	unseenMu  sync.Mutex // taken inside the store's saves
	following bool       // entries and unseen together are complete
	unseen    []entry
}

// Open lists the notes of the records whose paths begin with one of the prefixes, until Close.
func Open(store *storage.Store, clock func() time.Time, prefixes []string) *Log {
	a := &Log{
		store: store, prefixes: prefixes, clock: clock,
		activities: record.Open[activity](store, "access-activity"), noted: lru.New[string, time.Time](cachedTopics, nil),
	}
	a.unwatch = store.Watch(a.note)
	return a
}

// Close must be called before the store is closed.
func (a *Log) Close() error {
	a.unwatch()
	return a.activities.Close()
}

type entry struct {
	api.AuditEntry
	arrival uint64
}

func oldestFirst(a, b entry) int {
	return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.arrival, b.arrival))
}

func appendAudited(to []entry, r storage.Revision) []entry {
	if r.Message == "" { // a copy
		return to
	}
	e := api.AuditEntry{
		Time: r.Committer.When().UTC(), Actor: r.Author.Name, Node: r.Committer.Name, Action: r.Message, Banned: r.Revoked,
	}
	return append(to, entry{e, r.Arrival})
}

// note runs inside the store's saves.
func (a *Log) note(commits []storage.Committed) {
	a.unseenMu.Lock()
	defer a.unseenMu.Unlock()
	for _, c := range commits {
		ours := c.Kind == storage.KindRecord && a.lists(c.Path)
		switch {
		case c.MembersChanged, ours && (c.Hidden || len(a.unseen) == maxUnseen):
			a.following, a.unseen = false, nil
		case ours && a.following:
			a.unseen = appendAudited(a.unseen, storage.Revision{Commit: c.Commit, Arrival: c.Arrival})
		}
	}
}

func (a *Log) lists(path string) bool {
	return slices.ContainsFunc(a.prefixes, func(prefix string) bool { return strings.HasPrefix(path, prefix) })
}

// follow sets following, and returns what it was, with the unseen entries.
func (a *Log) follow(on bool) (was bool, unseen []entry) {
	a.unseenMu.Lock()
	defer a.unseenMu.Unlock()
	was, unseen = a.following, a.unseen
	a.following, a.unseen = on, nil
	return was, unseen
}

// update completes the entries. The caller holds mu.
func (a *Log) update() error {
	complete, unseen := a.follow(true)
	for _, e := range unseen {
		if at, listed := slices.BinarySearchFunc(a.entries, e, oldestFirst); !listed {
			a.entries = slices.Insert(a.entries, at, e)
		}
	}
	if complete {
		return nil
	}
	a.entries = nil
	for _, prefix := range a.prefixes {
		err := a.store.RecordCommits(prefix, func(r storage.Revision, _ []byte) error {
			a.entries = appendAudited(a.entries, r)
			return nil
		})
		if err != nil {
			a.follow(false)
			return err
		}
	}
	slices.SortFunc(a.entries, oldestFirst)
	return nil
}
