package rename

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// This file finds the links that a move breaks. Only the full old name leads on, so a short link must be rewritten.

// maxNamed is how many pages a warning names.
const maxNamed = 100

// breaks reports whether one of some links of a page loses its target if it stays as it is.
func (r *Relinker) breaks(links []markdown.Reference, from, renamed page.Name) bool {
	return slices.ContainsFunc(links, func(l markdown.Reference) bool {
		was, _, still := r.leads(l, from, renamed)
		if still {
			return false
		}
		name, _ := l.Find(r.preview.Redirected(renamed))
		return name != was
	})
}

// endangered tells for pages that the mover may read, by their new names, whether a link breaks unless it is rewritten.
func (r *Relinker) endangered() map[page.Name]bool {
	pages := map[page.Name]bool{}
	r.onlyTaken = map[page.Name]bool{}
	for from, links := range r.preview.Candidates() {
		renamed := cmp.Or(page.Name(r.names[string(from)]), from)
		pages[renamed] = r.breaks(links, from, renamed)
		if pages[renamed] && from == renamed {
			toMoved := slices.DeleteFunc(links, func(l markdown.Reference) bool {
				was, want, _ := r.leads(l, from, from)
				return was == want
			})
			r.onlyTaken[from] = !r.breaks(toMoved, from, from)
		}
	}
	return pages
}

// brokenPages returns the pages in which links break, sorted.
func (p *plan) brokenPages() []page.Name {
	var names []page.Name
	for name, isBroken := range p.broken {
		if isBroken && !p.isKeptByNode(name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// isKeptByNode reports whether [KeepLinks] mends all links that would break in a page.
func (p *plan) isKeptByNode(name page.Name) bool {
	return p.UpdateLinks && p.links.onlyTaken[name] && !p.links.preview.MayWrite(name)
}

// linkWarnings names the pages in which links break.
func linkWarnings(broken []page.Name) []string {
	if len(broken) == 0 {
		return nil
	}
	names := api.Map(broken, func(name page.Name) string { return string(name) })
	list := strings.Join(names[:min(len(names), maxNamed)], ", ")
	if len(names) > maxNamed {
		list += fmt.Sprintf(" and %d more", len(names)-maxNamed)
	}
	return []string{"links that were not changed no longer lead to their target, in " + list}
}
