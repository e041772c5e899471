package rename

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
	"github.com/erwik/erwik/wiki/scoped"
)

const (
	keeperName = "erwik"
	// keptSummary has no name, because the new page may have fewer readers than the linking one.
	keptSummary = "wrote links in full, so that they keep their targets"
)

// linkKeeper plans the edits of [KeepLinks].
type linkKeeper struct {
	page.Creation
	wiki    Wiki
	links   *Relinker
	readers *scoped.Plan
}

// KeepLinks rewrites the links that new names would take from other pages and files, and reports whether there were
// any. It leaves a page that has a conflict or a merge to check, and a link whose target some readers may not know.
//
// w must hide nothing. The edits are the node's own, since they change no meaning: to refuse the name for a link in a
// page that the creator may not write would tell what closed pages link to.
func KeepLinks(ctx context.Context, w Wiki, c page.Creation) (changed bool, err error) {
	former := map[string]string{} // the new names that pages have left, with where they lead on to
	for name := range c.Texts {
		if to := w.Pages.RenamedTo(page.Name(name)); to != "" {
			former[name] = string(to)
		}
	}
	preview, err := w.Links.PreviewNew(ctx, c.Texts, former)
	if err != nil {
		return false, err
	}
	k := linkKeeper{Creation: c, wiki: w, links: &Relinker{names: former, preview: preview, markdown: w.Markdown, keepsWords: true}}
	linking := k.linkingPages()
	if len(linking) == 0 {
		return false, nil
	}
	if k.readers, err = w.Readers.Plan(); err != nil {
		return false, err
	}
	planStep := func(i int) (page.Step, error) { return k.planStep(ctx, linking[i]) }
	steps := make([]page.Step, len(linking))
	for i := range steps {
		if steps[i], err = planStep(i); err != nil {
			return false, err
		}
	}
	_, err = w.Pages.Move(ctx, editkind.Move, keeperName, keptSummary, steps, planStep)
	if errors.Is(err, page.ErrNoPage) { // all steps are empty
		return false, nil
	}
	return err == nil, err
}

// linkingPages returns the pages that would lose a link, sorted.
func (k *linkKeeper) linkingPages() (linking []page.Name) {
	for from, links := range k.links.preview.Candidates() {
		if slices.ContainsFunc(links, func(l markdown.Reference) bool { return k.isTaken(l, from) }) {
			linking = append(linking, from)
		}
	}
	slices.Sort(linking)
	return linking
}

func (k *linkKeeper) isTaken(l markdown.Reference, from page.Name) bool {
	now, _ := l.Find(k.links.preview.After(from))
	_, isNew := k.Texts[now]
	if !isNew || strings.Contains(now, "#") { // [[C#]] has led to the page C only for want of its own
		return false
	}
	was, existed := l.Find(k.links.preview.Before(from))
	return existed && !k.Leaving[cmp.Or(k.links.names[was], was)]
}

func (k *linkKeeper) planStep(ctx context.Context, name page.Name) (page.Step, error) {
	from, err := k.wiki.Pages.Page(ctx, name)
	if err != nil || !from.Live || from.Conflict || from.Starter || len(from.Warnings) > 0 {
		return nil, err
	}
	if isAlong, err := k.hasComeAlong(from.Heads); isAlong || err != nil {
		return nil, err
	}
	text, changed, err := k.links.Rewrite(ctx, from, name, func(l markdown.Reference, target string) bool {
		return k.isTaken(l, name) && !k.readers.Widens(target, string(name))
	})
	if !changed || err != nil {
		return nil, err
	}
	return page.EditStep(from, text), nil
}

// hasComeAlong reports whether one of the heads of a page is from the source of the new names.
func (k *linkKeeper) hasComeAlong(heads []storage.Hash) (bool, error) {
	if k.Along == nil {
		return false, nil
	}
	for _, h := range heads {
		r, err := k.wiki.Pages.StoredRevision(h)
		if err != nil || k.Along(r) {
			return err == nil, err
		}
	}
	return false, nil
}
