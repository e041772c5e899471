package placement

import (
	"cmp"
	"context"
	"path"
	"strings"

	"github.com/erwik/erwik/wiki/importer/mdtext"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// AddText records which files the page name uses, given one of its texts as the source writes it.
//
// A page that is called like a file only describes it, as File/Map.png does in MediaWiki. It does not count, or no
// upload would belong to a single page.
func (p *Plan) AddText(ctx context.Context, name, text string) error {
	if !mdtext.HasLinks(text) {
		return nil
	}
	links, err := p.inv.LinksIn(ctx, text)
	for _, link := range links {
		target, isExact := p.find(name, link)
		if target == "" || path.Base(target) == path.Base(name) {
			continue
		}
		f := p.use(p.pages[name], target)
		f.pinned = f.pinned || !isExact
	}
	return err
}

// find returns the source name of the file that link means on the page from, or "". isExact is false if the link has
// only the end of that name, or other capitals. Of several such files it takes the nearest, much as the wiki does.
func (p *Plan) find(from string, link markdown.Reference) (name string, isExact bool) {
	target := link.Target
	if rest, found := strings.CutPrefix(target, "/"+page.FilesFolder); found {
		target = "/" + rest
	}
	paths := mdtext.CandidatePaths(from, target)
	for _, name := range paths {
		if p.pages[name] != nil && !link.Embed {
			return "", false
		}
		if p.byName[name] != nil {
			return name, true
		}
	}
	ending, _, _ := strings.Cut(path.Clean("/" + target)[1:], "#") // as in [[plan.pdf#page=3]]
	for _, candidate := range p.byEnding[strings.ToLower(ending)] {
		if name == "" || sharedLength(from, candidate) > sharedLength(from, name) {
			name = candidate
		}
	}
	return name, false
}

// sharedLength returns the number of bytes with which a and b both begin.
func sharedLength(a, b string) (n int) {
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}

// Relink returns text, a current or earlier text of the page name as the source writes it, with links that lead to
// the files' names in the wiki. A nil plan changes nothing.
func (p *Plan) Relink(ctx context.Context, name, text string) (string, error) {
	if p == nil || !p.hasMoves || !mdtext.HasLinks(text) {
		return text, nil
	}
	return mdtext.RewriteLinks(ctx, p.renderer, text, func(link markdown.Reference, written string) string {
		target, isExact := p.find(name, link)
		if !isExact {
			return written
		}
		f := cmp.Or(p.pages[name].uses[target], p.byName[target][0])
		switch {
		case f.place == f.Name:
			return written
		case link.Wiki:
			return markdown.WikiTarget(f.place)
		}
		return mdtext.Address(f.place)
	})
}
