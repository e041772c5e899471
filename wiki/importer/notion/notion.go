// Package notion recognizes an export of Notion among the files of an import, and converts it.
//
// Pages lie below their parents, under their titles and without their IDs. The rows of a database become pages with
// properties, which a pages block lists. Callouts and links take the wiki's form.
// Package website converts the pages of an export in HTML.
package notion

import (
	"net/url"
	"path"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/inventory"
	"github.com/erwik/erwik/wiki/importer/mdtext"
	"github.com/erwik/erwik/wiki/importer/report"
	"github.com/erwik/erwik/wiki/importer/website"
)

// Notion calls the file of a page "Title ID.md" or "Title ID.html", and that of a database "Title ID.csv". What
// lies below it is in the folder "Title ID", or in newer exports "Title", or "Title abcd-wxyz" with the ends of the ID.

var (
	notionFile = lazyregexp.New(`^(?:(.*) )?([0-9a-f]{32})(_all)?\.(md|html|csv)$`)
	notionID   = lazyregexp.New(` [0-9a-f]{32}\b| [0-9a-f]{32}_all\b`)
)

// exportPage is a page or a database of an export.
type exportPage struct {
	file, id string
	title    string   // as the last part of a name
	subpages []string // their files, in the order of the links to them

	schema *schema       // of a database with a CSV file
	rows   []*exportPage // that its pages blocks list, in their order
	rest   [][]string    // the rows in its CSV file that have no pages
	cells  []string      // of a row, in that file; nil unless its title tells which they are
}

// Export has the pages of Notion in a source.
type Export struct {
	inv   *inventory.Inventory
	names *inventory.NameTable

	pages    []*exportPage          // by depth
	byFile   map[string]*exportPage // also by the CSV files that are not imported
	byID     map[string]*exportPage
	byFolder map[string]*exportPage // the page above the files of a folder
	children map[*exportPage]map[string][]*exportPage
	files    map[string]string // in NFC, by their decoded paths
	plain    map[string]string // by file: the name that it would have in any other folder
	views    report.Group      // CSV files that have a part of a database
}

// parseFileName returns the title in the name of a file, and the ID. The ID is empty for other files.
func parseFileName(file string) (title, id string) {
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

// Read finds the pages of Notion in an inventory, and makes pages of its databases. The export is empty if the
// source is not from Notion. htmlTitle returns the title of an HTML file.
func Read(inv *inventory.Inventory, names *inventory.NameTable, htmlTitle func(file string) string) (*Export, error) {
	n := &Export{
		inv: inv, names: names, byFile: map[string]*exportPage{}, byID: map[string]*exportPage{},
		byFolder: map[string]*exportPage{}, plain: map[string]string{}, files: map[string]string{},
	}
	if err := n.findPages(htmlTitle); err != nil {
		return nil, err
	}
	return n, nil
}

// Has reports whether a file is a page or a database of the export.
func (n *Export) Has(file string) bool { return n.byFile[file] != nil }

// Find returns the file, in NFC, whose path is the given one once both are decoded, or "".
func (n *Export) Find(path string) (file string) { return n.files[decodeName(path)] }

// Views counts the CSV files that are left out, because they have only a part of a database.
func (n *Export) Views() report.Group { return n.views }

// HasID reports whether a name contains the ID of a page.
func HasID(name string) bool { return notionID.MatchString(name) }

func (n *Export) findPages(htmlTitle func(file string) string) error {
	for _, s := range n.inv.Pages {
		title, id := parseFileName(s.File)
		if id == "" {
			continue
		}
		full, err := n.titleOf(s.File, htmlTitle)
		if err != nil && !report.IsRefusal(err) { // check finds a refusal again
			return err
		}
		if website.IsHTML(s.File) && full != "" || strings.HasPrefix(lettersOf(full), lettersOf(title)) && full != "" {
			title = full // the name of a file is cut, and lacks punctuation
		}
		n.add(s.File, id, title)
	}
	if err := n.addDatabases(); err != nil || len(n.pages) == 0 {
		return err
	}
	slices.SortStableFunc(n.pages, func(a, b *exportPage) int {
		return strings.Count(a.file, "/") - strings.Count(b.file, "/")
	})
	n.findFolders()
	if err := n.findRows(); err != nil {
		return err
	}
	for _, s := range n.inv.Items() {
		n.plain[s.File] = s.Name
		n.files[decodeName(s.File)] = norm.NFC.String(s.File)
	}
	return nil
}

func (n *Export) add(file, id, title string) *exportPage {
	p := &exportPage{file: file, id: id, title: segmentOf(title)}
	n.pages = append(n.pages, p)
	n.byFile[file] = p
	n.inv.MarkConverted(file)
	if n.byID[id] == nil {
		n.byID[id] = p
	}
	return p
}

// titleOf returns the title in the content of a page, or "".
func (n *Export) titleOf(file string, htmlTitle func(string) string) (string, error) {
	if website.IsHTML(file) {
		return htmlTitle(file), nil
	}
	text, err := n.inv.ReadText(file)
	title, isHeading := strings.CutPrefix(mdtext.FirstLine(text), "# ")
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

// findFolders notes which folders belong to each page, and which pages lie in them.
func (n *Export) findFolders() {
	for _, p := range n.pages {
		title, _ := parseFileName(p.file)
		start := path.Join(decodeName(path.Dir(p.file)), title)
		for _, dir := range []string{start + " " + p.id, start + " " + p.id[:4] + "-" + p.id[28:]} {
			if n.byFolder[dir] == nil {
				n.byFolder[dir] = p
			}
		}
	}
	used := map[*exportPage]bool{}
	for _, p := range n.pages {
		used[n.parent(p.file)] = true
	}
	for _, p := range n.pages {
		title, _ := parseFileName(p.file)
		dir := path.Join(decodeName(path.Dir(p.file)), title)
		if n.byFolder[dir] == nil && !used[p] {
			n.byFolder[dir] = p
		}
	}
	n.children = map[*exportPage]map[string][]*exportPage{}
	for _, p := range n.pages {
		parent := n.parent(p.file)
		if n.children[parent] == nil {
			n.children[parent] = map[string][]*exportPage{}
		}
		key := lettersOf(p.title)
		n.children[parent][key] = append(n.children[parent][key], p)
	}
}

// parent returns the page in whose folder a file lies, or nil.
func (n *Export) parent(file string) *exportPage { return n.byFolder[decodeName(path.Dir(file))] }
