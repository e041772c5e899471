package proposal

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/ancestry"
	"github.com/erwik/erwik/wiki/page"
)

// budget counts work in bytes, not in time, so that all nodes give up on the same pages.
type budget struct{ spent int }

func (b *budget) spend(cost int) error {
	b.spent += cost
	if b.spent > maxWork {
		return errNone
	}
	return nil
}

// history reads the revisions of one page within a budget. It is a [page.Graph].
type history struct {
	ctx       context.Context
	graph     page.Graph
	work      budget
	ids       lineIDs
	revisions map[storage.Hash]*revision
	oldest    uint64 // the generation at which the search for the origin of a repeat ends
}

// revision is a commit with what has been found out about it.
type revision struct {
	*storage.Commit
	*outline
	shown   *outline       // see shownBefore
	written map[lineID]int // see timesWritten
}

// Commit implements [page.Graph].
func (h *history) Commit(hash storage.Hash) (*storage.Commit, error) {
	if err := errors.Join(h.ctx.Err(), h.work.spend(costOfCommit)); err != nil {
		return nil, err
	}
	return h.graph.Commit(hash)
}

// Content implements [page.Graph].
func (h *history) Content(hash storage.Hash) ([]byte, error) {
	text, err := h.graph.Content(hash)
	if err != nil {
		return nil, err
	}
	return text, h.work.spend(len(text))
}

func (h *history) parse(text string) (*outline, error) {
	if err := h.work.spend(costOfLine * strings.Count(text, "\n")); err != nil {
		return nil, err
	}
	return h.ids.outline(split(text), nil), nil
}

func hasText(c *storage.Commit) bool { return c.Kind == storage.KindPage && !c.Erased }

// revision reads a commit. A deletion or an erased commit has no lines.
func (h *history) revision(hash storage.Hash) (*revision, error) {
	if known := h.revisions[hash]; known != nil {
		return known, nil
	}
	c, err := h.Commit(hash)
	if err != nil {
		return nil, err
	}
	r := &revision{Commit: c, outline: &outline{}, written: map[lineID]int{}}
	if hasText(c) {
		text, err := h.Content(hash)
		if err != nil {
			return nil, err
		}
		if r.outline, err = h.parse(string(text)); err != nil {
			return nil, err
		}
	}
	h.revisions[hash] = r
	return r, nil
}

// shownBefore returns the text that the author of a revision has edited. It has no lines if that was a conflict.
func (h *history) shownBefore(r *revision) (*outline, error) {
	if len(r.Parents) == 1 {
		parent, err := h.revision(r.Parents[0])
		if err != nil {
			return nil, err
		}
		return parent.outline, nil
	}
	if r.shown != nil {
		return r.shown, nil
	}
	view, err := page.ViewOf(h.ctx, h, r.Parents)
	if err != nil {
		return nil, err
	}
	r.shown = &outline{}
	if view.Clean() {
		r.shown, err = h.parse(string(view.Text))
	}
	return r.shown, err
}

// timesWritten returns how many lines of a group people have written; merges have made the others. In doubt, it
// counts a line as written.
func (h *history) timesWritten(r *revision, group lineID) (int, error) {
	count := r.count[group]
	if count < 2 || r.Generation <= h.oldest {
		return count, nil
	}
	if known := r.written[group]; known > 0 {
		return known, nil
	}
	if err := h.work.spend(costOfLine * len(r.Parents)); err != nil {
		return 0, err
	}
	inherited, present := 0, 0
	for _, hash := range r.Parents {
		parent, err := h.revision(hash)
		if err != nil {
			return 0, err
		}
		times, err := h.timesWritten(parent, group)
		if err != nil {
			return 0, err
		}
		inherited = max(inherited, times)
		present = max(present, parent.count[group])
	}
	if count > present && inherited == 1 {
		copies, err := h.copiesInMerge(r, group)
		if err != nil {
			return 0, err
		}
		present = max(present, copies)
	}
	r.written[group] = min(count, inherited+max(0, count-present))
	return r.written[group], nil
}

// copiesInMerge returns how often the merge of a revision's parents has a line that they share. It returns 0 if they
// have each written it on their own.
func (h *history) copiesInMerge(r *revision, group lineID) (int, error) {
	var holders []storage.Hash
	for _, hash := range r.Parents {
		if h.revisions[hash].has(group) {
			holders = append(holders, hash)
		}
	}
	for i := 1; i < len(holders); i++ {
		shared, err := h.anyBaseHas(holders[:i], holders[i:i+1], group)
		if err != nil || !shared {
			return 0, err
		}
	}
	shown, err := h.shownBefore(r)
	if err != nil {
		return 0, err
	}
	return shown.count[group], nil
}

// anyBaseHas reports whether one of the best common ancestors of two sides has a line.
func (h *history) anyBaseHas(a, b []storage.Hash, id lineID) (bool, error) {
	bases, err := ancestry.BestCommon(h, a, b)
	if err != nil {
		return false, err
	}
	for _, base := range bases {
		r, err := h.revision(base.Hash)
		if err != nil {
			return false, err
		}
		if r.has(id) {
			return true, nil
		}
	}
	return false, nil
}

// withoutCopies returns the lines of a commit, less those that merges have doubled.
func (h *history) withoutCopies(hash storage.Hash) (*outline, error) {
	r, err := h.revision(hash)
	if err != nil {
		return nil, err
	}
	if !hasText(r.Commit) {
		return nil, errNone
	}
	most := map[lineID]int{}
	for _, l := range r.lines {
		if most[l.group], err = h.timesWritten(r, l.group); err != nil {
			return nil, err
		}
	}
	return h.ids.outline(r.lines, most), h.work.spend(costOfLine * len(r.lines))
}

// checkNoMoves returns errNone if somebody has rearranged lines since the bases: a union could undo that.
func (h *history) checkNoMoves(heads, bases []storage.Hash) error {
	seen := map[storage.Hash]bool{}
	for queue := slices.Clone(heads); len(queue) > 0; queue = queue[1:] {
		if seen[queue[0]] {
			continue
		}
		seen[queue[0]] = true
		r, err := h.revision(queue[0])
		if err != nil {
			return err
		}
		before, err := h.shownBefore(r)
		if err != nil {
			return err
		}
		if !hasText(r.Commit) || rearranges(before, r.outline) {
			return errNone
		}
		newer, err := ancestry.NotAncestors(h, r.Parents, bases)
		if err != nil {
			return err
		}
		queue = append(queue, newer...)
	}
	return nil
}
