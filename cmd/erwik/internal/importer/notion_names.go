package importer

import (
	"crypto/sha256"
	"fmt"
	"path"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/wiki/page"
)

// segmentOf makes the last part of a name of a title. It leaves room for a suffix.
func segmentOf(title string) string {
	title = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) {
			return ' '
		}
		return r
	}, norm.NFC.String(title))
	title = strings.TrimLeft(strings.ReplaceAll(title, "/", "-"), "._ ")
	for len(title) > page.MaxSegment-len(" (abcdef)") {
		_, size := utf8.DecodeLastRuneInString(title)
		title = title[:len(title)-size]
	}
	if title = strings.TrimSpace(title); title == "" {
		return "Untitled"
	}
	return title
}

// notionFolder returns what the names of the files in a directory begin with.
func (f *sourceFolder) notionFolder(dir string, names map[string]string) string {
	if withoutExportFolder(dir) == "" || dir == "." {
		return f.prefix
	}
	if p := f.notion.byFolder[decodeName(dir)]; p != nil {
		return names[p.file] + "/"
	}
	title := notionID.ReplaceAllString(decodeName(path.Base(dir)), "")
	return f.notionFolder(path.Dir(dir), names) + segmentOf(title) + "/"
}

// nameNotion puts pages and files below their parents, under names without IDs. Pages that would share a name
// get a suffix.
func (f *sourceFolder) nameNotion(names map[string]string) {
	n := &f.notion
	taken := map[string]int{}
	for _, s := range f.pages {
		if n.byFile[s.file] == nil {
			taken[s.name]++
		}
	}
	for rest := n.pages; len(rest) > 0; {
		level := rest[:sameDepth(rest)]
		rest = rest[len(level):]
		for _, p := range level {
			taken[f.notionFolder(path.Dir(p.file), names)+p.title]++
		}
		for _, p := range level {
			short := f.notionFolder(path.Dir(p.file), names) + p.title
			long := fmt.Sprintf("%s (%.3x)", short, sha256.Sum256([]byte(p.id)))
			choices := []choice{{name: short}, {long, true}, {n.plain[p.file], true}}
			if own, err := nameOfHTML(p.file); err == nil && isHTML(p.file) {
				choices = append(choices, choice{f.place(string(own)), true})
			}
			if taken[short] > 1 {
				choices[0], choices[1] = choices[1], choices[0]
			}
			names[p.file] = f.choose(p.file, choices)
		}
	}
	f.nameNotionFiles(names)
}

// sameDepth returns how many pages at the start of a list lie equally deep.
func sameDepth(pages []*notionPage) (n int) {
	for n < len(pages) && strings.Count(pages[n].file, "/") == strings.Count(pages[0].file, "/") {
		n++
	}
	return n
}

// nameNotionFiles puts attachments below their pages. One that would take the name of another keeps its path.
func (f *sourceFolder) nameNotionFiles(names map[string]string) {
	taken := map[string]bool{}
	for _, name := range f.notion.plain {
		taken[name] = true
	}
	for _, s := range f.files {
		plain, known := f.notion.plain[s.file]
		if !known || !f.notion.holds(s.file) {
			continue
		}
		base := notionID.ReplaceAllString(decodeName(path.Base(s.file)), "")
		name := f.notionFolder(path.Dir(s.file), names) + base
		if _, err := page.ParseFileName(name); err != nil || taken[name] {
			name = plain
		}
		taken[name] = true
		names[s.file] = f.choose(s.file, []choice{{name: name}, {plain, true}})
	}
}

// holds reports whether an attachment belongs to the export.
func (n *notionExport) holds(file string) bool {
	for dir := path.Dir(file); dir != "."; dir = path.Dir(dir) {
		if n.byFolder[decodeName(dir)] != nil {
			return true
		}
	}
	return exportFolder.MatchString(file) || notionID.MatchString(file)
}
