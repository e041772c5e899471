package pagequery

import (
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/page"
)

// maxLinks is how many different links one filter follows. docs/reference/limits.md lists it.
const maxLinks = 50_000

// links follows the links of one filter, each once.
type links struct {
	names    Names
	pages    map[linkAt]string
	oldNames map[string][]string // folded
	err      error               // the first; the answers since then are worthless
}

// linkAt is a link as far as its meaning goes.
type linkAt struct{ folder, target string }

func newLinks(names Names) *links {
	return &links{names: names, pages: map[linkAt]string{}, oldNames: map[string][]string{}}
}

// pageOf returns the page that a link in another one means, or "".
func (l *links) pageOf(target string, from page.Name) string {
	key := linkAt{from.Folder(), target}
	name, isKnown := l.pages[key]
	if isKnown || l.err != nil {
		return name
	}
	if len(l.pages) == maxLinks {
		l.err = api.Refuse(badRequest, code, "name a smaller folder", "the pages have more than %d different links to compare", maxLinks)
		return ""
	}
	name = l.names.PageOf(target, from)
	l.pages[key] = name
	return name
}

// wasCalled reports whether a folded text is an old name of a page, or the end of one. A rename rewrites no plain words,
// and no condition of a script, and only a whole old name leads on by itself.
func (l *links) wasCalled(name, text string) bool {
	old, isKnown := l.oldNames[name]
	if !isKnown && l.err == nil {
		old, l.err = l.names.OldNames(name)
		old = api.Map(old, fold)
		l.oldNames[name] = old
	}
	return slices.ContainsFunc(old, func(whole string) bool { return whole == text || strings.HasSuffix(whole, "/"+text) })
}

// isLinkTo reports whether a link in a page means what the condition names. Two links must lead to the same page. Plain
// words also match what the cell shows. A page that the reader may not see is a missing one, and has only its spelling.
func (t *test) isLinkTo(target, label string, from page.Name) bool {
	isSpeltAlike := fold(target) == t.text
	if !t.isLink && (isSpeltAlike || fold(label) == t.text || fold(path.Base(target)) == t.text) {
		return true
	}
	linked := t.links.pageOf(target, from)
	if linked == "" {
		return isSpeltAlike
	}
	if wanted := t.links.pageOf(t.plain, t.holder); wanted != "" {
		return linked == wanted
	}
	return isSpeltAlike || t.links.wasCalled(linked, t.text)
}
