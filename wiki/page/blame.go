package page

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge"
)

// BlamedLine is a line of a page, and who wrote it last.
type BlamedLine struct {
	Number int    // counted from 1
	Text   string // without its line break
	// By is the edit that wrote the line. Nil: the text comes with the program.
	By *storage.Commit
	// Earlier: an edit before By may have written it. The search ended there, for its cost, or has stepped over
	// an erased revision.
	Earlier bool
}

// traced is a line of the page, and its place in the text of an edit.
type traced struct{ line, at int }

// blamedEdit is an edit whose text has lines that an earlier one may have written.
type blamedEdit struct {
	*storage.Commit
	lines []traced
}

// Blame returns the lines of a page after a number of lines, at most limit, and whether more
// follow. Lines of a renamed or restored page keep their authors, and so do those of edits that have followed a rename.
// Missing pages are [ErrNoPage].
func (s *Service) Blame(ctx context.Context, name Name, after, limit int) (lines []BlamedLine, more bool, err error) {
	p, err := s.Page(ctx, name)
	if err != nil {
		return nil, false, err
	}
	if !p.Live {
		return nil, false, fmt.Errorf("blame %q: %w", name, ErrNoPage)
	}
	number := 0
	for text := range strings.Lines(string(p.Text)) {
		if number++; len(lines) == limit {
			more = true
			break
		}
		if number > after {
			lines = append(lines, BlamedLine{Number: number, Text: strings.TrimSuffix(text, "\n")})
		}
	}
	if p.Latest == nil {
		return lines, more, nil
	}
	first := blamedEdit{cmp.Or(p.TextCommit(), p.Latest), make([]traced, len(lines))}
	for i := range lines {
		first.lines[i] = traced{i, after + i}
	}
	b := blamer{s: s, budget: maxBlameSteps, lines: lines, open: make(map[storage.Hash]blamedEdit)}
	if b.copies, err = s.copiesIn(name); err != nil {
		return nil, false, fmt.Errorf("blame %q: %w", name, err)
	}
	if p.TextCommit() != nil {
		err = b.traceEdit(ctx, first, p.Text)
	} else {
		err = b.trace(ctx, first, p.Text, p.Heads, true) // a merge: its text has no edit of its own
	}
	for err == nil && len(b.open) > 0 {
		next := slices.MaxFunc(slices.Collect(maps.Values(b.open)), func(x, y blamedEdit) int {
			return cmp.Or(cmp.Compare(x.Generation, y.Generation), x.Hash.Compare(y.Hash))
		})
		delete(b.open, next.Hash)
		var text []byte
		if text, err = textOf(s.store, next.Commit); err == nil {
			err = b.traceEdit(ctx, next, text)
		}
	}
	if err != nil {
		return nil, false, fmt.Errorf("blame %q: %w", name, err)
	}
	return lines, more, nil
}

// blamer finds the edits that wrote lines.
type blamer struct {
	s      *Service
	budget int // steps left
	lines  []BlamedLine
	open   map[storage.Hash]blamedEdit // edits whose texts were not compared yet
	copies *copies
}

// traceEdit is trace for the revisions of the same page that an edit was made on, and then for those that it is a copy of.
func (b *blamer) traceEdit(ctx context.Context, e blamedEdit, text []byte) error {
	parents, err := b.s.caches().lineage.Predecessors(e.Commit)
	if err != nil {
		return err
	}
	originals, err := b.copies.originalsOf(e.Commit)
	if err != nil {
		return err
	}
	return b.trace(ctx, e, text, slices.Concat(parents, originals), len(originals) > 0 || api.IsAutomaticMerge(e.Commit))
}

// trace gives the lines of an edit to the first of its parents that has them, and the rest to the
// edit itself, unless a merge has made them. isMerge says that nobody has written the text.
func (b *blamer) trace(ctx context.Context, e blamedEdit, text []byte, parents []storage.Hash, isMerge bool) error {
	var compared []comparedParent
	skipped := false
	ended, seen := false, make(map[storage.Hash]bool)
	for queue := slices.Clone(parents); len(queue) > 0 && len(e.lines) > 0; queue = queue[1:] {
		if seen[queue[0]] {
			continue
		}
		seen[queue[0]] = true
		parent, err := b.s.store.Commit(queue[0])
		if errors.Is(err, storage.ErrNotFound) {
			continue // where a page was moved from may be missing
		}
		if err != nil {
			return err
		}
		b.budget -= stepsOfRevision
		if ended = b.budget <= 0; ended {
			break
		}
		if parent.Kind == storage.KindDelete || parent.Erased { // it has no text to compare
			skipped = skipped || parent.Kind == storage.KindPage
			earlier, err := b.s.caches().lineage.Predecessors(parent)
			if err != nil {
				return err
			}
			queue = append(queue, earlier...)
			continue
		}
		before, err := textOf(b.s.store, parent)
		if err != nil {
			return err
		}
		b.budget -= len(before) + len(text)
		kept, err := merge.Kept(ctx, string(before), string(text), &b.budget)
		if err != nil {
			return err
		}
		if ended = kept == nil; ended {
			break
		}
		compared = append(compared, comparedParent{parent, before, kept})
		next := b.open[parent.Hash]
		next.Commit = parent
		e.lines = slices.DeleteFunc(e.lines, func(l traced) bool {
			if kept[l.at] < 0 {
				return false
			}
			next.lines = append(next.lines, traced{l.line, kept[l.at]})
			return true
		})
		if len(next.lines) > 0 {
			b.open[parent.Hash] = next
		}
	}
	if len(e.lines) > 0 && len(compared) > 1 && !ended && !skipped {
		var err error
		if e.lines, err = b.traceMerged(ctx, e, text, compared, isMerge); err != nil {
			return err
		}
		ended = b.budget <= 0
	}
	for _, l := range e.lines {
		b.lines[l.line].By, b.lines[l.line].Earlier = e.Commit, ended || skipped
	}
	return nil
}
