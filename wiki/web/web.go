package web

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/hex"
	"fmt"
	"html/template"
	"io"
	"net/http"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/lru"
)

// Policy is the Content-Security-Policy under which all pages work. Diagrams and formulas also need
// frames and fonts of the same site.
const Policy = "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self' data:; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

//go:embed templates
var templates embed.FS

//go:embed assets
var assets embed.FS

// Writer writes pages. Make one with [New].
type Writer struct {
	site      string
	templates *template.Template
	assets    map[string]asset  // by the path below [Static]
	addresses map[string]string // of the assets, by file name
	branches  *lru.Cache[branchKey, string]
}

type asset struct {
	body, packed []byte // packed by gzip
}

// Static is below which path the style sheet and its like are served.
const Static = "/-/static/"

// New returns a writer for a wiki of this name.
func New(site string) (*Writer, error) {
	w := &Writer{site: site, assets: map[string]asset{}, addresses: map[string]string{}}
	w.branches = lru.New[branchKey, string](branchBytes, nil)
	w.addLibraries()
	files, err := assets.ReadDir("assets")
	if err != nil {
		return nil, err
	}
	for _, entry := range files {
		file := entry.Name()
		body, err := readAsset(file)
		if err != nil {
			return nil, err
		}
		if file == "frame.js" { // its frame can load nothing
			file, body = "frame.html", fmt.Appendf(nil, "<!doctype html><title>Diagrams</title><body><script>%s</script>", body)
		}
		var packed bytes.Buffer
		pack := gzip.NewWriter(&packed)
		if _, err := pack.Write(body); err != nil {
			return nil, fmt.Errorf("compress %s: %w", file, err)
		}
		if err := pack.Close(); err != nil {
			return nil, fmt.Errorf("compress %s: %w", file, err)
		}
		sum := sha256.Sum256(body)
		name := hex.EncodeToString(sum[:6]) + "/" + file
		w.assets[name] = asset{body, packed.Bytes()}
		w.addresses[file] = Static + name
	}
	w.templates, err = template.New("").Funcs(template.FuncMap{
		"asset": w.Asset,
		"icon":  w.icon, "thousands": Thousands, "count": Plural, "initial": initial,
	}).ParseFS(templates, "templates/*.html")
	if err != nil {
		return nil, fmt.Errorf("parse the pages' templates: %w", err)
	}
	return w, nil
}

// Asset returns the address of a file such as "icon.svg".
func (w *Writer) Asset(file string) string { return w.addresses[file] }

// icon returns the picture of a name in icons.svg.
func (w *Writer) icon(name string) template.HTML {
	return template.HTML(`<svg class="i" aria-hidden="true"><use href="` + w.addresses["icons.svg"] + "#i-" + name + `"/></svg>`)
}

// ServeHTTP serves the assets, whose addresses change with their bytes.
func (w *Writer) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	a, ok := w.assets[strings.TrimPrefix(r.URL.Path, Static)]
	if !ok {
		w.serveLibrary(rw, r)
		return
	}
	setAssetHeaders(rw.Header(), r, path.Base(r.URL.Path))
	body := a.body
	if AcceptsGzip(r) {
		body = a.packed
	}
	rw.Header().Set("Content-Length", fmt.Sprint(len(body)))
	if r.Method == http.MethodHead {
		return
	}
	// A failed write means that the client has left.
	_, _ = rw.Write(body)
}

// AcceptsGzip reports whether the client can read an answer that is packed by gzip.
func AcceptsGzip(r *http.Request) bool {
	for coding := range strings.SplitSeq(strings.ToLower(r.Header.Get("Accept-Encoding")), ",") {
		name, weight, _ := strings.Cut(strings.ReplaceAll(coding, " ", ""), ";")
		if name == "gzip" {
			q, err := strconv.ParseFloat(strings.TrimPrefix(weight, "q="), 64)
			return err != nil || q > 0
		}
	}
	return false
}

// Site returns the name of the wiki.
func (w *Writer) Site() string { return w.site }

// Chrome is everything around the content of a page.
type Chrome struct {
	Title     string
	Page      string // the page's name, or empty
	URL       string // its address
	Commit    string // its revision, for the script
	From      string // the old name by which the reader asked for the page
	Active    string // current entry of the menu: home, recent, conflicts, files; or edit, history
	Missing   bool   // the page does not exist
	Asks      bool   // the content has a filled button of its own
	Editor    bool   // the content is an editor
	NoIndex   bool
	Feed      string // address of a feed of changes, or empty
	Folders   []Link
	Revision  *Revision
	Contents  []Heading
	Backlinks *Backlinks
	Me        string // name of the reader, or empty
	Account   Account
	Team      bool // the node has comments, watching and who is editing
	Closed    bool // some readers of the wiki may not read the page
	Locked    bool // the reader may not change the page
	Node      string
	Nodes     State // of the mesh
	Conflicts int
	Services  bool // programs have registered
	Credits   bool // they are switched on
	Pages     int  // of the wiki; if it is negative, Tree also stands in place of the template "find"
	Query     string
	Tree      template.HTML // see [Writer.Tree]
	Site      string        // the Writer sets it
}

// Account is the reader's standing in a wiki with accounts.
type Account struct {
	Enabled  bool
	User     string // the ID; empty for a visitor
	Admin    bool
	ReadOnly bool // a user who may write nowhere
	Outside  bool // may read nothing
	// EditToken is whether the browser has the cookie of the edit token, which a logout removes.
	EditToken bool
}

// State is a state in words. Its class is empty, warn, bad or off.
type State struct{ Class, Text string }

// Branch is a page or folder in the menu.
type Branch struct {
	Link
	Title   string // the heading of the page, if it says more than its name
	Pages   int    // in this folder and below
	Open    bool
	Current bool
	Below   []Branch
}

// Backlinks are the pages that link to a page.
type Backlinks struct {
	Items []ListItem
	More  string // address of the whole list
}

// Link is an address and its label.
type Link struct{ URL, Text string }

// Time is a moment, for people and for programs.
type Time struct{ at time.Time }

// At returns t in UTC.
func At(t time.Time) Time { return Time{t.UTC()} }

// Machine is RFC 3339.
func (t Time) Machine() string { return t.at.Format(time.RFC3339) }

// Day is the full date, for the title of a short one.
func (t Time) Day() string { return t.at.Format("Monday, 2 January 2006") }

// Full is the full date with the time of day.
func (t Time) Full() string { return t.Day() + ", " + t.Clock() + " UTC" }

// Short is the date as all pages show it. The script of a page writes how long ago it was.
func (t Time) Short() string { return t.at.Format("2 Jan 2006") }

// Clock is the time of day.
func (t Time) Clock() string { return t.at.Format("15:04") }

// Revision is one revision of a page as lists and footers show it.
type Revision struct {
	Hash, Short string
	URL         string // shows it
	DiffURL     string // shows what it changed
	Page        string
	PageURL     string
	Author      string
	Unverified  bool // the wiki has accounts, and the author was not logged in
	Node        string
	Summary     string
	Change      string // what changed, for a revision without a summary; or empty
	From        string // the old name, where a move made it
	Time        Time
	File        bool   // the revision belongs to a file; Page is then its address below "/"
	FileName    string // its name alone
	Deleted     bool
	First       bool // no revision is before it
	Current     bool
	Edits       int // how many edits of one author a list shows here; 0: one
}

// What describes the change in a few words.
func (r Revision) What() string {
	switch {
	case r.Summary != "":
		return r.Summary
	case r.Deleted:
		return "Deleted"
	case r.From != "":
		return "Renamed from “" + r.From + "”"
	case r.First:
		return "First version"
	case r.Change != "":
		return r.Change
	}
	return "Edited"
}

// Notice is a message above the content.
type Notice struct {
	Class string // as in [State]
	Text  string
	Links []Link
	// Accept, if not empty, adds a button that accepts the merge of these heads.
	Accept string
}

// Saved is the message after a save.
type Saved struct {
	Text   string
	Spread string // how many nodes have the edit
	Links  []Link
	Undo   string // the revision, if it can be undone
	Below  bool   // it renamed the pages below, too
}

// Took is a short time as people read it.
func Took(ms float64) string {
	switch {
	case ms < 10:
		return fmt.Sprintf("%.1f ms", ms)
	case ms < 1000:
		return fmt.Sprintf("%.0f ms", ms)
	case ms < 100_000:
		return fmt.Sprintf("%.1f s", ms/1000)
	}
	return fmt.Sprintf("%.0f min", ms/60_000)
}

// chrome implements Content for all that embed a Chrome.
func (c *Chrome) chrome() *Chrome { return c }

// Content is the content of a page; it embeds a [Chrome].
type Content interface{ chrome() *Chrome }

// Write writes a page by the template of that name.
func (w *Writer) Write(out io.Writer, template string, p Content) error {
	p.chrome().Site = w.site
	if err := w.templates.ExecuteTemplate(out, template, p); err != nil {
		return fmt.Errorf("write page %q: %w", template, err)
	}
	return nil
}
