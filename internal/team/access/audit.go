package access

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/storage"
)

// operator stands in the audit log for whoever used the operator key.
const operator = "operator"

// note describes a change. It is saved in the same signed commit, so the audit log misses none.
func note(by route.Identity, format string, args ...any) record.Note {
	return record.Note{Author: cmp.Or(by.Name, operator), Message: fmt.Sprintf("%.1000s", fmt.Sprintf(format, args...))}
}

// Audit lists the changes made on all nodes, the newest first, behind the first skip ones.
func (d *Directory) Audit(skip, limit int) (entries []api.AuditEntry, more bool, err error) {
	d.audit.mu.Lock()
	defer d.audit.mu.Unlock()
	if err := d.audit.update(d.cfg.Store); err != nil {
		return nil, false, err
	}
	older := d.audit.entries[:max(0, len(d.audit.entries)-skip)]
	entries = api.Map(older[max(0, len(older)-limit):], func(e auditEntry) api.AuditEntry { return e.AuditEntry })
	slices.Reverse(entries)
	return entries, len(older) > limit, nil
}

// maxUnseen is how many changes wait for the next look at the audit log. After more, it reads all records again.
const maxUnseen = 10_000

// auditLog is in memory from its first use on, so that showing a page of it reads no record.
type auditLog struct {
	prefixes []string // of the paths of the records that it lists

	mu      sync.Mutex
	entries []auditEntry // the oldest first

	unseenMu  sync.Mutex // taken inside the store's saves
	following bool       // entries and unseen together are complete
	unseen    []auditEntry
}

type auditEntry struct {
	api.AuditEntry
	arrival uint64
}

func oldestFirst(a, b auditEntry) int {
	return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.arrival, b.arrival))
}

func appendAudited(to []auditEntry, r storage.Revision) []auditEntry {
	if r.Message == "" { // a copy
		return to
	}
	e := api.AuditEntry{
		Time: r.Committer.When().UTC(), Actor: r.Author.Name, Node: r.Committer.Name, Action: r.Message, Banned: r.Revoked,
	}
	return append(to, auditEntry{e, r.Arrival})
}

// note runs inside the store's saves.
func (a *auditLog) note(commits []storage.Committed) {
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

func (a *auditLog) lists(path string) bool {
	return slices.ContainsFunc(a.prefixes, func(prefix string) bool { return strings.HasPrefix(path, prefix) })
}

// follow sets following, and returns what it was, with the unseen entries.
func (a *auditLog) follow(on bool) (was bool, unseen []auditEntry) {
	a.unseenMu.Lock()
	defer a.unseenMu.Unlock()
	was, unseen = a.following, a.unseen
	a.following, a.unseen = on, nil
	return was, unseen
}

// update completes the entries. The caller holds mu.
func (a *auditLog) update(store *storage.Store) error {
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
		err := store.RecordCommits(prefix, func(r storage.Revision, _ []byte) error {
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
