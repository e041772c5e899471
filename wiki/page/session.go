package page

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/worddiff"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// unitedSummary is that of the commit with which a session resolves a conflict.
const unitedSummary = "kept what each version added"

// ForSessions returns the pages as people use them who write together.
func (s *Service) ForSessions() coedit.Pages { return sessionPages{s} }

type sessionPages struct{ s *Service }

func (p sessionPages) Open(ctx context.Context, page string) (coedit.Draft, error) {
	now, err := p.s.Page(ctx, Name(page))
	switch {
	case err != nil:
		return coedit.Draft{}, err
	case !now.Live:
		return coedit.Draft{}, coedit.ErrGone
	case now.Conflict:
		return coedit.Draft{}, coedit.ErrConflict
	}
	return coedit.Draft{Page: page, Base: now.Heads, Text: string(now.Text)}, nil
}

func (p sessionPages) Heads(page string) ([]storage.Hash, error) {
	heads, err := p.s.store.Heads(Name(page).Path())
	return hashes(heads), err
}

func (p sessionPages) Check(d coedit.Draft) error {
	name, err := ParseName(d.Page)
	if err != nil {
		return err
	}
	if p.s.erasures.Check(d.Base...) != nil {
		return coedit.ErrErased
	}
	missing, err := p.s.missingBase(d.Base, name.Path())
	if err != nil {
		return err
	}
	if len(missing) > 0 || string(name) != d.Page || len(d.Base) > storage.MaxParents {
		return fmt.Errorf("write %q together: %w", d.Page, ErrUnknownBase)
	}
	now, err := p.standingOf(d)
	if err != nil {
		return err
	}
	if now.isErased {
		return coedit.ErrErased
	}
	return CheckText([]byte(d.Text))
}

// standing is the page of a draft as it is now.
type standing struct {
	name     Name
	heads    []storage.Hash
	saved    coedit.Changes // since the draft's base
	isErased bool           // a commit since that base
	isLost   bool           // the heads are those of another page, which has taken the name
}

func (p sessionPages) standingOf(d coedit.Draft) (standing, error) {
	now := standing{saved: coedit.Changes{}}
	if err := p.readAt(Name(d.Page), d.Base, &now); err != nil || len(d.Base) == 0 || sameSet(now.heads, d.Base) {
		return now, err
	}
	place, err := p.s.Resolve(d.Base[0])
	if err != nil {
		return now, err
	}
	to := place.target(now.name)
	now.isLost = to == ""
	// While a commit that has missed the rename waits at the old name, the page at the new one lacks its text.
	if now.isLost || to == now.name || slices.Contains(place.Names, now.name) {
		return now, nil
	}
	err = p.readAt(to, d.Base, &now)
	return now, err
}

// readAt moves a standing to a name, and adds the commits that this has gained since a base.
func (p sessionPages) readAt(name Name, base []storage.Hash, now *standing) (err error) {
	now.name = name
	if now.heads, err = p.Heads(string(name)); err != nil || sameSet(now.heads, base) {
		return err
	}
	newer, err := commitsSince(p.s.store, now.heads, base)
	now.saved.Add(coedit.ChangesOf(newer))
	now.isErased = now.isErased || slices.ContainsFunc(newer, func(c *storage.Commit) bool { return c.Erased })
	return err
}

func (p sessionPages) Holds(d coedit.Draft) (bool, error) {
	if len(d.Unsaved) == 0 {
		return true, nil
	}
	now, err := p.standingOf(d)
	return err == nil && now.saved.Covers(d.Unsaved), err
}

func (p sessionPages) Update(ctx context.Context, d coedit.Draft) (coedit.Update, error) {
	if p.s.erasures.Check(d.Base...) != nil {
		return coedit.Update{}, coedit.ErrErased
	}
	now, err := p.standingOf(d)
	if err != nil {
		return coedit.Update{}, err
	}
	if sameSet(now.heads, d.Base) {
		return coedit.Update{}, coedit.ErrUpToDate
	}
	switch {
	case now.isErased:
		return coedit.Update{}, coedit.ErrErased
	case now.isLost || !d.MayWiden && p.s.mayCross(Name(d.Page).Path(), now.name) != nil:
		return coedit.Update{}, coedit.ErrGone
	case now.saved.Covers(d.Unsaved):
		return p.adopt(ctx, now)
	case holdsSome(now.saved, d.Unsaved):
		return coedit.Update{}, coedit.ErrOverlap
	}
	merged, err := p.s.Rebase(ctx, Edit{Name: Name(d.Page), Base: d.Base, Text: []byte(d.Text), Ask: true, Confirm: d.MayWiden})
	if errors.Is(reasonOf(err), coedit.ErrConflict) {
		return coedit.Update{}, p.conflictOfDraft(ctx, d, now)
	}
	if err != nil {
		return coedit.Update{}, reasonOf(err)
	}
	if merged.Name != now.name || !sameSet(now.heads, merged.Base) { // its marks were not compared
		return coedit.Update{}, coedit.ErrUpToDate
	}
	return coedit.Update{Page: string(merged.Name), Base: now.heads, Text: string(merged.Text), Saved: now.saved}, nil
}

// holdsSome reports whether a text with the saved changes has one of the unsaved ones.
func holdsSome(saved, unsaved coedit.Changes) bool {
	for tab, r := range unsaved {
		if saved[tab].Last > r.After {
			return true
		}
	}
	return false
}

// adopt replaces a draft by its page, which holds all of it.
func (p sessionPages) adopt(ctx context.Context, now standing) (coedit.Update, error) {
	view, err := p.s.viewOf(ctx, now.heads)
	switch {
	case err != nil:
		return coedit.Update{}, err
	case !view.Live:
		return coedit.Update{}, coedit.ErrGone
	case view.Conflict:
		return coedit.Update{}, p.conflictOfVersions(ctx, view)
	case len(view.Warnings) > 0: // the next save would end their notice, which no writer has seen
		return coedit.Update{}, coedit.ErrClash
	}
	return coedit.Update{Page: string(now.name), Base: now.heads, Text: string(view.Text), Saved: now.saved}, nil
}

// reasonOf tells a session why its text does not merge.
func reasonOf(err error) error {
	conflict, isConflict := errors.AsType[*ConflictError](err)
	_, isTooLong := errors.AsType[*EditError](err)
	switch {
	case isConflict && conflict.Erased:
		return coedit.ErrErased
	case isConflict && (conflict.OutOfSight || !conflict.Current.Live):
		return coedit.ErrGone
	case isConflict, isTooLong:
		return coedit.ErrConflict
	}
	return err
}

func (p sessionPages) ClosedName(d coedit.Draft) (string, error) {
	heads, err := p.Heads(d.Page)
	if err != nil || len(d.Base) == 0 || sameSet(heads, d.Base) {
		return "", err
	}
	place, err := p.s.Resolve(d.Base[0])
	if err != nil {
		return "", err
	}
	// Whoever would gain the page on its way back has lost it.
	if to := place.target(Name(d.Page)); to != "" && p.s.mayCross(to.Path(), Name(d.Page)) != nil {
		return string(to), nil
	}
	return "", nil
}

func (p sessionPages) Save(ctx context.Context, c coedit.Commit) (storage.Hash, error) {
	if err := p.Check(c.Draft); err != nil {
		return storage.Hash{}, err
	}
	if to, err := p.ClosedName(c.Draft); err != nil || to != "" {
		return storage.Hash{}, cmp.Or(err, coedit.ErrMoved)
	}
	summary, err := parseSummary(c.Summary, MaxSummary)
	if err != nil {
		return storage.Hash{}, err
	}
	d := p.draftBy(c.Author, Name(c.Page), c.Text, c.Base)
	coedit.Mark{Changes: c.Unsaved, CoAuthors: c.CoAuthors, Quiet: c.Quiet}.Write(&d, summary)
	commits, err := p.s.store.Save(ctx, d)
	if err != nil {
		return storage.Hash{}, fmt.Errorf("save %q: %w", c.Page, err)
	}
	return commits[0].Hash, nil
}

func (p sessionPages) draftBy(w coedit.Writer, name Name, text string, parents []storage.Hash) storage.Draft {
	author := p.s.author(w.Name)
	author.Email = w.Address()
	return storage.Draft{Kind: storage.KindPage, Path: name.Path(), Content: []byte(text), Parents: sortedSet(parents), Author: author}
}

func (p sessionPages) Unite(ctx context.Context, d coedit.Draft, by coedit.Writer) error {
	now, err := p.s.Page(ctx, Name(d.Page))
	if err != nil || !now.Conflict {
		return err
	}
	text, _, err := unite(ctx, p.s.store, now.View)
	if err != nil {
		return err
	}
	if text == "" {
		return coedit.ErrNoProposal
	}
	resolution := p.draftBy(by, now.Name, text, now.Heads)
	resolution.Message, resolution.IfHeads, resolution.CheckHeads = unitedSummary, now.Heads, true
	editkind.Mark(&resolution, editkind.Edit)
	_, err = p.s.store.Save(ctx, resolution)
	return err
}

func (sessionPages) Diff(ctx context.Context, old, new string) ([]api.TextChange, error) {
	return worddiff.Changes(ctx, old, new)
}
