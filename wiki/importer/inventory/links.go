package inventory

import (
	"context"
	"path"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/wiki/importer/mdtext"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// Finder returns the file, in NFC, that a source has under another spelling of a path, or "".
type Finder func(path string) (file string)

// MapLinks makes the links of a Markdown page lead to the files that it includes, to those whose names are not their
// paths, and into the import's folder. Until the list of files is final, it also counts the pictures that the source
// lacks. find may be nil.
func (inv *Inventory) MapLinks(ctx context.Context, p Item, text string, find Finder) (string, error) {
	namesStay := len(inv.moved) == 0 && inv.Prefix == "" && !strings.Contains(text, "@site/")
	if !mdtext.HasLinks(text) || namesStay && (inv.optional.closed || !mayLinkToOptional.MatchString(text)) {
		return text, nil
	}
	missing := 0
	text, err := mdtext.RewriteLinks(ctx, inv.renderer, text, func(r markdown.Reference, written string) string {
		name, found := inv.follow(p, r, find)
		if !found && page.FileName(r.Target).IsImage() {
			missing++
		}
		switch {
		case name == "":
			return inv.relocate(r, written)
		case r.Wiki:
			return markdown.WikiTarget(name)
		}
		return mdtext.Address(name)
	})
	if missing > 0 && !inv.optional.closed {
		inv.Report.Missing[p.File] = missing
	}
	return text, err
}

// follow reports whether the source has the file that a link means. It returns its name if the wiki would
// not find it by that link.
func (inv *Inventory) follow(p Item, r markdown.Reference, find Finder) (name string, found bool) {
	file := ""
	for _, candidate := range mdtext.CandidatePaths(p.File, r.Target) {
		if file == "" && inv.byFile[candidate] != "" {
			file = candidate
		}
	}
	if file == "" && find != nil {
		file = find(mdtext.CandidatePaths(p.File, r.Target)[0])
	}
	if file == "" && inv.hasEnding(p, r.Target) {
		return "", true
	}
	if file == "" {
		file = norm.NFC.String(inv.Include(p.File, r.Target, r.Wiki))
	}
	if file == "" {
		return "", false
	}
	name = inv.byFile[file]
	if !inv.moved[file] && !inv.moved[norm.NFC.String(p.File)] && !strings.HasPrefix(r.Target, "@") {
		return "", true
	}
	asWritten := mdtext.CandidatePaths(p.Name, r.Target)[0]
	if asWritten == name || asWritten == name+".md" || r.Wiki && strings.HasSuffix("/"+name, "/"+r.Target) {
		return "", true
	}
	return name, true
}

// hasEnding reports whether the wiki finds a file of the source by the end of its name.
func (inv *Inventory) hasEnding(p Item, target string) bool {
	target = strings.TrimPrefix(target, "/"+page.FilesFolder)
	for _, candidate := range mdtext.CandidatePaths(p.Name, target) {
		withinWiki := strings.TrimPrefix(path.Clean("/"+candidate), "/")
		if inv.endings[strings.ToLower(withinWiki)] {
			return true
		}
	}
	return false
}

// relocate prefixes the target of a link that names a page or file from the top of the source. It would
// otherwise lead out of the import's folder.
func (inv *Inventory) relocate(r markdown.Reference, written string) string {
	target, rooted := strings.CutPrefix(r.Target, "/")
	page, _, _ := strings.Cut(target, "#")
	exists := func(name string) bool {
		return inv.targets[strings.TrimSuffix(strings.ToLower(inv.Prefix+name), ".md")]
	}
	switch {
	case inv.Prefix == "", !exists(target) && !exists(page):
	case r.Wiki:
		return markdown.WikiTarget(inv.Prefix) + strings.TrimPrefix(written, "/")
	case rooted:
		return markdown.URL(strings.TrimSuffix(inv.Prefix, "/")) + written
	}
	return written
}

// LinksIn returns the links of a Markdown text, in their order.
func (inv *Inventory) LinksIn(ctx context.Context, text string) ([]markdown.Reference, error) {
	outline, err := inv.renderer.Outline(ctx, []byte(text))
	if err != nil {
		return nil, err
	}
	return outline.Links, nil
}
