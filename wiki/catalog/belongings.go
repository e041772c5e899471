package catalog

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/rename"
)

// Belongings returns what finds the files that the rules of their pages do not cover.
func (c *Catalog) Belongings() authz.Belongings { return c.belongingsFinder() }

func (c *Catalog) belongingsFinder() rename.BelongingsFinder {
	return rename.BelongingsFinder{Wiki: c.WithLinks(), NamesIn: c.namesIn, Spellings: c.spellings}
}

// namesIn returns the visible pages and files that have the name of a folder, or lie below it. The empty folder is the root.
func (c *Catalog) namesIn(folder string) (names []string) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	add := func(e *entry) bool {
		if e != nil && !c.hides(e) {
			names = append(names, e.name)
		}
		return true
	}
	add(c.byName[folder])
	add(c.byName[page.FilesFolder+folder])
	prefix := strings.TrimPrefix(folder+"/", "/")
	c.ascendVisible(prefix, add)
	first := page.FilesFolder + prefix
	c.files.AscendGreaterOrEqual(&entry{name: first}, func(e *entry) bool { return strings.HasPrefix(e.name, first) && add(e) })
	return names
}

// spellings returns the visible pages, files and folders whose names differ from one at most in capitals.
func (c *Catalog) spellings(name string) (names []string) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	pages, _ := c.named("", strings.ToLower(name))
	files, _ := c.named(page.FilesFolder, strings.ToLower(name))
	for _, e := range slices.Concat(pages, files) {
		if !c.hides(e) {
			names = append(names, bare(e.name))
		}
	}
	for _, folders := range []map[string]int{c.folders, c.fileFolders} {
		for folder := range folders {
			if strings.EqualFold(folder, name) && c.pagesBelow(folder)+c.filesBelow(folder) > 0 {
				names = append(names, folder)
			}
		}
	}
	return names
}
