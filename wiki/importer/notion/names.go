package notion

import (
	"crypto/sha256"
	"fmt"
	"path"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/wiki/importer/filetree"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/website"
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
	title = clip.To(title, page.MaxSegment-len(" (abcdef)"))
	if title = strings.TrimSpace(title); title == "" {
		return "Untitled"
	}
	return title
}

// folderOf returns what the names of the files in a directory begin with.
func (n *Export) folderOf(dir string, names map[string]string) string {
	if filetree.WithoutExportFolder(dir) == "" || dir == "." {
		return n.inv.Prefix
	}
	if p := n.byFolder[decodeName(dir)]; p != nil {
		return names[p.file] + "/"
	}
	title := notionID.ReplaceAllString(decodeName(path.Base(dir)), "")
	return n.folderOf(path.Dir(dir), names) + segmentOf(title) + "/"
}

// Names returns the names of the export's pages and attachments, by file.
func (n *Export) Names() map[string]string {
	names := map[string]string{}
	if len(n.pages) > 0 {
		n.namePages(names)
	}
	return names
}

// Relink makes links follow the files, after the inventory has got the names.
func (n *Export) Relink(names map[string]string) {
	for _, s := range n.inv.Items() {
		plain, known := n.plain[s.File]
		if known && (plain != s.Name || isCSV(s.File)) {
			n.inv.MarkMoved(s.File)
		}
	}
	for file, p := range n.byFile {
		n.inv.Redirect(file, names[p.file])
	}
}

// namePages puts pages and files below their parents, under names without IDs. Pages that would share a name
// get a suffix.
func (n *Export) namePages(names map[string]string) {
	taken := map[string]int{}
	for _, s := range n.inv.Pages {
		if n.byFile[s.File] == nil {
			taken[s.Name]++
		}
	}
	for rest := n.pages; len(rest) > 0; {
		level := rest[:sameDepth(rest)]
		rest = rest[len(level):]
		for _, p := range level {
			taken[n.folderOf(path.Dir(p.file), names)+p.title]++
		}
		for _, p := range level {
			short := n.folderOf(path.Dir(p.file), names) + p.title
			long := fmt.Sprintf("%s (%.3x)", short, sha256.Sum256([]byte(p.id)))
			choices := []inventory.NameChoice{{Name: short}, {Name: long, Exclusive: true}, {Name: n.plain[p.file], Exclusive: true}}
			if own, err := website.NameOfFile(p.file); err == nil && website.IsHTML(p.file) {
				choices = append(choices, inventory.NameChoice{Name: n.inv.Place(string(own)), Exclusive: true})
			}
			if taken[short] > 1 {
				choices[0], choices[1] = choices[1], choices[0]
			}
			names[p.file] = n.names.Choose(p.file, choices)
		}
	}
	n.nameFiles(names)
}

// sameDepth returns how many pages at the start of a list lie equally deep.
func sameDepth(pages []*exportPage) (n int) {
	for n < len(pages) && strings.Count(pages[n].file, "/") == strings.Count(pages[0].file, "/") {
		n++
	}
	return n
}

// nameFiles puts attachments below their pages. One that would take the name of another keeps its path.
func (n *Export) nameFiles(names map[string]string) {
	taken := map[string]bool{}
	for _, name := range n.plain {
		taken[name] = true
	}
	for _, s := range n.inv.Files {
		plain, known := n.plain[s.File]
		if !known || !n.holds(s.File) {
			continue
		}
		if n.parent(s.File) != nil && !notionID.MatchString(path.Base(s.File)) {
			n.inv.Pin(s.File) // it lies below the page that has it
		}
		base := notionID.ReplaceAllString(decodeName(path.Base(s.File)), "")
		name := n.folderOf(path.Dir(s.File), names) + base
		if _, err := page.ParseFileName(name); err != nil || taken[name] {
			name = plain
		}
		taken[name] = true
		names[s.File] = n.names.Choose(s.File, []inventory.NameChoice{{Name: name}, {Name: plain, Exclusive: true}})
	}
}

// holds reports whether an attachment belongs to the export.
func (n *Export) holds(file string) bool {
	for dir := path.Dir(file); dir != "."; dir = path.Dir(dir) {
		if n.byFolder[decodeName(dir)] != nil {
			return true
		}
	}
	return filetree.InExportFolder(file) || notionID.MatchString(file)
}
