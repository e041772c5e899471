package rename

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// save saves the steps of some names, and returns the first commit.
func (p *plan) save(ctx context.Context, kind editkind.Kind, names []string, steps []page.Step) (*storage.Commit, error) {
	summary := p.Summary
	if summary == "" {
		summary = p.defaultSummary()
	}
	if p.UpdateLinks {
		if err := p.keepOtherLinks(ctx, steps); err != nil {
			return nil, err
		}
	}
	replan := func(i int) (page.Step, error) {
		step, err := p.planStep(ctx, names[i])
		if errors.Is(err, page.ErrNoPage) && len(p.names) > 1 { // a user deleted it
			return nil, nil
		}
		return step, err
	}
	return p.wiki.Pages.Move(ctx, kind, p.Author, summary, steps, replan)
}

// keepOtherLinks keeps the links that the new names would take in pages that the mover may not change.
func (p *plan) keepOtherLinks(ctx context.Context, steps []page.Step) error {
	created := p.wiki.Pages.CreationOf(slices.Concat(steps...))
	created.Along = func(r storage.Revision) bool {
		name, _ := page.ShownPath(r.Path)
		return p.links.preview.MayWrite(page.Name(name))
	}
	return p.wiki.Pages.KeepLinks(ctx, created)
}

func (p *plan) defaultSummary() string {
	if p.isFile { // bare names would stand for a page or folder
		return editkind.MoveSummary(page.FilesFolder+p.from, page.FilesFolder+p.to)
	}
	return editkind.MoveSummary(p.from, p.to)
}

// guardSummary gives the default summary to the commits of a step that more people may read than its new name.
// Readers get that one only if they may read both names. It also marks all commits that have the default summary, which
// the deletion of a page's old name always has.
func (p *plan) guardSummary(step page.Step, name string) {
	step.NameMove(p.defaultSummary())
	renamed := cmp.Or(p.names[name], p.to)
	for i := range step {
		at, _ := page.ShownPath(step[i].Path)
		isWider := p.readers.Widens(renamed, at)
		if isWider {
			step[i].Message = p.defaultSummary()
		}
		if isWider || p.Summary == "" {
			editkind.MarkNamedMove(&step[i])
		}
	}
}
