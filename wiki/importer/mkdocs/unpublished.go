package mkdocs

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/format/gitignore"
	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/inventory"
)

// maxInherited is how many files of settings may inherit from one another.
const maxInherited = 10

// mayHoldBack matches the settings that can keep a page unpublished.
var mayHoldBack = lazyregexp.New(`draft_docs|exclude_docs|blog|INHERIT`)

// Unpublished knows the files that "mkdocs build" leaves out.
type Unpublished struct {
	// HasBlog says that a site has the plugin which also leaves out pages with the property "draft: true".
	HasBlog bool
	// MetaFiles has, for each blog with the plugin meta, the file that gives properties to all its pages. One of the
	// same name may lie in each folder below.
	MetaFiles []inventory.Settings
	// Sites has the settings that were found.
	Sites []inventory.Settings

	lists []list
}

// list has the patterns of one setting. They match paths from the folder of the settings.
type list struct {
	site    inventory.Folder
	matcher gitignore.Matcher
}

// FindUnpublished reads the settings of all sites among files, and of those above the source. If it cannot tell which
// pages a site holds back, all of them count as unpublished, and it says so.
func FindUnpublished(inv *inventory.Inventory, files []string) *Unpublished {
	u := &Unpublished{}
	for _, name := range configNames {
		for _, site := range inv.FoldersWith(name, files) {
			if err := u.addSite(site, name, files); err != nil {
				inv.Report.Warn(fmt.Sprintf("all of a site is left out, since %s cannot be read: %v", site.Describe(name), err))
				u.lists = append(u.lists, list{site, newMatcher(".", "*")})
			}
		}
	}
	return u
}

// addSite adds the patterns in the file name of site, if there is one. files are those of the source.
func (u *Unpublished) addSite(site inventory.Folder, name string, files []string) error {
	text, found, err := site.FindSettings(name)
	if !found {
		return err
	}
	u.Sites = append(u.Sites, inventory.Settings{Folder: site, Name: name})
	c, err := parse(text)
	if err != nil && !mayHoldBack.MatchString(text) {
		return nil
	}
	if err == nil {
		err = c.inherit(site, name)
	}
	if err != nil {
		return err
	}
	inSite := map[string]bool{}
	for _, file := range files {
		if below, isBelow := site.PathOf(file); isBelow {
			inSite[below] = true
		}
	}
	dir := path.Clean(docsDir(c, func(file string) bool { return inSite[file] }))
	if strings.HasPrefix(dir, "..") { // the pages lie beside the folder of the settings
		site, dir = site.Up(dir)
	}
	u.HasBlog = u.HasBlog || slices.Contains(c.plugins, "blog")
	if slices.Contains(c.plugins, "blog") && slices.Contains(c.plugins, "meta") {
		metaFile := path.Base(cmp.Or(c.metaFile, ".meta.yml")) // early releases have "**/" before it
		u.MetaFiles = append(u.MetaFiles, inventory.Settings{Folder: site, Name: path.Join(dir, metaFile)})
	}
	// The lists are separate, so that "!" in one takes nothing back from the other.
	u.lists = append(u.lists, list{site, newMatcher(dir, c.drafts)}, list{site, newMatcher(dir, "/templates/\n"+c.excluded)})
	return nil
}

// inherit adds to c, the settings in the file name of site, what INHERIT says about unpublished files.
func (c *config) inherit(site inventory.Folder, name string) error {
	for parent, depth := c.parent, 0; parent != ""; depth++ {
		if depth == maxInherited {
			return errors.New("INHERIT leads through too many files")
		}
		name = path.Join(path.Dir(name), parent)
		text, found, err := site.FindSettings(name)
		if !found {
			return errors.Join(fmt.Errorf("it inherits from %s, which the import does not find", site.Describe(name)), err)
		}
		inherited, err := parse(text)
		if err != nil {
			return fmt.Errorf("it inherits from %s: %w", site.Describe(name), err)
		}
		c.drafts, c.excluded = cmp.Or(c.drafts, inherited.drafts), cmp.Or(c.excluded, inherited.excluded)
		if !c.namesDocsDir {
			c.docsDir, c.namesDocsDir = inherited.docsDir, inherited.namesDocsDir
		}
		c.plugins = append(c.plugins, inherited.plugins...)
		c.metaFile = cmp.Or(c.metaFile, inherited.metaFile)
		parent = inherited.parent
	}
	return nil
}

// newMatcher reads lines, which are patterns as in a .gitignore in the folder dir. A comment may also follow a pattern,
// as it does in the examples of MkDocs.
func newMatcher(dir, lines string) gitignore.Matcher {
	var domain []string
	if dir != "." {
		domain = segmentsOf(dir)
	}
	var patterns []gitignore.Pattern
	for line := range strings.Lines(norm.NFC.String(lines)) {
		line, _, _ = strings.Cut(" "+line, " #")
		line = strings.ReplaceAll(line, "[!", "[^") // the matcher knows only Go's spelling
		if line = strings.TrimSpace(line); line != "" {
			patterns = append(patterns, gitignore.ParsePattern(line, domain))
		}
	}
	return gitignore.NewMatcher(patterns)
}

func segmentsOf(file string) []string { return strings.Split(norm.NFC.String(file), "/") }

// Has reports whether a site leaves out file, a path from the top of the source.
func (u *Unpublished) Has(file string) bool {
	return slices.ContainsFunc(u.lists, func(l list) bool {
		below, isBelow := l.site.PathOf(file)
		return isBelow && l.matcher.Match(segmentsOf(below), false)
	})
}
