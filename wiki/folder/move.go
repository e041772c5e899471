package folder

import (
	"context"
	"errors"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/rename"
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
	if err := f.checkMoveEnded(c, old); err != nil {
		return nil, err
	}
	if err := f.guards.follow(c.root, old.git, c.baseline.File); err != nil {
		return nil, err
	}
	if err := f.checkNewPlace(ctx, c, old); err != nil {
		return nil, err
	}
	from := old.git
	step, heads, err := f.planMove(ctx, old, c.shown.git)
	if step == nil && err == nil && f.showsErased(old.baseline) {
		return nil, errMayBeErased
	}
	if step == nil || err != nil {
		return nil, err
	}
	if err := f.describeMove(ctx, c, step); err != nil {
		return nil, err
	}
	changed := func(int) (page.Step, error) { return nil, errChanged }
	commit, err := f.cfg.Pages.Move(ctx, editkind.Move, f.cfg.Author, "", []page.Step{step}, changed)
	if err != nil {
		return nil, err
	}
	f.baselines.set(from, nil)
	f.notGone(from)
	// The next comparison reads the file again, and saves what changed on the way.
	moved := &baseline{File: c.baseline.File, Heads: old.Heads, Sum: old.Sum, Older: old.Older, Outdated: old.Outdated, checked: true}
	if slices.Equal(heads, old.Heads) && !f.showsErased(old.baseline) { // otherwise the page is newer than the file
		moved.Heads = []storage.Hash{commit.Hash}
		if !c.shown.isPage() && len(step) == 2 { // so it is read again only if its bytes differ
			moved.Size, moved.Time = c.disk.size, c.disk.time
		}
	}
	if c.disk.sum != old.Sum {
		moved.Time = 0
	}
	return moved, nil
}

// describeMove records in a step whether a directory was renamed. If not, the new name takes no links from others.
func (f *Folder) describeMove(ctx context.Context, c *compared, step page.Step) error {
	from, _ := page.ShownPath(step[0].From.Path)
	to, _ := page.ShownPath(step[0].Path)
	for _, folder := range rename.RenamedFolders(rename.Pair{From: from, To: to}) {
		isRenamed, err := f.isRenamedDir(c, folder)
		if isRenamed || err != nil {
			step[1].Message = editkind.MoveSummary(folder.From, folder.To) // of a file too, so that other folders remove the directory
			step.NameMove(step[1].Message)
			return err
		}
	}
	step.NameMove(editkind.MoveSummary(from, to))
	created := f.cfg.Pages.CreationOf(step)
	created.Along, created.InBulk = f.isOfRound, true
	return f.cfg.Pages.KeepLinks(ctx, created)
}

// maxAsked is how many pages of a folder are asked whether they have come in this round.
const maxAsked = 100

// isRenamedDir reports whether the old directory is gone, and the new folder had no pages before this round.
func (f *Folder) isRenamedDir(c *compared, folder rename.Pair) (bool, error) {
	isGone, err := f.lacksDir(c.root, folder.From)
	if !isGone || err != nil {
		return false, err
	}
	if !c.shown.isPage() { // only the commits of pages say where a folder has gone
		return true, nil
	}
	pages, _, err := f.cfg.Pages.Pages(folder.To+"/", "", maxAsked)
	isOlder := func(p page.Listed) bool { return p.Heads[0].Arrival <= f.round.Load() }
	return !slices.ContainsFunc(pages, isOlder), err
}

// checkNewPlace is checkReaders, and also holds a file whose new name misses a closed one by its capitals.
func (f *Folder) checkNewPlace(ctx context.Context, c *compared, old filed) error {
	err := f.checkReaders(ctx, c, old)
	if name, _ := page.ShownPath(c.shown.git); err == nil {
		err = f.cfg.Pages.CheckNewName(name)
	}
	refused := unfitByCapitals(err)
	if refused == nil {
		return err
	}
	f.holdMove(old, c)
	return refused
}

// planMove returns the move of a page or file, and the heads whose content its first commit has. The step is nil if it
// can't move; then the file becomes a new page.
func (f *Folder) planMove(ctx context.Context, origin filed, to string) (page.Step, []storage.Hash, error) {
	from := origin.git
	if isPagePath(from) {
		before, _ := page.NameOfPath(from)
		after, _ := page.NameOfPath(to)
		old, err := f.cfg.Pages.Page(ctx, before)
		if err != nil {
			return nil, nil, err
		}
		next, err := f.cfg.Pages.Page(ctx, after)
		if err == nil && old.Conflict {
			return f.planMoveOfConflict(old, next, origin.Heads)
		}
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
	if err != nil || !old.Live || next.Live {
		return nil, nil, err
	}
	if old.Conflict {
		return page.MoveFileVersionsStep(old, next, origin.Sum), origin.Heads, nil
	}
	return page.MoveFileStep(old, next), old.Heads, nil
}

// planMoveOfConflict is planMove for a page in conflict, which its file does not show. All versions move. The rename
// itself takes the one that the file has, so that the next edit of the file follows it.
func (f *Folder) planMoveOfConflict(old, next *page.Page, inFile []storage.Hash) (page.Step, []storage.Hash, error) {
	isInFile := func(h storage.Hash) bool { return slices.Contains(inFile, h) }
	i := slices.IndexFunc(old.Versions, func(v page.Version) bool { return !v.Deleted && slices.ContainsFunc(v.Heads, isInFile) })
	heads := inFile
	if i < 0 { // the file is older than all of them
		i, heads = slices.IndexFunc(old.Versions, func(v page.Version) bool { return !v.Deleted }), nil
	}
	version := old.Versions[i]
	moving := &page.Page{Name: old.Name, View: &page.View{Heads: old.Heads, Live: true, Latest: version.Commit}}
	others, err := f.cfg.Pages.OtherVersions(old, version.Commit.Hash, next.Name)
	if errors.Is(err, page.ErrInConflict) || page.CheckMove(moving, next) != nil {
		return nil, nil, nil
	}
	return append(page.MoveStep(moving, next, version.Text), others...), heads, err
}
