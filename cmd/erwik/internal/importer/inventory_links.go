package importer

import (
	"context"
	"path"
	"regexp"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// sizedPicture matches how Azure DevOps gives a picture a size: ![words](/.attachments/a.png =500x).
var sizedPicture = regexp.MustCompile(`(!\[[^\[\]\n]*)(\]\(\S*\.attachments/\S+) =(\d{1,4})x\d{0,4}\)`)

// mapLinks makes the links of a Markdown page lead to the files that it borrows, to those whose names are not their
// paths, and into the import's folder. Until the list of files is final, it also counts the pictures that the source
// lacks.
func (f *sourceFolder) mapLinks(ctx context.Context, p source, text string) (string, error) {
	if strings.Contains(text, ".attachments/") {
		text = mapProse(text, func(line string) string { return sizedPicture.ReplaceAllString(line, "$1|$3$2)") })
	}
	namesStay := len(f.moved) == 0 && f.prefix == ""
	if !hasLinks(text) || namesStay && (f.reserve.closed || !borrowable.MatchString(text)) {
		return text, nil
	}
	missing := 0
	text, err := f.rewriteLinks(ctx, text, func(r markdown.Reference, written string) string {
		name, found := f.follow(p, r)
		if !found && page.FileName(r.Target).IsImage() {
			missing++
		}
		switch {
		case name == "":
			return f.relocate(r, written)
		case r.Wiki:
			return markdown.WikiTarget(name)
		}
		return addressOf(name)
	})
	if missing > 0 && !f.reserve.closed {
		f.missing[p.file] = missing
	}
	return text, err
}

// follow reports whether the source has the file that a link means. It returns its name if the wiki would
// not find it by that link.
func (f *sourceFolder) follow(p source, r markdown.Reference) (name string, found bool) {
	file := ""
	for _, reading := range readings(p.file, r.Target) {
		if file == "" && f.byFile[reading] != "" {
			file = reading
		}
	}
	if file == "" && f.notion.byFile[p.file] != nil {
		file = f.notion.files[decodeName(readings(p.file, r.Target)[0])]
	}
	if file == "" && f.hasEnding(p, r.Target) {
		return "", true
	}
	if file == "" {
		file = norm.NFC.String(f.borrow(p.file, r.Target, r.Wiki))
	}
	if file == "" {
		return "", false
	}
	name = f.byFile[file]
	if !f.moved[file] && !f.moved[norm.NFC.String(p.file)] && !strings.HasPrefix(r.Target, "@") {
		return "", true
	}
	asWritten := readings(p.name, r.Target)[0]
	if asWritten == name || asWritten == name+".md" || r.Wiki && strings.HasSuffix("/"+name, "/"+r.Target) {
		return "", true
	}
	return name, true
}

// hasEnding reports whether the wiki finds a file of the source by the end of its name.
func (f *sourceFolder) hasEnding(p source, target string) bool {
	target = strings.TrimPrefix(target, "/"+page.FilesFolder)
	for _, reading := range readings(p.name, target) {
		withinWiki := strings.TrimPrefix(path.Clean("/"+reading), "/")
		if f.endings[strings.ToLower(withinWiki)] {
			return true
		}
	}
	return false
}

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
