package importer

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// place returns where a name of the source lies in the wiki. Below a prefix, a name may begin with "_".
func (f *sourceFolder) place(name string) string {
	if f.prefix != "" && strings.HasPrefix(name, page.ImportedFolder+"_") {
		name = strings.TrimPrefix(name, page.ImportedFolder)
	}
	return f.prefix + name
}

func (f *sourceFolder) noteTarget(name string) { f.targets[strings.ToLower(name)] = true }

// relocate prefixes the target of a link that names a page or file from the top of the source. It would
// otherwise lead out of the import's folder.
func (f *sourceFolder) relocate(r markdown.Reference, written string) string {
	target, rooted := strings.CutPrefix(r.Target, "/")
	page, _, _ := strings.Cut(target, "#")
	exists := func(name string) bool { return f.targets[strings.TrimSuffix(strings.ToLower(f.prefix+name), ".md")] }
	switch {
	case f.prefix == "", !exists(target) && !exists(page):
	case r.Wiki:
		return markdown.WikiTarget(f.prefix) + strings.TrimPrefix(written, "/")
	case rooted:
		return markdown.URL(strings.TrimSuffix(f.prefix, "/")) + written
	}
	return written
}

// rewriteLinks replaces the targets of links. A wikilink keeps the words that it showed.
func (f *sourceFolder) rewriteLinks(ctx context.Context, text string, replace func(r markdown.Reference, written string) string) (string, error) {
	outline, err := f.renderer.Outline(ctx, []byte(text))
	if err != nil {
		return "", err
	}
	slices.SortFunc(outline.Links, func(a, b markdown.Reference) int { return cmp.Compare(a.Start, b.Start) })
	var b strings.Builder
	at := 0
	for _, r := range outline.Links {
		if r.Start < at || r.End <= r.Start { // several links can share one definition
			continue
		}
		before, written := text[:r.Start], text[r.Start:r.End]
		target := replace(r, written)
		if target != written && r.Wiki && strings.HasPrefix(text[r.End:], "]]") && !strings.HasSuffix(before, "![[") {
			target += labelBar(text, r.Start) + written
		}
		b.WriteString(before[at:] + target)
		at = r.End
	}
	return b.String() + text[at:], nil
}

// labelBar returns the separator of a wikilink's label, which is escaped on what may be a table row.
func labelBar(text string, at int) string {
	line, _, _ := strings.Cut(text[strings.LastIndexByte(text[:at], '\n')+1:], "\n")
	if strings.HasPrefix(line, "|") || strings.Contains(line, " | ") {
		return `\|`
	}
	return "|"
}
