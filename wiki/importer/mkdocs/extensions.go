package mkdocs

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/mdtext"
)

// needNoWarning are the extensions and plugins whose markup the wiki reads, or which add nothing to the words of a page.
var needNoWarning = strings.Fields(`admonition attr_list codehilite def_list fenced_code footnotes md_in_html meta sane_lists
	smarty tables toc pymdownx.arithmatex pymdownx.betterem pymdownx.details pymdownx.emoji pymdownx.highlight pymdownx.mark
	pymdownx.superfences pymdownx.tabbed pymdownx.tasklist glightbox minify offline optimize privacy search social`)

var (
	snippetLine = lazyregexp.New(`(?m)^[ \t>]*-+8<-+(\s|$)`)
	blockStart  = lazyregexp.New(`(?m)^[ \t>]*/{3,} *[\w-]+ *(\||\r?$)`)
)

// warnOfExtensions names the extensions and plugins in the settings at file whose effects the wiki lacks.
func (s Site) warnOfExtensions(file string) {
	unknown := slices.DeleteFunc(slices.Concat(s.config.extensions, s.config.plugins), func(name string) bool {
		return slices.Contains(needNoWarning, name)
	})
	if len(unknown) > 0 {
		s.inv.Report.Warn("the import does not run these extensions and plugins of " + file + ", so their markup may stay as text, " +
			"and what they add is missing: " + strings.Join(unknown, ", "))
	}
}

// countMarkup reports the snippets and blocks in text, the page of file. MkDocs also includes snippets within code.
func (s Site) countMarkup(file, text string) {
	blocks := 0
	mdtext.MapPassages(text, func(prose string) string {
		blocks += len(blockStart.FindAllString(prose, -1))
		return ""
	})
	s.count(lostBlocks, file, blocks)
	s.count(lostSnippets, file, len(snippetLine.FindAllString(text, -1)))
}

func (s Site) count(reason, file string, n int) {
	if n > 0 {
		s.inv.Report.Drop(reason, file, n)
	}
}
