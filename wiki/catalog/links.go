package catalog

import (
	"cmp"
	"context"
	"path"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/catalog/stamp"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// finder knows which pages and files there are.
type finder interface {
	exists(name string) bool
	// find returns what a target means if nothing has exactly this name.
	find(q lookup) (name string, ok bool)
}

// shown finds pages and files for a text that is shown, and notes on which names the answers depend.
type shown struct {
	*Catalog
	targets *stamp.Inputs
}

// exists implements finder. It asks the store, because the catalog may be behind.
func (s shown) exists(name string) bool {
	s.targets.Add(stamp.Names, lastPart(strings.ToLower(name)))
	exists := s.pages.Exists(name)
	if !exists { // the catalog does not notice a page that is back before it has seen it go
		s.targets.Add(stamp.Heads, name)
	}
	return exists
}

// find implements finder.
func (s shown) find(q lookup) (name string, ok bool) {
	s.targets.Add(stamp.Names, lastPart(strings.ToLower(q.target)))
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.index.find(q)
}

// LinksOf returns what resolves the links of a page.
func (c *Catalog) LinksOf(from page.Name) markdown.Links { return c.TracedLinksOf(from, stamp.Trace{}) }

// TracedLinksOf is LinksOf for one goroutine. It adds the inputs of all answers to a trace.
func (c *Catalog) TracedLinksOf(from page.Name, trace stamp.Trace) markdown.Links {
	return c.tracedLinksOf(from, trace)
}

func (c *Catalog) tracedLinksOf(from page.Name, trace stamp.Trace) *links {
	return &links{finder: shown{c, trace.Targets}, catalog: c, from: from, trace: trace, writers: c.followRules()}
}

type links struct {
	finder
	catalog *Catalog
	from    page.Name
	trace   stamp.Trace
	writers authz.Writers // nil without access rules
	// onContest, if not nil, is called for each embed that other rules could lead elsewhere.
	onContest func()
	// redirects has the old names of a planned move, if they count as leading on.
	redirects map[string]*entry
}

func (l *links) lookup(target string, file bool) lookup {
	return lookup{target: target, file: file, folder: l.from.Folder(), within: l.catalog.reads}
}

// isShown is false for the index of links, and for the plan of a move.
func (l *links) isShown() bool {
	_, is := l.finder.(shown)
	return is
}

// Resolve implements markdown.Links.
func (l *links) Resolve(target string, wiki bool) (string, bool) {
	names := l.readings(target, wiki)
	for _, name := range names {
		if name, err := page.ParseName(name); err == nil && l.exists(string(name)) {
			return string(name), true
		}
	}
	if !wiki { // a path names its folder exactly, which counts before similar names elsewhere
		folder, _ := l.absolute(target)
		if name := indexOf(l, norm.NFC.String(folder)); name != "" && target != "/" {
			return name, true
		}
	}
	for _, name := range names {
		if name, ok := l.find(l.lookup(name, false)); ok {
			return name, true
		}
	}
	for _, name := range names {
		folder := strings.ToLower(name) // once, instead of in each lookup
		if x, isIndex := l.finder.(index); isIndex && x.indexPages[lastPart(folder)] == 0 {
			continue // as for nearly all links to missing pages, which each start looks up
		}
		for _, index := range foldedIndexNames {
			if name, ok := l.find(l.lookup(folder+"/"+index, false)); ok {
				return name, true
			}
		}
	}
	if len(names) == 0 {
		return "", false
	}
	name, err := page.ParseName(markdown.TrimMDSuffix(names[0]))
	// The index of links keeps a missing page under the name that was written.
	if err == nil && l.isShown() && wiki && !strings.ContainsAny(target[:1], "/.") {
		name = l.catalog.placeOf(l.from, name, l.trace.Targets)
	}
	return string(name), err == nil
}

// readings returns the names that a target can mean, the likeliest first. A link of
// Markdown begins in the folder of its page, but many notebooks write it from the root.
func (l *links) readings(target string, wiki bool) (names []string) {
	add := func(name string) {
		if names = append(names, name); markdown.HasMDSuffix(name) {
			names = append(names, markdown.TrimMDSuffix(name))
		}
	}
	if wiki {
		name, ok := strings.Trim(target, "/"), true
		if strings.HasPrefix(target, "./") || strings.HasPrefix(target, "../") { // Obsidian can write links like this
			name, ok = l.absolute(target)
		}
		if name = norm.NFC.String(name); ok {
			add(name)
		}
		if strings.Contains(name, " ") { // GitHub's wikis have files like Page-name.md
			add(withHyphens(name))
		}
		if strings.Contains(name, "/") {
			add(asNamespace(name))
		}
		return names
	}
	if name, ok := l.absolute(target); ok {
		add(norm.NFC.String(name))
	}
	if target != "" && target[0] != '/' && target[0] != '.' && l.from.Folder() != "" {
		add(norm.NFC.String(path.Clean(target)))
	}
	return names
}

// Rival implements markdown.Links.
func (l *links) Rival(target string) string {
	target = norm.NFC.String(markdown.TrimMDSuffix(target))
	l.trace.Targets.Add(stamp.Names, lastPart(strings.ToLower(target)))
	l.catalog.mu.RLock()
	rival := l.catalog.index.rival(l.lookup(target, false))
	l.catalog.mu.RUnlock()
	if rival == "" {
		return l.rivalByTitle(target)
	}
	return rival
}

// indexNames are the pages that stand for their folder, the preferred one first.
var indexNames = []string{"index", "_index", "README"}

// foldedIndexNames are indexNames in lower case.
var foldedIndexNames = []string{"index", "_index", "readme"}

// IndexOf returns the page that stands for a folder, or "".
func (c *Catalog) IndexOf(folder string) page.Name {
	return page.Name(indexOf(shown{Catalog: c}, folder))
}

func indexOf(f finder, folder string) string {
	for _, index := range indexNames {
		if name := path.Join(folder, index); f.exists(name) {
			return name
		}
	}
	return ""
}

// asNamespace returns the name of the file in which Logseq keeps a page such as Boats/Gull.
func asNamespace(name string) string { return strings.ReplaceAll(name, "/", "___") }

func withHyphens(name string) string { return strings.ReplaceAll(name, " ", "-") }

// Exists implements markdown.Links.
func (l *links) Exists(name string) bool {
	if !l.isShown() {
		return l.exists(name) || l.redirects[name] != nil
	}
	pages := l.catalog.pages
	l.trace.Pages.Add(stamp.Heads, name)
	if l.exists(name) {
		return true
	}
	if !pages.Holds(page.Name(name)) {
		return false
	}
	l.trace.Pages.AddAny() // an old name leads wherever its page has gone
	return pages.Leads(name)
}

// Page implements markdown.Links.
func (l *links) Page() string { return string(l.from) }

// Read implements markdown.Links. It follows a rename, as the address of the name does.
func (l *links) Read(ctx context.Context, name string) (markdown.Source, error) {
	found := cmp.Or(l.catalog.pages.RenamedTo(page.Name(name)), page.Name(name))
	l.trace.Pages.Add(stamp.Heads, string(found))
	version := l.catalog.pages.Version(found) // an edit after this line makes it outdated
	p, err := l.catalog.pages.Page(ctx, found)
	if err != nil {
		return markdown.Source{}, err
	}
	return markdown.Source{
		Text: p.Text, Version: version, Links: l.catalog.tracedLinksOf(found, l.trace),
		IsUnresolved: p.Conflict || len(p.Warnings) > 0,
	}, nil
}

// File implements markdown.Links.
func (l *links) File(target string, wiki bool) (name string, image, ok bool) {
	if address, ok := strings.CutPrefix(target, "/"+page.FilesFolder); ok {
		file, err := page.ParseFileName(address)
		return file.Shown(), file.IsImage(), err == nil
	}
	names := l.readings(target, wiki)
	for _, name := range names {
		if file, err := page.ParseFileName(name); err == nil && l.exists(file.Shown()) {
			return file.Shown(), file.IsImage(), true
		}
	}
	for _, name := range names {
		if name, ok := l.find(l.lookup(name, true)); ok {
			return name, page.FileName(name).IsImage(), true
		}
	}
	if len(names) == 0 {
		return "", false, false
	}
	file, err := page.ParseFileName(names[0])
	if err == nil && l.isShown() && l.HasRules() && !l.Exists(file.Shown()) { // an old name leads on
		file = l.placeOfFile(target, file)
	}
	return file.Shown(), file.IsImage(), err == nil
}

// absolute turns a path relative to the page's folder into one from the root. It returns
// false for a path that leaves the wiki or names the root.
func (l *links) absolute(target string) (string, bool) {
	if !strings.HasPrefix(target, "/") {
		target = "/" + l.from.Folder() + "/" + target
	}
	clean := strings.TrimPrefix(path.Clean(target), "/")
	return clean, clean != "" && clean != "."
}
