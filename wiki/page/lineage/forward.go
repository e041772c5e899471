package lineage

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
)

// This file goes forward in time: where is the page of a commit now?

// Presence is how a page stands under a path that it has had.
type Presence int

const (
	// Gone means that it was renamed away or erased, or that another page was renamed onto its deletion.
	Gone Presence = iota
	// Present means that readers see it there.
	Present
	// LateEdit means that it is gone, but readers see an edit there that has missed this.
	LateEdit
	// Deleted means that it is deleted there, and can be restored.
	Deleted
)

// Location is a path that a page has had.
type Location struct {
	Path       string
	Presence   Presence
	WasDeleted bool // there, even if it was written again
}

// Follow goes from some commits through all later renames of their pages. A path is listed once for each time that
// they have come to it.
func (x *Index) Follow(from ...*storage.Commit) ([]Location, error) {
	var locations []Location
	seen := map[storage.Hash]bool{}
	for queue := slices.Clone(from); len(queue) > 0; queue = queue[1:] {
		c := queue[0]
		if seen[c.Hash] || !x.cfg.IsPage(c.Path) {
			continue
		}
		if len(seen) == x.cfg.MaxRenames {
			name := strings.TrimSuffix(c.Path, storage.PageSuffix)
			return nil, fmt.Errorf("find page %q: it was renamed more than %d times", name, x.cfg.MaxRenames)
		}
		seen[c.Hash] = true
		err := x.withTable(c.Path, func(t *table, heads []storage.Head) {
			m := t.of(c.Hash, c.Generation)
			locations = append(locations, Location{c.Path, t.presence(m, heads), m.deletedAfter(c.Generation)})
			for _, r := range m.renames() {
				queue = append(queue, r.Arrival)
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return locations, nil
}

func (t *table) presence(m membership, heads []storage.Head) Presence {
	var shown membership
	for _, h := range heads {
		if h.Kind == storage.KindPage {
			shown.segments = append(shown.segments, t.of(h.Hash, h.Generation).segments...)
		}
	}
	switch {
	case m.hasOpen() && shown.hasOpen():
		return Present
	case m.overlaps(shown):
		return LateEdit
	case m.hasOpen():
		return Deleted
	}
	return Gone
}

// RenamesAfter returns the renames that have taken the page of a commit from that commit's path, the earliest first.
// There are several if nodes have renamed it concurrently.
func (x *Index) RenamesAfter(c *storage.Commit) (renames []*Rename, err error) {
	err = x.withTable(c.Path, func(t *table, _ []storage.Head) {
		renames = t.of(c.Hash, c.Generation).renames()
	})
	return renames, err
}

// RenamesBy returns the rename that a deletion belongs to, or those whose conflict it settles.
func (x *Index) RenamesBy(deletion *storage.Commit) (renames []*Rename, err error) {
	rename, err := renameOf(x.cfg.Store, deletion)
	switch {
	case err != nil && !errors.Is(err, storage.ErrNotFound):
		return nil, err
	case rename != nil:
		return []*Rename{rename}, nil
	case deletion.Kind != storage.KindDelete || len(deletion.Parents) < 2:
		return nil, nil
	}
	err = x.withTable(deletion.Path, func(t *table, _ []storage.Head) {
		m := t.of(deletion.Hash, deletion.Generation)
		if m.ended {
			renames = m.renames()
		}
	})
	return renames, err
}

// LateEdits is some heads that edit a page under a path which it has left meanwhile.
type LateEdits struct {
	Heads []storage.Hash
	// Missed is the earliest rename of the page. It is nil if the page was deleted, and another was renamed onto its path.
	Missed *Rename
}

// SplitHeads tells the heads that show what stands under a path from the late edits of pages that have left it.
// It returns [storage.ErrHeadsMoved] unless the heads are still the expected ones.
func (x *Index) SplitHeads(path string, expected []storage.Hash) (present []storage.Hash, late []LateEdits, err error) {
	moved := false
	err = x.withTable(path, func(t *table, heads []storage.Head) {
		moved = !slices.Equal(t.heads, expected)
		missedByApart := t.missedByApart(heads)
		for _, h := range heads {
			m := t.of(h.Hash, h.Generation)
			switch {
			case h.Kind == storage.KindPage && m.isApart() && len(missedByApart) > 0:
				late = withLateEdit(late, h.Hash, missedByApart)
			case h.Kind != storage.KindPage || len(m.segments) == 0 || m.hasOpen():
				present = append(present, h.Hash)
			default:
				late = withLateEdit(late, h.Hash, m.renames())
			}
		}
	})
	if err == nil && moved {
		err = storage.ErrHeadsMoved
	}
	return present, late, err
}

// withLateEdit adds a head to those that have missed the same rename.
func withLateEdit(late []LateEdits, head storage.Hash, renames []*Rename) []LateEdits {
	var missed *Rename
	if len(renames) > 0 {
		missed = renames[0]
	}
	i := slices.IndexFunc(late, func(other LateEdits) bool { return other.Missed == missed })
	if i < 0 {
		return append(late, LateEdits{Heads: []storage.Hash{head}, Missed: missed})
	}
	late[i].Heads = append(late[i].Heads, head)
	return late
}
