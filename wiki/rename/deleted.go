package rename

import (
	"context"
	"errors"
	"fmt"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// deletedSummary has no names, because the old ones may have more readers than the new ones.
const deletedSummary = "moved with its folder, and still deleted"

// planDeleted takes along what was deleted at and below a name. If pages stay below it, that is only the files directly
// there. What would gain readers stays behind: a move publishes nothing that was deleted while it was closed.
func (p *plan) planDeleted(folder Pair, isWhole bool) error {
	names, err := p.wiki.Pages.DeletedIn(folder.From)
	if err != nil {
		return err
	}
	for _, name := range names {
		isOwn := isWhole || isFile(name) && bare(name).Folder() == folder.From
		if !isOwn || p.taken[name] || !p.wiki.Readers.MayWrite(name) {
			continue
		}
		target, err := p.freeNameForDeleted(folder.Apply(name))
		if err != nil {
			return err
		}
		if p.readers.Widens(name, target) || !p.wiki.Readers.MayWrite(target) {
			continue
		}
		if _, err := parseTarget(target, isFile(name)); err != nil {
			return fmt.Errorf("move the deleted %q: %w", bare(name), err)
		}
		p.take(name)
		p.take(target)
		p.deleted = append(p.deleted, Pair{name, target})
	}
	if len(p.deleted) > maxMoved {
		return &page.EditError{Field: "from", Why: fmt.Sprintf("the folder holds more than %d pages and files; move its parts", maxMoved)}
	}
	return nil
}

// freeNameForDeleted returns the wanted name, or the first with a number, under which nothing else can be restored.
func (p *plan) freeNameForDeleted(wanted string) (string, error) {
	for name, number := wanted, 2; ; number++ {
		isFree, err := p.wiki.Pages.IsFree(name)
		if err != nil || isFree && !p.taken[name] {
			return name, err
		}
		name = numbered(wanted, number)
	}
}

// moveDeleted saves what planDeleted has found. It leaves alone what somebody has restored meanwhile.
func (p *plan) moveDeleted(ctx context.Context) (err error) {
	planStep := func(i int) (page.Step, error) {
		return p.wiki.Pages.MoveDeletedStep(ctx, p.deleted[i].From, p.deleted[i].To)
	}
	steps := make([]page.Step, len(p.deleted))
	for i := range steps {
		if steps[i], err = planStep(i); err != nil {
			return err
		}
	}
	_, err = p.wiki.Pages.Move(ctx, editkind.MoveOfDeleted, p.Author, deletedSummary, steps, planStep)
	if errors.Is(err, page.ErrNoPage) { // all steps were empty
		return nil
	}
	return err
}
