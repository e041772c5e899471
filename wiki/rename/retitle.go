package rename

import (
	"bytes"
	"cmp"
	"context"
	"fmt"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// retitleSummary has no title, because the pages whose links change may have other readers.
const retitleSummary = "changed the title of a page"

// retitleInPlace is [Run] for a page that keeps its name. Links that have reached it by its old title get the name.
func retitleInPlace(ctx context.Context, w Wiki, r Request) (*Result, error) {
	name, err := page.ParseName(r.To)
	if err != nil {
		return nil, err
	}
	readers, err := w.Readers.Plan()
	if err != nil {
		return nil, err
	}
	r.From, r.Summary = string(name), cmp.Or(r.Summary, retitleSummary)
	p := &plan{
		Request: r, wiki: w, from: r.From, to: r.From, readers: readers,
		names: map[string]string{r.From: r.From}, updated: map[page.Name]bool{},
	}
	if err := cmp.Or(readers.CheckWrite(p.from), p.askCaller(), w.Links.Await(ctx)); err != nil {
		return nil, err
	}
	concerned, steps, err := p.planSteps(ctx)
	if err != nil {
		return nil, err
	}
	result := &Result{Name: name}
	if !r.DryRun {
		result.Commit, err = p.save(ctx, editkind.Edit, concerned, steps)
	}
	p.reportLinks(result)
	return result, err
}

// planTitle is the step of the page that keeps its name.
func (p *plan) planTitle(ctx context.Context, from *page.Page) (page.Step, error) {
	switch {
	case !from.Live:
		return nil, fmt.Errorf("retitle %q: %w", from.Name, page.ErrNoPage)
	case from.Conflict:
		return nil, fmt.Errorf("retitle %q: %w", from.Name, page.ErrInConflict)
	}
	text, err := p.textAt(ctx, from, from.Name)
	return page.EditStep(from, text), err
}

// retitle returns the text of a page with the title that it has under its new name.
func (p *plan) retitle(ctx context.Context, text []byte, old, renamed page.Name) ([]byte, error) {
	title := ""
	if string(old) == p.from {
		title = p.Title
	}
	if p.Retitle && old.Title() != renamed.Title() {
		outline, err := p.wiki.Markdown.Outline(ctx, text)
		if err != nil {
			return nil, err
		}
		switch outline.Title {
		case old.Title():
			title = cmp.Or(title, renamed.Title())
		case "":
			text = renameFirstHeading(text, old.Title(), renamed.Title())
		}
	}
	if title == "" {
		return text, nil
	}
	return SetTitle(ctx, p.wiki.Markdown, text, renamed, title)
}

// renameFirstHeading is for a heading that repeats the name, but is no title because others of level 1 follow.
func renameFirstHeading(text []byte, old, renamed string) []byte {
	first, _, _ := bytes.Cut(text, []byte("\n"))
	if string(bytes.TrimSpace(first)) != "# "+old {
		return text
	}
	return append([]byte("# "+renamed), text[len(first):]...)
}
