package mkdocs

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing/format/gitignore"
	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/wiki/importer/inventory"
)

// Unpublished knows the files that "mkdocs build" leaves out.
type Unpublished struct {
	// HasBlog says that a site has the plugin which also leaves out pages with the property "draft: true".
	HasBlog bool

	matchers []gitignore.Matcher
}

// FindUnpublished reads the settings of all sites among files, and those beside the source. It warns of settings that
// it cannot read, since their drafts will be imported.
func FindUnpublished(inv *inventory.Inventory, files []string) *Unpublished {
	u := &Unpublished{}
	add := func(file string, c *config, err error) {
		const risk = "the import may take drafts and excluded files, since "
		if err != nil {
			inv.Report.Warn(fmt.Sprintf(risk+"it cannot read %s: %v", file, err))
		}
		if c == nil {
			return
		}
		if c.inherits {
			inv.Report.Warn(risk + "it does not follow INHERIT; copy draft_docs and exclude_docs into " + file)
		}
		u.addSite(c, files)
	}
	add(findBeside(inv))
	for _, file := range files {
		if slices.Contains(configNames, path.Base(file)) {
			c, err := readConfig(inv, file)
			add(file, c, err)
		}
	}
	return u
}

// addSite adds the patterns of the site with the settings c. files are those of the source.
func (u *Unpublished) addSite(c *config, files []string) {
	dir := docsDir(c, func(file string) bool { return slices.Contains(files, file) })
	u.HasBlog = u.HasBlog || slices.Contains(c.plugins, "blog")
	// The lists are separate, so that "!" in one takes nothing back from the other.
	u.matchers = append(u.matchers, newMatcher(dir, c.drafts), newMatcher(dir, "/templates/\n"+c.excluded))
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
	return slices.ContainsFunc(u.matchers, func(m gitignore.Matcher) bool { return m.Match(segmentsOf(file), false) })
}
