// Package audit lists who has changed accounts, rules and settings, or banned a node, on all nodes.
//
// The log has no storage of its own. An entry is the [record.Note] that was saved with the change, so it is signed,
// replicated, and cannot be missing.
package audit

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// Operator is the actor for whoever used the operator key.
const Operator = "operator"

// maxAction is the number of characters at which the text of an entry is cut.
const maxAction = 1000

// Note describes a change. Save it with the record that makes the change. format is a key of [i18n.Format].
func Note(by authz.Identity, format string, args ...any) record.Note {
	return noteOf(by, i18n.Format(format, args...))
}

func noteOf(by authz.Identity, action i18n.Message) record.Note {
	if cut := fmt.Sprintf("%.*s", maxAction, action); cut != action.String() {
		action = i18n.Format("%s", cut)
	}
	return record.Note{Author: cmp.Or(by.Name, Operator), Message: action}
}

// Change returns an item of the [i18n.List] in a note that names several changes. Its key belongs into the catalogue of
// pages: among the errors, a key as short as "name %s" would match texts that have nothing to do with it.
func Change(format string, args ...any) i18n.Message { return i18n.Format(format, args...) }

// Role returns a role as an argument that is translated.
func Role(role api.Role) i18n.Message { return i18n.Phrase(string(role)) }

// Entry is a change. Message is its action, for translation.
type Entry struct {
	api.AuditEntry
	Message i18n.Message
}

// List lists the changes made on all nodes, the newest first, behind the first skip ones.
func (a *Log) List(skip, limit int) (entries []Entry, more bool, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := a.update(); err != nil {
		return nil, false, err
	}
	older := a.entries[:max(0, len(a.entries)-skip)]
	entries = api.Map(older[max(0, len(older)-limit):], a.describe)
	slices.Reverse(entries)
	return entries, len(older) > limit, nil
}

// describe adds the key and the arguments. If those are unreadable, the text still tells the whole change.
func (a *Log) describe(e entry) Entry {
	message, found, err := record.ReadNote(a.store, e.commit)
	if err != nil || !found {
		message = parseAction(e.Action)
	}
	return Entry{e.AuditEntry, message}
}

// maxUnseen is how many changes wait for the next look at the audit log. After more, it reads all records again.
const maxUnseen = 10_000

// Log is in memory from its first use on, so that a page of it reads only its own notes. It is safe for concurrent use.
type Log struct {
	store    *storage.Store
	prefixes []string // of the paths of the records that it lists
	clock    func() time.Time
	unwatch  func()

	activities *record.Table[activity]
	noted      *lru.Cache[string, time.Time] // when NoteActivity last wrote, by user and topic
	noting     sync.Mutex                    // held by NoteActivity, because the requests of an import overlap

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
	commit  storage.Hash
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
	return append(to, entry{e, r.Arrival, r.Hash})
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
	var err error
	if a.entries, err = banEntries(a.store); err != nil {
		a.follow(false)
		return err
	}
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
