package catalog

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// moving is the catalog as it is before a move, or will be after it. It stays the same while
// the move is saved.
type moving struct {
	*Catalog
	moved  index           // what moves, under its old or its new names
	hidden map[string]bool // all old and new names
}

// beforeAndAfter returns the catalog before and after a move from old names to new ones.
func (c *Catalog) beforeAndAfter(names map[string]string) (before, after *moving) {
	hidden := make(map[string]bool)
	before, after = &moving{c, newIndex(), hidden}, &moving{c, newIndex(), hidden}
	c.mu.RLock()
	defer c.mu.RUnlock()
	for old, renamed := range names {
		hidden[old], hidden[renamed] = true, true
		e := entry{name: old}
		if known := c.byName[old]; known != nil {
			e.aliases = known.aliases
		}
		before.moved.add(new(e))
		e.name = renamed
		after.moved.add(new(e))
	}
	return before, after
}

// exists implements finder.
func (m *moving) exists(name string) bool {
	if m.hidden[name] {
		return m.moved.exists(name)
	}
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.index.exists(name) && m.reads.Has(name)
}

// find implements finder.
func (m *moving) find(q lookup) (name string, ok bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	found, moved := m.index.best(q, m.hidden), m.moved.best(q, nil)
	if found.entry == nil || moved.entry != nil && moved.before(found) {
		found = moved
	}
	if found.entry == nil {
		return "", false
	}
	return found.name, true
}

// leads returns the page or file to which a link leads before the move, and where it must
// lead afterwards. It reports whether the link does so without a change. The names are empty
// for a link to a missing page.
func (p *movePlan) leads(l markdown.Reference, from, renamed page.Name) (was, want string, still bool) {
	was, exists := l.Find(p.before.linksOf(from))
	if !exists {
		return "", "", true
	}
	want = cmp.Or(p.names[was], was)
	name, _ := l.Find(p.after.linksOf(renamed))
	return was, want, name == want
}

func (m *moving) linksOf(from page.Name) markdown.Links {
	return &links{finder: m, catalog: m.Catalog, from: from}
}

// linkingPages returns the pages that do not move, and have links that a move concerns: to
// moved pages, or to pages whose short names moved ones take over.
func (c *Catalog) linkingPages(p *movePlan) []string {
	moved := slices.AppendSeq(slices.Collect(maps.Values(p.before.moved.byName)), maps.Values(p.after.moved.byName))
	linking := make(map[string]bool)
	for _, e := range c.candidates(moved...) {
		from := page.Name(e.name)
		if p.names[e.name] != "" || linking[e.name] {
			continue
		}
		linking[e.name] = slices.ContainsFunc(e.links, func(l link) bool {
			was, want, still := p.leads(l.reference(), from, from)
			return was != want || !still
		})
	}
	maps.DeleteFunc(linking, func(_ string, concerned bool) bool { return !concerned })
	return slices.Sorted(maps.Keys(linking))
}

// rewrite returns the text of a page with links that lead to the same pages after a move. The
// page itself gets the name renamed.
func (c *Catalog) rewrite(ctx context.Context, p *movePlan, from *page.Page, renamed page.Name) (text []byte, err error) {
	delete(p.updated, renamed)
	outline, err := c.markdown.Outline(ctx, from.Text)
	if err != nil {
		return nil, err
	}
	last := 0
	for _, l := range outline.Links {
		l = l.Meant(p.before.linksOf(from.Name))
		was, want, still := p.leads(l, from.Name, renamed)
		sameBase := l.Wiki || from.Name.Folder() == renamed.Folder()
		if was == "" || was == want && still && sameBase || l.Start < last { // several links can use one definition
			continue
		}
		if p.only != nil && !p.only(l) {
			continue
		}
		if p.only == nil && p.readers.Widens(want, string(renamed)) {
			continue // some readers of the page may not know the name; the old address leads on
		}
		var written string
		if l.Wiki {
			written = p.wikiTarget(l, renamed, was, want)
		} else {
			written = p.markdownTarget(l, from.Name, renamed, was, want, still, l.Start > 0 && from.Text[l.Start-1] == '<')
		}
		inProperties := l.Start < len(from.Text)-len(markdown.WithoutProperties(from.Text))
		if written == "" || written == strings.TrimSpace(string(from.Text[l.Start:l.End])) || inProperties && strings.ContainsAny(written, `'"\`) {
			continue // the old address leads on
		}
		text = append(append(text, from.Text[last:l.Start]...), written...)
		last = l.End
	}
	if text = append(text, from.Text[last:]...); last == 0 || len(text) > page.MaxText {
		return from.Text, nil
	}
	p.updated[renamed] = true
	return text, nil
}

// wikiTarget returns how a wikilink is written after a move, if it led to the page was and
// must lead to want. A short link or an alias stays short if it then leads there.
func (p *movePlan) wikiTarget(l markdown.Reference, from page.Name, was, want string) string {
	old, renamed := strings.TrimPrefix(was, page.FilesFolder), strings.TrimPrefix(want, page.FilesFolder)
	heading := l.Heading(p.before.linksOf(from))
	written := withoutSuffix(strings.TrimSpace(strings.TrimSuffix(l.Target, heading)))
	if strings.Contains(written, "/") || strings.EqualFold(written, old) {
		return markdown.WikiTarget(renamed + heading)
	}
	short := lastPart(renamed)
	if strings.EqualFold(short, written) || !strings.EqualFold(written, lastPart(old)) { // other capitals, or an alias
		short = written
	}
	l.Target = short + heading
	if name, _ := l.Find(p.after.linksOf(from)); name != want {
		l.Target = renamed + heading
	}
	return markdown.WikiTarget(l.Target)
}

// markdownTarget is wikiTarget for a link of Markdown, which depends on the folder of its
// page. That page has the name from before the move, and renamed after it.
func (p *movePlan) markdownTarget(l markdown.Reference, from, renamed page.Name, was, want string, still, brackets bool) string {
	file := strings.HasPrefix(want, page.FilesFolder)
	old, target := strings.TrimPrefix(was, page.FilesFolder), strings.TrimPrefix(want, page.FilesFolder)
	written := withoutSuffix(path.Clean(l.Target))
	prefix := ""
	switch {
	case strings.HasPrefix(l.Target, "/"+page.FilesFolder):
		prefix = "/" + page.FilesFolder
	case l.Target[0] == '/':
		prefix = "/"
	default:
		inFolder := strings.TrimPrefix(path.Clean("/"+from.Folder()+"/"+written), "/") == old
		name, _ := markdown.Reference{Target: target}.Find(p.after.linksOf(renamed))
		switch {
		case !inFolder && written == old && name == want: // it began at the root
		case !inFolder && still: // it was found by the end of its name
			return ""
		default:
			target = relative(renamed.Folder(), target)
		}
	}
	if isPageFile(l.Target) && !file {
		target += storage.PageSuffix
	}
	if first, _, _ := strings.Cut(target, "/"); prefix == "" && strings.Contains(first, ":") {
		prefix = "./" // otherwise it would be the scheme of an address
	}
	if l.HTML {
		return prefix + strings.NewReplacer("'", "%27", "&", "%26", "=", "%3D").Replace(markdown.URL(target)[1:])
	}
	if brackets {
		return prefix + strings.NewReplacer("<", "%3C", ">", "%3E", "%", "%25", "#", "%23", "?", "%3F", `\`, "%5C").Replace(target)
	}
	return prefix + strings.NewReplacer("(", "%28", ")", "%29").Replace(markdown.URL(target)[1:])
}

// relative returns the path from a folder to a name.
func relative(folder, name string) string {
	up := ""
	for folder != "" && !strings.HasPrefix(name, folder+"/") {
		up, folder = up+"../", page.Name(folder).Folder()
	}
	if folder != "" {
		name = name[len(folder)+1:]
	}
	return up + name
}
