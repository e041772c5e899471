package catalog

import (
	"cmp"
	"path"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/wiki/catalog/stamp"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/property"
	"github.com/erwik/erwik/wiki/rename"
)

// This file finds the folders that links and tables name.

// Folder implements markdown.Links. The index of links does not ask it.
func (l *links) Folder(target string, wiki bool) string {
	for _, name := range l.readings(target, wiki) {
		if name != "" && (l.hasPages(name) || l.isShown() && l.leadsOn(page.Name(name))) {
			return name
		}
	}
	return ""
}

func (l *links) hasPages(folder string) bool {
	l.trace.Targets.Add(stamp.Names, lastPart(strings.ToLower(folder)))
	l.catalog.mu.RLock()
	defer l.catalog.mu.RUnlock()
	if l.catalog.reads != nil && l.catalog.folders[folder] > 0 { // any page may be the first or last that the reader sees
		l.trace.Targets.Add(stamp.Names, topKey(folder+"/"))
	}
	return l.catalog.pagesBelow(folder) > 0
}

// leadsOn reports whether the address of a folder without pages redirects.
func (l *links) leadsOn(folder page.Name) bool {
	pages := l.catalog.pages
	if !pages.HoldsBelow(folder) {
		return false
	}
	to, err := pages.FolderMovedTo(folder)
	if err != nil || to == "" || pages.Holds(folder) {
		return false
	}
	l.trace.Targets.AddAny() // it leads wherever its pages go
	return true
}

// TableFolder returns the folder that the value of "in:" means. holder is the page that has the block, or "".
//
// A name that no page or folder has is looked for where a rename has taken it, below and beside the holder, as the
// target of a link, and in other capitals. If all that fails, it is a folder without pages yet.
func (c *Catalog) TableFolder(in string, holder page.Name) (t rename.TableFolder, err error) {
	in = norm.NFC.String(strings.TrimSpace(in))
	if strings.HasPrefix(in, "[[") {
		in = property.Plain(in)
	}
	if t.OnlyChildren = in == "*" || strings.HasSuffix(in, "/*"); t.OnlyChildren {
		in = strings.TrimSuffix(in, "*")
	}
	t.Place, t.Typed = c.StandsFor(holder), in
	t.IsRelative = in == "" || in == "." || in == ".." || strings.HasPrefix(in, "./") || strings.HasPrefix(in, "../")
	if t.IsRelative {
		in = path.Join("/", t.Place, in)
	}
	if t.Name = strings.Trim(in, "/"); t.Name == "" {
		return t, nil
	}
	name, err := page.ParseName(t.Name)
	if err != nil || t.IsRelative || c.Count(t.Name) > 0 || c.pages.IsLive(name) {
		return t, err
	}
	moved, err := c.pages.FolderMovedTo(name)
	if err != nil {
		return t, err
	}
	candidates := []string{string(cmp.Or(moved, c.pages.RenamedTo(name)))}
	if holder != "" && in == t.Name {
		linked, _ := c.LinksOf(holder).Resolve(in, true) // empty if it can be no page
		candidates = append(candidates, path.Join(t.Place, in), path.Join(page.Name(t.Place).Folder(), in), c.StandsFor(page.Name(linked)))
	}
	for _, candidate := range candidates {
		if candidate != "" && c.Count(candidate) > 0 {
			t.Name = candidate
			return t, nil
		}
	}
	t.Name = cmp.Or(c.folderInOtherCapitals(t.Name), t.Name)
	return t, nil
}

// folderInOtherCapitals returns the first folder with visible pages whose name differs from one only in capitals, or "".
func (c *Catalog) folderInOtherCapitals(name string) (found string) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	for folder := range c.folders {
		if strings.EqualFold(folder, name) && (found == "" || folder < found) && c.pagesBelow(folder) > 0 {
			found = folder
		}
	}
	return found
}

func (p preview) TableFolder(in string, holder page.Name) (rename.TableFolder, error) {
	return p.before.TableFolder(in, holder)
}

func (p preview) Tables() map[page.Name][]string {
	c := p.before.Catalog
	c.mu.RLock()
	defer c.mu.RUnlock()
	tables := map[page.Name][]string{}
	c.ordered.Ascend(func(e *entry) bool {
		if len(e.tables) > 0 && !c.hides(e) {
			tables[page.Name(e.name)] = e.tables
		}
		return true
	})
	return tables
}
