package importer

import (
	"context"
	"path"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// note records the name that a page or file has in the wiki, for links.
func (f *sourceFolder) note(s source, isFile bool) {
	f.noteTarget(s.name)
	f.byFile[norm.NFC.String(s.file)] = s.name
	if !isFile {
		f.web.setName(s.file, s.name)
		return
	}
	f.web.setName(s.file, page.FilesFolder+s.name)
	for end, more := strings.ToLower(s.name), true; more; _, end, more = strings.Cut(end, "/") {
		f.endings[end] = true
	}
}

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

// hasLinks reports whether a text may have links. That is much cheaper than to find them.
func hasLinks(text string) bool {
	return slices.ContainsFunc([]string{"](", "]:", "[[", "<a", "<A", "<i", "<I"}, func(sign string) bool {
		return strings.Contains(text, sign)
	})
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

// plainAddress escapes what would end an address in Markdown or in HTML.
var plainAddress = strings.NewReplacer("(", "%28", ")", "%29", "'", "%27", "&", "%26")

// addressOf returns the address of a page or file, as any link can hold it.
func addressOf(name string) string { return plainAddress.Replace(markdown.URL(name)) }

// fenceStart matches a line that begins or ends a block of code.
var fenceStart = regexp.MustCompile("^[ \t>]*(?:[-*+] |\\d+\\. )?(`{3,}|~{3,})([^`]*)$")

// fence follows the blocks of code in a text, line by line.
type fence string

// holds takes the next line, and reports whether it belongs to a block of code.
func (f *fence) holds(line string) bool {
	if !strings.Contains(line, "```") && !strings.Contains(line, "~~~") {
		return *f != ""
	}
	found := fenceStart.FindStringSubmatch(line)
	switch {
	case found == nil:
		return *f != ""
	case *f == "":
		*f = fence(found[1])
	case strings.HasPrefix(found[1], string(*f)) && strings.TrimSpace(found[2]) == "":
		*f = ""
	}
	return true
}

// mapProse changes the lines that are not in blocks of code.
func mapProse(text string, change func(line string) string) string {
	var b strings.Builder
	var code fence
	for line := range strings.Lines(text) {
		if !code.holds(line) {
			line = change(line)
		}
		b.WriteString(line)
	}
	return b.String()
}
