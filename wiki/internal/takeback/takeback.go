// Package takeback undoes the edits of one author, and keeps everybody else's. Each page gets at most one
// new revision. A page on which others have built upon those edits is left alone, and reported.
package takeback

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/page"
)

// maxEdits bounds the edits of one request.
const maxEdits = 20_000

// Run takes back what it can through pages, which enforces the caller's rights.
func Run(ctx context.Context, store page.Store, pages *page.Service, request api.UndoRequest) ([]api.Undone, error) {
	if request.By == "" || request.Since.IsZero() {
		return nil, route.BadRequest("body", "both by and since are required")
	}
	earlier := earlierUndos{request.By, map[storage.Hash]int64{}}
	byPath, err := editsOf(ctx, store, request, earlier.visit)
	if err != nil {
		return nil, err
	}
	u := undo{request, store, pages, summaryPrefix(request.By) + request.Since.UTC().Format(time.RFC3339)}
	return api.Map(slices.Sorted(maps.Keys(byPath)), func(path string) api.Undone {
		shown, _ := page.ShownPath(path)
		edits, change := byPath[path], u.page
		if _, isFile := page.FileOfPath(path); isFile {
			change = u.file
		}
		runs := runsOf(slices.DeleteFunc(slices.Clone(edits), earlier.cover))
		if len(runs) == 0 {
			return api.Undone{Path: shown, Edits: len(edits), Outcome: "unchanged"}
		}
		outcome, err := change(ctx, path, runs)
		if err != nil {
			return api.Undone{Path: shown, Edits: len(edits), Outcome: "failed", Detail: strings.TrimPrefix(err.Error(), "wiki: ")}
		}
		return api.Undone{Path: shown, Edits: len(edits), Outcome: outcome}
	}), nil
}

// editsOf reads the whole history, because edits do not arrive in the order of their times.
// visit sees all commits, the newest first.
func editsOf(
	ctx context.Context, store page.Store, request api.UndoRequest, visit func(*storage.Commit),
) (map[string][]*storage.Commit, error) {
	byPath, count := map[string][]*storage.Commit{}, 0
	for before := uint64(0); count <= maxEdits; {
		batch, err := store.Recent(before, page.MaxList)
		if err := cmp.Or(err, ctx.Err()); err != nil || len(batch) == 0 {
			return byPath, err
		}
		for _, r := range batch {
			visit(r.Commit)
			if before = r.Arrival; strings.EqualFold(r.Author.Name, request.By) && r.Author.Time >= request.Since.Unix() {
				byPath[r.Path], count = append(byPath[r.Path], r.Commit), count+1
			}
		}
	}
	return nil, route.BadRequest("since", "there are more than %d such edits; choose a later time", maxEdits)
}

// run is edits that directly follow one another.
type run struct {
	before []storage.Hash
	last   storage.Hash
}

// runsOf takes edits and returns runs, both the newest first.
func runsOf(edits []*storage.Commit) (runs []run) {
	for _, c := range edits {
		if n := len(runs); n > 0 && slices.Equal(runs[n-1].before, []storage.Hash{c.Hash}) {
			runs[n-1].before = c.Parents
		} else {
			runs = append(runs, run{c.Parents, c.Hash})
		}
	}
	return runs
}

type undo struct {
	api.UndoRequest
	store   page.Store
	pages   *page.Service
	summary string
}

var errBuiltUpon = errors.New("others have changed the same lines since")

// content is a page at one time.
type content struct {
	live bool
	text string
}

func (u undo) contentAt(ctx context.Context, name page.Name, heads ...storage.Hash) (content, error) {
	p, err := u.pages.PageAt(ctx, name, api.Map(heads, func(h storage.Hash) storage.Head { return storage.Head{Hash: h} }))
	if err != nil || p.Conflict {
		return content{}, cmp.Or(err, errors.New("the page is or was in conflict"))
	}
	return content{p.Live, string(p.Text)}, nil
}

func (u undo) page(ctx context.Context, path string, runs []run) (outcome string, err error) {
	name, _ := page.NameOfPath(path)
	p, err := u.pages.Page(ctx, name)
	if err != nil {
		return "", err
	}
	if to := u.pages.Locate(name, runs[0].last); to != name && u.renamedByOthers(runs[0]) {
		if p, err = u.pages.Page(ctx, to); err != nil {
			return "", err
		}
	}
	present, err := u.contentAt(ctx, p.Name, p.Heads...)
	wanted := present
	for _, r := range runs {
		if err == nil {
			wanted, err = u.without(ctx, name, wanted, r)
		}
	}
	if err != nil || wanted == present {
		return "unchanged", err
	}
	if !u.DryRun {
		_, err = u.pages.Save(ctx, page.Edit{Name: p.Name, Text: []byte(wanted.text), Delete: !wanted.live, Base: p.Heads, Author: u.Author, Summary: u.summary})
	}
	return outcomeOf(present.live, wanted.live), err
}

// renamedByOthers reports whether a page still existed after the author's last run.
func (u undo) renamedByOthers(newest run) bool {
	c, err := u.store.Commit(newest.last)
	return err == nil && c.Kind != storage.KindDelete
}

// without returns a content less the changes of a run.
func (u undo) without(ctx context.Context, name page.Name, present content, r run) (content, error) {
	before, beforeErr := u.contentAt(ctx, name, r.before...)
	after, afterErr := u.contentAt(ctx, name, r.last)
	switch {
	case beforeErr != nil || afterErr != nil:
		return present, cmp.Or(beforeErr, afterErr)
	case present == after:
		return before, nil
	case present == before, !present.live: // others have undone it, or deleted the page
		return present, nil
	case !before.live || !after.live:
		return present, errBuiltUpon
	}
	merged, err := merge.Three(ctx, after.text, before.text, present.text)
	if err != nil || !merged.Clean() {
		return present, cmp.Or(err, errBuiltUpon)
	}
	return content{true, merged.Text()}, nil
}

// file brings back the version before the last run, unless others have replaced the file since.
func (u undo) file(ctx context.Context, path string, runs []run) (outcome string, err error) {
	name, _ := page.FileOfPath(path)
	present, err := u.pages.File(name)
	if err != nil || !slices.Contains(present.Heads, runs[0].last) {
		return "unchanged", err
	}
	if len(present.Heads) > 1 || len(runs[0].before) > 1 {
		return "", errors.New("the file is or was in conflict")
	}
	edit := page.FileEdit{Name: name, Base: present.Heads, Author: u.Author, Summary: u.summary}
	for _, commit := range runs[0].before {
		before, err := u.pages.FileRevision(name, commit)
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
