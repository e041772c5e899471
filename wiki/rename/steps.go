package rename

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// planStep plans what happens to a page or file. It gets its new name, or only its links
// change.
func (p *plan) planStep(ctx context.Context, name string) (page.Step, error) {
	step, err := p.planDrafts(ctx, name)
	p.guardSummary(step, name)
	return step, err
}

func (p *plan) planDrafts(ctx context.Context, name string) (page.Step, error) {
	renamed := p.names[name]
	if file, ok := strings.CutPrefix(name, page.FilesFolder); ok {
		return p.planFile(page.FileName(file), strings.TrimPrefix(renamed, page.FilesFolder))
	}
	from, err := p.wiki.Pages.Page(ctx, page.Name(name))
	if err != nil {
		return nil, err
	}
	if renamed == "" {
		if !from.Live || from.Conflict || from.Starter { // its links lead on
			return nil, nil
		}
		text, err := p.relink(ctx, from, from.Name)
		if err != nil || !p.updated[from.Name] {
			return nil, err
		}
		p.noteWarnings(from, from.Name)
		step := page.EditStep(from, text)
		editkind.Mark(&step[0], editkind.Move) // also after a new title, which is an edit only of its own page
		return step, nil
	}
	if renamed == name {
		return p.planTitle(ctx, from)
	}
	target, err := page.ParseName(renamed)
	if err != nil {
		return nil, err
	}
	to, err := p.wiki.Pages.Page(ctx, target)
	if err != nil {
		return nil, err
	}
	if err := page.CheckMove(from, to); err != nil {
		return nil, err
	}
	text, err := p.textAt(ctx, from, target)
	return page.MoveStep(from, to, text), err
}

// textAt returns the text that a page has under its new name.
func (p *plan) textAt(ctx context.Context, from *page.Page, target page.Name) (text []byte, err error) {
	name := string(from.Name)
	if len(p.Base) > 0 && name == p.From && !slices.Equal(from.Heads, p.Base) {
		return nil, fmt.Errorf("move %q: it was edited since you read it: %w", name, page.ErrBusy)
	}
	p.noteWarnings(from, target)
	text = from.Text
	if p.UpdateLinks {
		if text, err = p.relink(ctx, from, target); err != nil {
			return nil, err
		}
	}
	return p.retitle(ctx, text, from.Name, target)
}

// noteWarnings notes a page that gets a commit under a name, if that ends the warnings of its merge.
func (p *plan) noteWarnings(from *page.Page, name page.Name) {
	if len(from.Warnings) > 0 {
		p.accepted = append(p.accepted, name)
	}
}

func (p *plan) planFile(name page.FileName, renamed string) (page.Step, error) {
	target, err := page.ParseFileName(renamed)
	if err != nil {
		return nil, err
	}
	from, err := p.wiki.Pages.File(name)
	if err != nil {
		return nil, err
	}
	to, err := p.wiki.Pages.File(target)
	if err != nil {
		return nil, err
	}
	switch {
	case !from.Live:
		return nil, fmt.Errorf("move %q: %w", name, page.ErrNoPage)
	case p.isFile && len(p.Base) > 0 && !slices.Equal(from.Heads, p.Base):
		return nil, &page.FileConflictError{Name: name, Current: from}
	case to.Live || from.Conflict:
		return nil, fmt.Errorf("move %q to %q: %w", name, renamed, page.ErrPageExists)
	}
	return page.MoveFileStep(from, to), nil
}

// relink returns the text of a page with the links that it needs after the move, when it has the name renamed.
func (p *plan) relink(ctx context.Context, from *page.Page, renamed page.Name) ([]byte, error) {
	delete(p.updated, renamed)
	// Some readers of the page may not know the new name. The old address then leads on.
	isKnown := func(_ markdown.Reference, target string) bool { return !p.readers.Widens(target, string(renamed)) }
	result, err := p.links.rewrite(ctx, from, renamed, isKnown)
	p.broken[renamed] = p.links.breaks(result.kept, from.Name, renamed)
	if err != nil {
		return nil, err
	}
	mayName := func(folder string) bool { return !p.readers.Widens(folder, string(renamed)) }
	text, err := p.links.rewriteTables(ctx, result.text, from.Name, mayName)
	if result.changed || !bytes.Equal(text, result.text) {
		p.updated[renamed] = true
	}
	return text, err
}
