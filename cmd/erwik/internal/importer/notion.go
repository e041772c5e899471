package importer

import (
	"crypto/sha256"
	"fmt"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/wiki/page"
)

// Notion calls the file of a page "Title ID.md" or "Title ID.html", and that of a database "Title ID.csv". What
// lies below it is in the folder "Title ID", or in newer exports "Title", or "Title abcd-wxyz" with the ends of the ID.

var (
	notionFile   = regexp.MustCompile(`^(?:(.*) )?([0-9a-f]{32})(_all)?\.(md|html|csv)$`)
	notionID     = regexp.MustCompile(` [0-9a-f]{32}\b| [0-9a-f]{32}_all\b`)
	exportFolder = regexp.MustCompile(`^(?:[0-9a-f-]{36}_)?Export\w*-[0-9a-f-]{36}(?:-Part-\d+)?(?:/|$)`)
)

// withoutExportFolder cuts the folder that has another name in each export.
func withoutExportFolder(file string) string {
	for exportFolder.MatchString(file) {
		file = exportFolder.ReplaceAllString(file, "")
	}
	return file
}

// notionPage is a page or a database of an export.
type notionPage struct {
	file, id string
	title    string   // as the last part of a name
	columns  []string // of a database
}

// notionExport has the pages of Notion in a source.
type notionExport struct {
	pages    []*notionPage          // by depth
	byFile   map[string]*notionPage // also by the CSV files that are not imported
	byID     map[string]*notionPage
	byFolder map[string]*notionPage // the page above the files of a folder
	children map[*notionPage]map[string][]*notionPage
	files    map[string]string // in NFC, by their decoded paths
	plain    map[string]string // by file: the name that it would have in any other folder
	views    Group             // CSV files that have a part of a database
}

// parseNotionFile returns the title in the name of a file, and the ID. The ID is empty for other files.
func parseNotionFile(file string) (title, id string) {
	found := notionFile.FindStringSubmatch(decodeName(path.Base(file)))
	if found == nil || found[1] == "" { // a hash alone is the name of many other files
		return "", ""
	}
	return found[1], found[2]
}

// decodeName reads the names that Notion has percent-encoded.
func decodeName(name string) string {
	decoded, err := url.PathUnescape(name)
	if err != nil || !utf8.ValidString(decoded) || strings.Count(decoded, "/") != strings.Count(name, "/") {
		decoded = name
	}
	return norm.NFC.String(decoded)
}

// addNotion finds the pages of Notion among the sources, and makes pages of its databases.
func (f *sourceFolder) addNotion() error {
	n := &f.notion
	n.byFile, n.byID, n.byFolder = map[string]*notionPage{}, map[string]*notionPage{}, map[string]*notionPage{}
	n.plain, n.files = map[string]string{}, map[string]string{}
	for _, s := range f.pages {
		title, id := parseNotionFile(s.file)
		if id == "" {
			continue
		}
		full, err := f.notionTitle(s.file)
		if err != nil && !isRefusal(err) { // check finds a refusal again
			return err
		}
		if isHTML(s.file) && full != "" || strings.HasPrefix(lettersOf(full), lettersOf(title)) && full != "" {
			title = full // the name of a file is cut, and lacks punctuation
		}
		n.add(s.file, id, title)
	}
	if err := f.addDatabases(); err != nil || len(n.pages) == 0 {
		return err
	}
	slices.SortStableFunc(n.pages, func(a, b *notionPage) int {
		return strings.Count(a.file, "/") - strings.Count(b.file, "/")
	})
	n.findFolders()
	for _, s := range slices.Concat(f.pages, f.files) {
		n.plain[s.file] = s.name
		n.files[decodeName(s.file)] = norm.NFC.String(s.file)
	}
	return nil
}

func (n *notionExport) add(file, id, title string) *notionPage {
	p := &notionPage{file: file, id: id, title: segmentOf(title)}
	n.pages = append(n.pages, p)
	n.byFile[file] = p
	if n.byID[id] == nil {
		n.byID[id] = p
	}
	return p
}

// notionTitle returns the title in the content of a page, or "".
func (f *sourceFolder) notionTitle(file string) (string, error) {
	if isHTML(file) {
		return f.web.titles[file], nil
	}
	text, err := f.readMarkdown(file)
	title, isHeading := strings.CutPrefix(firstLine(text), "# ")
	if !isHeading {
		return "", err
	}
	return strings.TrimSpace(strings.ReplaceAll(title, "**", "")), nil
}

func lettersOf(title string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return -1
	}, norm.NFC.String(title))
}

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

// findFolders notes which folders belong to each page, and which pages lie in them.
func (n *notionExport) findFolders() {
	for _, p := range n.pages {
		title, _ := parseNotionFile(p.file)
		start := path.Join(decodeName(path.Dir(p.file)), title)
		for _, dir := range []string{start + " " + p.id, start + " " + p.id[:4] + "-" + p.id[28:]} {
			if n.byFolder[dir] == nil {
				n.byFolder[dir] = p
			}
		}
	}
	used := map[*notionPage]bool{}
	for _, p := range n.pages {
		used[n.parent(p.file)] = true
	}
	for _, p := range n.pages {
		title, _ := parseNotionFile(p.file)
		dir := path.Join(decodeName(path.Dir(p.file)), title)
		if n.byFolder[dir] == nil && !used[p] {
			n.byFolder[dir] = p
		}
	}
	n.children = map[*notionPage]map[string][]*notionPage{}
	for _, p := range n.pages {
		parent := n.parent(p.file)
		if n.children[parent] == nil {
			n.children[parent] = map[string][]*notionPage{}
		}
		key := lettersOf(p.title)
		n.children[parent][key] = append(n.children[parent][key], p)
	}
}

// parent returns the page in whose folder a file lies, or nil.
func (n *notionExport) parent(file string) *notionPage { return n.byFolder[decodeName(path.Dir(file))] }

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
