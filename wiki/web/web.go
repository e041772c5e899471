package web

import (
	"cmp"
	"embed"
	"fmt"
	"html/template"
	"io"
	"time"

	"github.com/erwik/erwik/internal/api/nodeinfo"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/lru"
)

// Policy is the Content-Security-Policy under which all pages work. Diagrams and formulas also need
// frames and fonts of the same site, and players its media.
const Policy = "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self' data:; connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'"

//go:embed templates
var templates embed.FS

// Writer writes pages in one language. Make one with [New].
type Writer struct {
	site      string
	assets    map[string]asset  // by the path below [Static]
	addresses map[string]string // of the assets, by file name
	branches  *lru.Cache[branchKey, string]
	writers   func(i18n.Language) *Writer

	lang      i18n.Language
	templates *template.Template
	err       error // why there are no templates
}

// New returns a writer for a wiki of this name, in English.
func New(site string) (*Writer, error) {
	shared := &Writer{site: site, assets: map[string]asset{}, addresses: map[string]string{}}
	shared.branches = lru.New[branchKey, string](branchBytes, nil)
	shared.addLibraries()
	if err := shared.addAssets(); err != nil {
		return nil, err
	}
	shared.writers = i18n.Each(func(lang i18n.Language) *Writer {
		w := *shared
		w.lang = lang
		w.templates, w.err = lang.ParseFS(template.New("").Funcs(w.functions()), templates, "templates/*.html")
		return &w
	})
	w := shared.In(i18n.English)
	if w.err != nil {
		return nil, fmt.Errorf("parse the pages' templates: %w", w.err)
	}
	return w, nil
}

// In returns the writer for another language.
func (w *Writer) In(lang i18n.Language) *Writer { return w.writers(lang) }

// Site returns the name of the wiki.
func (w *Writer) Site() string { return w.site }

// Chrome is everything around the content of a page.
type Chrome struct {
	Title     string
	Page      string // the page's name, or empty
	URL       string // its address
	Commit    string // its revision, for the script
	From      string // the old name by which the reader asked for the page
	Active    string // current entry of the menu: home, recent, conflicts, files; or edit, history; or the path of an admin's screen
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
	Archived  bool // the page says so; only its view knows
	Locked    bool // the reader may not change the page
	Offers    Offers
	Arranges  string // the folders that the reader may put in order, for arrange.js; empty if there are none
	Node      string
	Nodes     State // of the mesh
	Conflicts int
	Services  bool // programs have registered
	Apps      bool // the reader may open some
	Credits   bool // they are switched on
	Pages     int  // of the wiki; if it is negative, Tree also stands in place of the template "find"
	Query     string
	Tree      template.HTML  // see [Writer.Tree]
	Site      string         // the Writer sets it
	Brand     nodeinfo.Brand // its name, if any, replaces that of the Writer
}

// Account is the reader's standing in a wiki with accounts.
type Account struct {
	Enabled  bool
	User     string // the ID; empty for a visitor
	Called   string // the display name, or empty
	Admin    bool
	ReadOnly bool // may write nowhere
	Outside  bool // may read nothing
	// EditToken is whether the browser has the cookie of the edit token, which a logout removes.
	EditToken  bool
	Personal   bool // the user has a personal folder
	LacksNodes bool // may not see the nodes
}

// Offers says which controls will work for the reader, beyond those that [Chrome.Locked] decides.
type Offers struct {
	Share, Rename, Move bool
	Step                bool // up and down in the menu
	Template            bool // save as a template
}

// State is a state in words. Its class is empty, warn, bad or off.
type State struct{ Class, Text string }

// Branch is a page or folder in the menu.
type Branch struct {
	Link
	Title   string // a second line, which tells it from another of the same text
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

// In returns the moment in a zone.
func (t Time) In(zone *time.Location) time.Time { return t.at.In(zone) }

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
	Locked      bool // the reader may not change its page; only the list of deleted pages knows
	Hash, Short string
	URL         string // shows it
	DiffURL     string // shows what it changed
	Page        string
	PageURL     string
	Author      string
	Login       string // of the author, if Author is a display name
	Unverified  bool   // the wiki has accounts, and the author was not logged in
	Node        string
	Summary     string
	Change      string // what changed, for a revision without a summary; or empty
	From        string // the old name, where a move made it
	Time        Time
	File        bool   // the revision belongs to a file; Page is then its address below "/"
	FileName    string // its name alone
	Deleted     bool
	MovedAway   bool // Deleted, by a rename
	Erased      bool
	First       bool // no revision is before it
	Current     bool
	Edits       int // how many edits of one author a list shows here; 0: one
}

// What describes the change in a few words.
func (r Revision) What() string { return r.what(i18n.English) }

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
	if w.err != nil {
		return w.err
	}
	p.chrome().Site = cmp.Or(p.chrome().Brand.Name, w.site)
	if err := w.templates.ExecuteTemplate(out, template, p); err != nil {
		return fmt.Errorf("write page %q: %w", template, err)
	}
	return nil
}
