// Package oldwiki holds the pages of another wiki engine on their way into erwik, and converts their revisions.
//
// Texts and lists of revisions wait in a temporary file, so memory grows only with the names of pages. The ID of a
// revision does not depend on its conversion, so a later import finds what is new with any version of pandoc.
package oldwiki

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/page"
)

// MaxSource is the longest text of a revision, in bytes. It leaves room to show the text as a block of code.
const MaxSource = page.MaxText - 4<<10

// Wiki collects what a reader finds. It is used by one goroutine, which closes it.
type Wiki struct {
	// Engine names the markup for people, and Format for pandoc. That is empty if the conversion needs no pandoc.
	Engine, Format string
	Markup         Markup
	// StartPage is the name of the page that the engine shows first, or "".
	StartPage string
	// Closed names the pages and folders that not everybody may read in the source. "/" is the whole wiki.
	Closed []string
	// AdmitsUsers says that whoever has an account may read the top of the source.
	AdmitsUsers bool

	Pages []*Page
	Files []File
	// Report is told what differs from the source, and about what: a page or a file, as the source names it.
	Report Report

	prefix string
	taken  map[string]bool // names of pages, and of files after page.FilesFolder
	spool  *spool
}

// Report receives what an import cannot keep as it is.
type Report interface {
	// Dropped counts things of one kind that a page loses.
	Dropped(reason, title string, n int)
	// Skipped names a page or file that is left out on purpose.
	Skipped(reason, title string)
	// Refused names a page or file that the wiki cannot store.
	Refused(title string, why error)
	// Renamed names a page or file whose title is no name in the wiki.
	Renamed(title, name string)
	// Unconverted names a page that arrives as its source.
	Unconverted(title string, why error)
	// Lost lists the words that the source of a page shows, and its conversion does not.
	Lost(title string, words []string)
	// Warn tells of something that concerns the source as a whole.
	Warn(warning string)
}

// File is an attachment.
type File struct {
	Name string // in the wiki
	Path string // in the source
}

// Page is a page with at least one revision.
type Page struct {
	Title string // in the source
	Name  string // in the wiki
	// Lineage is equal in all exports of this page, and differs for a page of that name in another wiki. It is empty
	// if the page has no history.
	Lineage string
	// Language is set if the text is not markup, but code.
	Language string
	Count    int // of revisions

	list      extent      // of its revisions
	source    extent      // the text of the last one
	current   extent      // the Markdown of the last one
	converted bool        // current is set
	slow      atomic.Bool // pandoc has run out of time with a revision
}

// Revision is a version of a page.
type Revision struct {
	Time    time.Time
	Number  int64 // orders those of one second
	Author  string
	Summary string
	Text    extent
	Sum     string // of the text; empty if that is too long

	redacted bool
}

// New returns an empty wiki, all of whose names will begin with prefix.
func New(prefix string, report Report) (*Wiki, error) {
	s, err := newSpool()
	if err != nil {
		return nil, err
	}
	return &Wiki{Report: report, prefix: prefix, taken: map[string]bool{}, spool: s}, nil
}

// Close removes the temporary file.
func (w *Wiki) Close() error { return w.spool.close() }

// Keep stores the text of a revision, and returns the revision for [Wiki.Add].
func (w *Wiki) Keep(r Revision, text string) (_ Revision, err error) {
	r.Time = time.Unix(max(1, r.Time.Unix()), 0).UTC() // commits have no earlier time
	r.Author = clip.To(strings.Trim(draft.Clean(r.Author), " \t\n"), page.MaxAuthor)
	r.Author = strings.NewReplacer("<", "(", ">", ")").Replace(r.Author)
	if _, err := page.ParseAuthor(r.Author); err != nil {
		r.Author = "anonymous"
	}
	r.Summary = clip.To(strings.Map(withoutControls, draft.Clean(r.Summary)), page.MaxSummary)
	text = draft.Clean(text)
	if len(text) > MaxSource {
		return r, nil
	}
	if secret.CheckText([]byte(text)) != nil {
		text, r.redacted = secret.Redact(text), true
	}
	r.Sum = fmt.Sprintf("%.18x", sha256.Sum256(fmt.Append(nil, r.Number, "\x00", text)))
	r.Text, err = w.spool.write([]byte(text))
	return r, err
}

// Add gives a page more revisions, in any order. A new page gets a name, whose parts are given, and joins
// [Wiki.Pages]. It keeps an empty name if it cannot be imported.
func (w *Wiki) Add(p *Page, parts []string, revisions []Revision) error {
	if p.Count > 0 {
		known, err := w.Revisions(p)
		if err != nil {
			return err
		}
		revisions = append(known, revisions...)
	}
	slices.SortStableFunc(revisions, func(a, b Revision) int {
		return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.Number, b.Number))
	})
	revisions = slices.CompactFunc(revisions, func(a, b Revision) bool { return a.Time.Equal(b.Time) && a.Sum == b.Sum })
	if len(revisions) == 0 {
		w.Report.Skipped("page without text", p.Title)
		return nil
	}
	if revisions[len(revisions)-1].Sum == "" {
		w.Report.Refused(p.Title, fmt.Errorf("its text has more than %d bytes; split it", MaxSource))
		return nil
	}
	if slices.ContainsFunc(revisions, func(r Revision) bool { return r.redacted }) {
		w.Report.Dropped("private keys of nodes", p.Title, 1)
	}
	all := len(revisions)
	revisions = slices.DeleteFunc(revisions, func(r Revision) bool { return r.Sum == "" })
	if len(revisions) < all {
		w.Report.Dropped("revisions that are too long", p.Title, all-len(revisions))
	}
	if p.Count == 0 {
		if err := w.enter(p, parts); err != nil {
			w.Report.Refused(p.Title, err)
			return nil
		}
	}
	var err error
	p.Count = len(revisions)
	p.source = revisions[p.Count-1].Text
	p.list, err = w.spool.writeList(revisions)
	return err
}

// Revisions returns those of a page, the oldest first.
func (w *Wiki) Revisions(p *Page) ([]Revision, error) { return w.spool.readList(p.list) }

// Source returns the text of a page's last revision.
func (w *Wiki) Source(p *Page) (string, error) { return w.spool.read(p.source) }

// Current returns the Markdown of a page's last revision, after [Converter.ConvertCurrent].
func (w *Wiki) Current(p *Page) (string, error) { return w.spool.read(p.current) }
