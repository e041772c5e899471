// Package undo undoes the edits of one author, and keeps everybody else's. A page that the author has renamed
// gets its old name back, with later edits and comments. A page on which others have built upon those edits is left
// alone as a whole, and reported.
package undo

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/mergecheck"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/scoped"
)

type undo struct {
	api.UndoRequest
	pages   *page.Service
	mayMove func(from, to page.Name) error
	summary string
	taken   map[page.Name]bool // the names that it has filled or emptied
}

// Run takes back what it can through pages, which enforces the caller's rights. mayMove can refuse that text
// goes from one name to another.
func Run(
	ctx context.Context, store page.Store, pages *page.Service, request api.UndoRequest,
	mayMove func(from, to page.Name) error,
) ([]api.Undone, error) {
	if request.By == "" || request.Since.IsZero() {
		return nil, api.BadRequest("body", "both by and since are required")
	}
	edits, err := editsOf(ctx, store, pages, request)
	if err != nil {
		return nil, err
	}
	for _, e := range edits {
		if e.renames {
			continue
		}
		if e.before, err = pages.OwnParents(e.Commit); err != nil {
			return nil, err
		}
	}
	summary := editkind.TakebackSummary(request.By, request.Since)
	u := &undo{request, pages, mayMove, summary, map[page.Name]bool{}}
	tasks, taskOf, err := u.tasksOf(edits)
	if err != nil {
		return nil, err
	}
	for _, t := range tasks {
		if t.name != "" && t.err == nil {
			t.err = u.plan(ctx, t)
		}
	}
	u.changeNames(ctx, tasks)
	u.changeTheRest(ctx, tasks)
	return report(edits, taskOf), nil
}

// changeNames deletes what the author has created, which frees names, and then renames.
func (u *undo) changeNames(ctx context.Context, tasks []*task) {
	var renamed []*task
	for _, t := range tasks {
		switch {
		case t.err != nil || t.displaced:
		case t.present.live && !t.wanted.live:
			t.err = u.save(ctx, t)
		case t.back != t.name:
			renamed = append(renamed, t)
		}
	}
	u.renameBack(ctx, renamed)
}

var errRenameStays = errors.New("it was changed by a rename that stays")

// changeTheRest changes texts and files, but none that belong to a rename which could not be taken back.
func (u *undo) changeTheRest(ctx context.Context, tasks []*task) {
	staying := map[move]bool{}
	for _, t := range tasks {
		for _, e := range t.edits {
			if e.renames && t.err != nil {
				staying[e.move()] = true
			}
		}
	}
	for _, t := range tasks {
		switch {
		case t.err != nil || t.outcome != "unchanged" || len(t.edits) == 0:
		case slices.ContainsFunc(t.edits, func(e *edit) bool { return staying[e.move()] }):
			t.err = errRenameStays
		case t.name == "":
			t.outcome, t.err = u.file(ctx, t.edits[0].Path, runsOf(t.edits))
		case t.displaced:
			t.err = u.revive(ctx, t)
		case t.wanted != t.present:
			t.err = u.save(ctx, t)
		}
	}
}

// save gives a page the wanted content where it stands.
func (u *undo) save(ctx context.Context, t *task) error {
	if err := u.mayShow(t, t.name); err != nil {
		return err
	}
	if !u.DryRun {
		saved, err := u.pages.Save(ctx, page.Edit{
			Name: t.name, Text: []byte(t.wanted.text), Delete: !t.wanted.live, Base: t.heads,
			Kind: editkind.Takeback, Author: u.Author, Summary: u.summary,
		})
		if err != nil {
			return err
		}
		t.heads = saved.Heads
	}
	t.outcome, t.present = outcomeOf(t.present.live, t.wanted.live), t.wanted
	u.taken[t.name] = t.wanted.live
	return nil
}

// revive brings back the text of a deleted page whose name another page was renamed onto, if this undo has freed
// that name.
func (u *undo) revive(ctx context.Context, t *task) error {
	if !t.wanted.live {
		return nil
	}
	p, err := u.pages.Page(ctx, t.name)
	if err != nil {
		return err
	}
	taken, changed := u.taken[t.name]
	switch {
	case !changed && p.Live && string(p.Text) == t.wanted.text: // an earlier undo has done it
		return nil
	case !changed || taken:
		return errors.New("another page has taken its name, or it has moved out of your sight")
	}
	if err := u.mayShow(t, t.name); err != nil {
		return err
	}
	t.outcome, u.taken[t.name] = "restored", true
	if u.DryRun {
		return nil
	}
	// It comes from its own last revision, so it does not continue the page whose deletion it is saved on.
	step := page.EditStep(p, []byte(t.wanted.text))
	step[0].From = &storage.Source{Path: t.name.Path(), Commit: t.edits[0].Hash}
	_, err = u.pages.Move(ctx, editkind.Takeback, u.Author, u.summary, []page.Step{step}, noReplan)
	return err
}

// mayShow returns an error if the wanted text, which may have lines from earlier names, must not stand under a name.
func (u *undo) mayShow(t *task, to page.Name) error {
	if !t.wanted.live || t.wanted == t.present {
		return nil
	}
	for _, e := range t.edits {
		path := e.Path
		if e.renames {
			path = e.From.Path
		}
		from, _ := page.NameOfPath(path)
		if err := u.mayMove(from, to); err != nil {
			return err
		}
	}
	return nil
}

// report tells what has happened under each name that the author has changed.
func report(edits []*edit, taskOf map[*edit]*task) []api.Undone {
	rows := map[string]api.Undone{}
	for _, e := range edits {
		row, begun := rows[e.Path]
		if !begun {
			row.Path, _ = page.ShownPath(e.Path)
			row.Outcome = "unchanged"
		}
		row.Edits++
		switch t := taskOf[e]; {
		case t == nil || row.Outcome == "failed":
		case t.err != nil:
			row.Outcome, row.Detail, row.To = "failed", t.err.Error(), ""
			row.NeedsConfirm = errors.Is(t.err, scoped.ErrChange)
		case t.movedTo != "" && t.movedTo.Path() == e.Path:
			row.Outcome, row.To = "restored", ""
		case row.Outcome != "unchanged":
		case t.movedTo != "":
			row.Outcome, row.To = "deleted", string(t.movedTo)
		default:
			row.Outcome = t.outcome
		}
		if t := taskOf[e]; t != nil && t.err == nil {
			row.Warnings = mergecheck.Add(row.Warnings, t.warnings...)
		}
		rows[e.Path] = row
	}
	return api.Map(slices.Sorted(maps.Keys(rows)), func(path string) api.Undone { return rows[path] })
}

// file brings back the version before the last run, unless others have replaced the file since.
func (u *undo) file(ctx context.Context, path string, runs []run) (outcome string, err error) {
	name, _ := page.FileOfPath(path)
	present, err := u.pages.File(name)
	if err != nil || !slices.Contains(present.Heads, runs[0].last) {
		return "unchanged", err
	}
	if len(present.Heads) > 1 || len(runs[0].before) > 1 {
		return "", errors.New("the file is or was in conflict")
	}
	edit := page.FileEdit{Name: name, Base: present.Heads, Kind: editkind.Takeback, Author: u.Author, Summary: u.summary}
	for _, commit := range runs[0].before {
		before, err := u.pages.FileRevision(name, commit)
		if errors.Is(err, storage.ErrErased) {
			return "", errErased
		}
		if err != nil {
			return "", err
		}
		edit.Manifest = before.Manifest
	}
	if edit.Delete = edit.Manifest == nil; edit.Delete && !present.Live {
		return "unchanged", nil
	}
	if !u.DryRun {
		_, err = u.pages.SaveFile(ctx, edit)
	}
	return outcomeOf(present.Live, !edit.Delete), err
}

func outcomeOf(existed, exists bool) string {
	switch {
	case !exists:
		return "deleted"
	case !existed:
		return "restored"
	}
	return "reverted"
}
