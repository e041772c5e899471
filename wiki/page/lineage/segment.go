package lineage

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
)

// Rename is the two commits that give a page another path.
type Rename struct{ Deletion, Arrival *storage.Commit }

// IsRename reports whether two commits are a rename. A node saves the arrival just before the deletion, so they
// follow each other in its log.
func IsRename(arrival, deletion *storage.Commit) bool {
	if deletion.Kind != storage.KindDelete || deletion.Previous != arrival.Hash || arrival.From == nil {
		return false
	}
	return arrival.From.Path == deletion.Path && slices.Contains(deletion.Parents, arrival.From.Commit)
}

// renameOf returns the rename that a deletion belongs to, or nil.
func renameOf(g ancestry.Commits, deletion *storage.Commit) (*Rename, error) {
	if deletion.Kind != storage.KindDelete || deletion.Previous.IsZero() {
		return nil, nil
	}
	previous, err := g.Commit(deletion.Previous)
	if err != nil {
		return nil, fmt.Errorf("read commit %s: %w", deletion.Previous, err)
	}
	if !IsRename(previous, deletion) {
		return nil, nil
	}
	return &Rename{Deletion: deletion, Arrival: previous}, nil
}

func (r *Rename) compare(other *Rename) int {
	a, b := r.Deletion, other.Deletion
	return cmp.Or(cmp.Compare(a.Generation, b.Generation), a.Hash.Compare(b.Hash))
}

// segment is the part of a page's history under one path.
type segment struct {
	begin       storage.Hash    // its first commit
	from        *storage.Source // where a rename has taken the page from, or nil
	isApart     bool            // its first commit is a second version of the page that stood there
	ends        []segmentEnd    // several if nodes have ended it concurrently
	first, last uint64          // the lowest and highest arrival number of its commits
	deleted     uint64          // the highest generation of its plain deletions
	taken       []Taken         // its heads that may have copies under a later path
}

// segmentEnd is a commit that ends a segment.
type segmentEnd struct {
	commit storage.Hash
	rename *Rename // nil if another page was renamed onto the path, or the page was erased
}

// isOpen reports whether the page is still under the segment's path, if only as a deleted one.
func (s *segment) isOpen() bool { return len(s.ends) == 0 }

// endedBefore reports whether an ancestor of c has ended the segment.
func (s *segment) endedBefore(g ancestry.Commits, c *storage.Commit) (bool, error) {
	var ends []storage.Hash
	for _, end := range s.ends {
		ends = append(ends, end.commit)
	}
	concurrent, err := ancestry.NotAncestors(g, ends, c.Parents)
	if errors.Is(err, storage.ErrNotFound) { // this node has lost a commit between them
		return true, nil
	}
	return len(concurrent) < len(ends), err
}

// membership is the segments that a commit is in. There are several if nodes have created the page concurrently.
type membership struct {
	segments []*segment
	ended    bool // by this commit, or by an ancestor of it
}

func (m membership) equal(other membership) bool {
	return m.ended == other.ended && slices.Equal(m.segments, other.segments)
}

func (m membership) overlaps(other membership) bool {
	return slices.ContainsFunc(m.segments, func(s *segment) bool { return slices.Contains(other.segments, s) })
}

// deletedAfter reports whether a plain deletion has a higher generation.
func (m membership) deletedAfter(generation uint64) bool {
	return slices.ContainsFunc(m.segments, func(s *segment) bool { return s.deleted > generation })
}

func (m membership) hasOpen() bool { return slices.ContainsFunc(m.segments, (*segment).isOpen) }

// end notes a commit that ends the segments.
func (m membership) end(end segmentEnd) {
	if m.ended {
		return
	}
	for _, s := range m.segments {
		s.ends = append(s.ends, end)
	}
}

// renames returns those that have ended the segments, the earliest first.
func (m membership) renames() []*Rename {
	var all []*Rename
	for _, s := range m.segments {
		for _, end := range s.ends {
			if end.rename != nil && !slices.Contains(all, end.rename) {
				all = append(all, end.rename)
			}
		}
	}
	slices.SortFunc(all, (*Rename).compare)
	return all
}
