package undo

import (
	"context"
	"fmt"
	"slices"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// isTaken reports whether a page has a name, or would have it by now in a dry run.
func (u *undo) isTaken(name page.Name) bool {
	if taken, changed := u.taken[name]; changed {
		return taken
	}
	return u.pages.Holds(name) && u.pages.IsLive(name)
}

// renameBack gives pages their old names, each as soon as that is free. Pages that have swapped names go back by
// way of a name that one of them had in between.
func (u *undo) renameBack(ctx context.Context, waiting []*task) {
	for len(waiting) > 0 {
		var blocked []*task
		for _, t := range waiting {
			if u.isTaken(t.back) {
				blocked = append(blocked, t)
			} else {
				t.err = u.rename(ctx, t, t.back, t.wanted)
			}
		}
		if len(blocked) == len(waiting) && !u.breakRing(ctx, blocked) {
			for _, t := range blocked {
				t.err = fmt.Errorf("another page has the old name %q", t.back)
			}
			return
		}
		waiting = blocked
	}
}

// breakRing moves one of some pages aside that wait for one another's names, and reports whether it did.
func (u *undo) breakRing(ctx context.Context, blocked []*task) bool {
	byName := map[page.Name]*task{}
	for _, t := range blocked {
		byName[t.name] = t
	}
	for _, t := range blocked {
		at := slices.IndexFunc(t.edits, func(e *edit) bool {
			name, _ := page.NameOfPath(e.Path)
			return e.renames && !u.isTaken(name)
		})
		if at < 0 || !inRing(t, byName) {
			continue
		}
		aside, _ := page.NameOfPath(t.edits[at].Path)
		if u.rename(ctx, t, aside, t.present) == nil {
			return true
		}
	}
	return false
}

func inRing(t *task, byName map[page.Name]*task) bool {
	next := byName[t.back]
	for range len(byName) {
		if next == nil || next == t {
			break
		}
		next = byName[next.back]
	}
	return next == t
}

// rename moves a page to a free name, where it gets a text. A deleted page is restored first.
func (u *undo) rename(ctx context.Context, t *task, to page.Name, c content) error {
	if err := u.mayMove(t.name, to); err != nil {
		return err
	}
	if c != t.present {
		if err := u.mayShow(t, to); err != nil {
			return err
		}
	}
	if !t.present.live {
		if err := u.save(ctx, t); err != nil {
			return err
		}
	}
	if !u.DryRun {
		if err := u.move(ctx, t, to, c); err != nil {
			return err
		}
	}
	u.taken[t.name], u.taken[to] = false, true
	t.name, t.movedTo, t.outcome = to, to, "reverted"
	return nil
}

func (u *undo) move(ctx context.Context, t *task, to page.Name, c content) error {
	old, err := u.pages.Page(ctx, t.name)
	if err != nil {
		return err
	}
	next, err := u.pages.Page(ctx, to)
	if err != nil {
		return err
	}
	if err := page.CheckMove(old, next); err != nil {
		return err
	}
	if !slices.Equal(old.Heads, t.heads) {
		return page.ErrBusy
	}
	steps := []page.Step{page.MoveStep(old, next, []byte(c.text))}
	arrival, err := u.pages.Move(ctx, editkind.Takeback, u.Author, u.summary, steps, noReplan)
	if err != nil {
		return err
	}
	t.heads = append(t.heads[:0:0], arrival.Hash)
	return nil
}

func noReplan(int) (page.Step, error) { return nil, page.ErrBusy }
