package undo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/blockmerge"
	"github.com/erwik/erwik/wiki/merge/mergecheck"
	"github.com/erwik/erwik/wiki/page"
)

// task is one page or file, and what must happen to it.
type task struct {
	edits           []*edit   // that are not taken back yet, the newest first
	name            page.Name // where the page stands; empty for a file
	heads           []storage.Hash
	displaced       bool      // it is deleted, and has lost its name
	back            page.Name // the name that it should have
	present, wanted content

	outcome  string
	warnings []string
	movedTo  page.Name // the name that it was given back
	err      error
}

// content is a page at one time.
type content struct {
	live bool
	text string
}

var errErased = errors.New("the version before was erased")

var errUnreadable = errors.New("the version before is missing, or its page was moved to where you cannot read it")

var errBuiltUpon = errors.New("others have changed the same lines since")

// tasksOf sorts edits by their pages, whatever those were called at the time.
func (u *undo) tasksOf(edits []*edit) (tasks []*task, of map[*edit]*task, err error) {
	of = map[*edit]*task{}
	byPlace := map[string]*task{}
	for _, e := range edits {
		if e.undone {
			continue
		}
		place, err := u.pages.Resolve(e.Hash)
		if err != nil {
			return nil, nil, err
		}
		names := place.Names
		if len(names) == 0 {
			names = place.Deleted
		}
		key := fmt.Sprintf("%q", names)
		if len(names) == 0 {
			key = e.Path
		}
		t := byPlace[key]
		if t == nil {
			t = newTask(e, names)
			byPlace[key], tasks = t, append(tasks, t)
		}
		if !e.vacates {
			t.edits = append(t.edits, e)
		}
		of[e] = t
	}
	return tasks, of, nil
}

func newTask(e *edit, names []page.Name) *task {
	t := &task{outcome: "unchanged"}
	switch name, isPage := page.NameOfPath(e.Path); {
	case !isPage:
	case len(names) == 0:
		t.name, t.displaced = name, true
	case len(names) == 1:
		t.name = names[0]
	default:
		t.name, t.err = names[0], fmt.Errorf("the page stands under several names: %q", names)
	}
	t.back = t.name
	return t
}

// plan finds the text and the name that a page has without the author's edits. A name that somebody else has
// given it since stays.
func (u *undo) plan(ctx context.Context, t *task) (err error) {
	if !t.displaced {
		p, err := u.pages.Page(ctx, t.name)
		if err != nil {
			return err
		}
		t.heads = p.Heads
		if t.present, err = contentOf(p); err != nil {
			return err
		}
	}
	t.wanted = t.present
	for _, r := range runsOf(t.edits) {
		if t.wanted, err = u.without(ctx, t, r); err != nil {
			return err
		}
	}
	if names := coAuthorsOf(t.edits); len(names) > 0 && t.wanted != t.present {
		t.warnings = mergecheck.Add(t.warnings, "it also takes back what was written together with "+words.List(names))
	}
	for _, e := range t.edits {
		if e.renames && t.wanted.live && e.Path == t.back.Path() {
			t.back, _ = page.NameOfPath(e.From.Path)
		}
	}
	return nil
}

// coAuthorsOf returns the other writers of the edits that a session has saved. A commit does not say who typed which words.
func coAuthorsOf(edits []*edit) (names []string) {
	for _, e := range edits {
		for _, w := range coedit.MarkOf(e.Commit).CoAuthors {
			names = append(names, w.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func contentOf(p *page.Page) (content, error) {
	if p.Conflict {
		return content{}, errors.New("the page is or was in conflict")
	}
	return content{p.Live, string(p.Text)}, nil
}

func (u *undo) contentAt(ctx context.Context, name page.Name, heads ...storage.Hash) (content, error) {
	if err := u.pages.Erasures().Check(heads...); err != nil {
		return content{}, errErased
	}
	p, err := u.pages.PageAt(ctx, name, api.Map(heads, func(h storage.Hash) storage.Head { return storage.Head{Hash: h} }))
	if errors.Is(err, storage.ErrNotFound) {
		return content{}, errUnreadable
	}
	if err != nil {
		return content{}, err
	}
	return contentOf(p)
}

// without returns the wanted content of a task less the changes of a run. It adds to the task's warnings.
func (u *undo) without(ctx context.Context, t *task, r run) (content, error) {
	name, present := t.name, t.wanted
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
	merged, err := blockmerge.Merge(ctx, after.text, before.text, present.text)
	if err != nil || !merged.Clean() {
		return present, cmp.Or(err, errBuiltUpon)
	}
	t.warnings = mergecheck.Add(t.warnings, merged.Warnings()...)
	return content{true, merged.Text()}, nil
}
