package folder

import (
	"context"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// takeMove renames the page of a file that got another name, so that its history stays one.
// It returns nil if the file is new, and refuses a stray copy of a page.
func (f *Folder) takeMove(ctx context.Context, c *compared) (*baseline, error) {
	old, err := originSearch{f, c}.findOrigin(ctx)
	if err != nil {
		return nil, err
	}
	if err := f.checkStray(c, old.baseline); err != nil || old.baseline == nil {
		return nil, err
	}
	if err := f.checkReaders(ctx, c, old); err != nil {
		return nil, err
	}
	from := old.git
	step, heads, err := f.planMove(ctx, from, c.shown.git)
	if step == nil && err == nil && f.showsErased(old.baseline) {
		return nil, errMayBeErased
	}
	if step == nil || err != nil {
		return nil, err
	}
	changed := func(int) (page.Step, error) { return nil, errChanged }
	commit, err := f.cfg.Pages.Move(ctx, f.cfg.Author, "", []page.Step{step}, changed)
	if err != nil {
		return nil, err
	}
	f.baselines.set(from, nil)
	f.notGone(from)
	// The next comparison reads the file again, and saves what changed on the way.
	moved := &baseline{File: c.baseline.File, Heads: old.Heads, Sum: old.Sum, Older: old.Older, checked: true}
	if slices.Equal(heads, old.Heads) && !f.showsErased(old.baseline) { // otherwise the page is newer than the file
		moved.Heads = []storage.Hash{commit.Hash}
	}
	return moved, nil
}

// planMove returns the move of a page or file and its heads. The step is nil if it can't move;
// then the file becomes a new page.
func (f *Folder) planMove(ctx context.Context, from, to string) (page.Step, []storage.Hash, error) {
	if (&shown{git: from}).isPage() {
		before, _ := page.NameOfPath(from)
		after, _ := page.NameOfPath(to)
		old, err := f.cfg.Pages.Page(ctx, before)
		if err != nil {
			return nil, nil, err
		}
		next, err := f.cfg.Pages.Page(ctx, after)
		if err != nil || page.CheckMove(old, next) != nil {
			return nil, nil, err
		}
		return page.MoveStep(old, next, old.Text), old.Heads, nil
	}
	before, _ := page.FileOfPath(from)
	after, _ := page.FileOfPath(to)
	old, err := f.cfg.Pages.File(before)
	if err != nil {
		return nil, nil, err
	}
	next, err := f.cfg.Pages.File(after)
	if err != nil || !old.Live || old.Conflict || next.Live {
		return nil, nil, err
	}
	return page.MoveFileStep(old, next), old.Heads, nil
}
