// Package mkdocs takes the order, the labels, the start page and the unpublished files of a site from its mkdocs.yml.
//
// Pages keep the names of their files, so the wiki's menu has the site's folders, not its sections.
package mkdocs

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/importer/inventory"
)

// What the report counts.
const (
	lostEntries  = "sections and links in the menu of MkDocs"
	lostLabels   = "labels in the menu of MkDocs, where the wiki shows the page's own title"
	lostSnippets = "passages that MkDocs includes with --8<--"
	lostBlocks   = "forms of blocks such as /// note, which stay text"
	lostAnchors  = "anchors of MkDocs that links use; --no-history keeps them"
)

var configNames = []string{"mkdocs.yml", "mkdocs.yaml"}

// Site is a site of MkDocs. The zero value stands for any other source, and changes nothing.
type Site struct {
	inv      *inventory.Inventory
	config   *config
	sequence []string          // names in the wiki, in the order of the menu
	labels   map[string]string // by those names
	linked   map[string]bool   // the anchors to which any page links
	// StartPage is the name in the wiki of the site's first page, or "".
	StartPage string
}

// Read looks for the settings among files, and beside the source. nameOf returns the page of a file, or "".
// Settings that cannot be read give a warning.
func Read(inv *inventory.Inventory, files []string, nameOf func(file string) string) Site {
	file, c, err := find(inv, files)
	if err != nil {
		inv.Report.Warn(fmt.Sprintf("the menu in %s is ignored: %v", file, err))
	}
	if err != nil || c == nil {
		return Site{}
	}
	if c.inheritsNav {
		inv.Report.Warn(file + " has no nav, and the import does not follow INHERIT; to keep the order of the menu, copy nav into that file")
	}
	inv.IsSite = true
	s := Site{inv: inv, config: c, labels: map[string]string{}, linked: map[string]bool{}}
	s.warnOfExtensions(file)
	dir := docsDir(c, func(file string) bool { return nameOf(file) != "" })
	s.StartPage = cmp.Or(nameOf(path.Join(dir, "index.md")), nameOf(path.Join(dir, "README.md")))
	for _, e := range c.nav {
		if name := nameOf(path.Join(dir, e.target)); name != "" {
			s.sequence = append(s.sequence, name)
			s.labels[name] = cmp.Or(s.labels[name], e.label)
		}
	}
	if lost := len(c.nav) - len(s.sequence); lost > 0 {
		inv.Report.Drop(lostEntries, file, lost)
	}
	return s
}

// find returns the settings at the top of the source or one folder below, or else those beside it. Their docsDir
// begins at the top of the source. They are nil if there are none.
func find(inv *inventory.Inventory, files []string) (file string, c *config, err error) {
	depth := func(file string) int { return strings.Count(file, "/") }
	files = slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		return depth(file) > 1 || !slices.Contains(configNames, path.Base(file))
	})
	if len(files) == 0 {
		return findBeside(inv)
	}
	file = slices.MinFunc(files, func(a, b string) int { return cmp.Or(depth(a)-depth(b), strings.Compare(a, b)) })
	c, err = readConfig(inv, file)
	return file, c, err
}

// readConfig returns the settings in file. Their docsDir begins at the top of the source.
func readConfig(inv *inventory.Inventory, file string) (*config, error) {
	source, err := inv.ReadText(file)
	if err != nil {
		return nil, err
	}
	c, err := parse(source)
	if err != nil {
		return nil, err
	}
	c.docsDir = path.Join(path.Dir(file), c.docsDir)
	return c, nil
}

// findBeside is find for a source that is only the folder with the pages.
func findBeside(inv *inventory.Inventory) (file string, c *config, err error) {
	for _, name := range configNames {
		source, folder, err := inv.ReadBeside(name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil {
			c, err = parse(source)
		}
		if err != nil || path.Clean(c.docsDir) != folder {
			return "../" + name, nil, err
		}
		c.docsDir = "."
		return "../" + name, c, nil
	}
	return "", nil, nil
}

// docsDir returns the folder with the pages. Some sites copy them from the top into docs_dir only for a build.
func docsDir(c *config, exists func(file string) bool) string {
	for _, dir := range []string{c.docsDir, "."} {
		if slices.ContainsFunc(c.nav, func(e entry) bool { return exists(path.Join(dir, e.target)) }) {
			return dir
		}
	}
	return c.docsDir
}

// Order returns the order of pages and folders. A folder stands where the menu first names a page in it.
func (s Site) Order() []api.FolderOrder {
	var names []string
	for _, name := range s.sequence {
		for ; name != "." && name+"/" != s.inv.Prefix; name = path.Dir(name) {
			names = append(names, name)
		}
	}
	return inventory.OrderOfNames(names)
}
