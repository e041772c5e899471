package search

import (
	"strings"
	"sync"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// After a copy or an import, the catalog parses each page some time before the index needs it. It leaves the gist here,
// so that the page is parsed once. Neither waits for the other: without a gist, the index parses the page itself.

const (
	// maxGistBytes bounds the gists that wait.
	maxGistBytes = 16 << 20
	// gistOverhead is about what a gist takes beside its texts, in bytes.
	gistOverhead = 200
)

// gist is all that the index needs of a page's Markdown. It is a fraction of the source, which it does not keep.
type gist struct {
	title    string // that results show
	titles   string // and aliases, one a line
	headings string
	tags     []string
	packed   []byte // see packShown
}

// gistOf returns the gist of a page, and its plain text.
func gistOf(p *page.Page, outline *markdown.Outline) (g gist, text string) {
	titles := strings.Join(outline.Properties.Aliases, "\n")
	if !strings.EqualFold(outline.Title, p.Name.Title()) { // it would count twice
		titles += "\n" + outline.Title
	}
	var headings strings.Builder
	for _, h := range outline.Headings {
		if h.Text != outline.Title {
			headings.WriteString(h.Text + "\n")
		}
	}
	s := shown{titleOf(p.Name, outline), plainText(outline)}
	return gist{s.title, titles, headings.String(), tagsOf(outline), packShown(p.Text, s)}, s.text
}

// textIn returns the plain text again. It reports false if the gist is of another source.
func (g gist) textIn(source []byte) (text string, ok bool) {
	s, ok := unpackShown(source, g.packed)
	return s.text, ok && s.title == g.title
}

func (g gist) size() int {
	size := gistOverhead + len(g.title) + len(g.titles) + len(g.headings) + cap(g.packed)
	for _, tag := range g.tags {
		size += len(tag)
	}
	return size
}

// gists holds those of pages that are not indexed yet.
type gists struct {
	mu     sync.Mutex
	byName map[page.Name]gist
	size   int
}

func (all *gists) isFull() bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.size >= maxGistBytes
}

func (all *gists) put(name page.Name, g gist) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.byName == nil {
		all.byName = map[page.Name]gist{}
	}
	if old, found := all.byName[name]; found {
		all.size -= old.size()
	}
	all.byName[name] = g
	all.size += g.size()
}

func (all *gists) take(name page.Name) (g gist, found bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if g, found = all.byName[name]; found {
		delete(all.byName, name)
		all.size -= g.size()
	}
	return g, found
}

func (all *gists) drop() {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.byName, all.size = nil, 0
}

// Prepare spares the index the parsing of a page that [Index.Add] will get later. It never waits for the indexing.
func (x *Index) Prepare(p *page.Page, outline *markdown.Outline) {
	if !x.gists.isFull() {
		g, _ := gistOf(p, outline)
		x.gists.put(p.Name, g)
	}
}

// parse returns the gist of a page, and its plain text. It fails only when the index is closed.
func (x *Index) parse(p *page.Page) (g gist, text string, err error) {
	if g, found := x.gists.take(p.Name); found {
		if text, ok := g.textIn(p.Text); ok {
			return g, text, nil
		}
	}
	outline, err := x.markdown.Outline(x.running, p.Text)
	if err != nil {
		return gist{}, "", err
	}
	g, text = gistOf(p, outline)
	return g, text, nil
}
