package oldwiki

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/wiki/fromhtml"
	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/pandoc"
	"github.com/erwik/erwik/wiki/importer/report"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

const (
	// maxProcesses is how many of pandoc run at once.
	maxProcesses = 4
	// batchSize is how many converted texts are in memory at once.
	batchSize = 64
	// cacheSize bounds the converted paragraphs that are kept, in bytes. Most return in the next revision.
	cacheSize = 2 << 20
	// sectionCache bounds the sections of linked pages that are kept, in bytes.
	sectionCache = 32 << 20
	// entrySize is about what an entry of a cache takes, in bytes.
	entrySize = 200
)

// Converter turns the revisions of a wiki into Markdown. It is used by one goroutine at a time, and closed.
type Converter struct {
	wiki     *Wiki
	sessions []*pandoc.Session
	cache    *lru.Cache[string, string] // HTML, by markup
	pages    map[string]*Page           // by name
	sections *lru.Cache[*Page, sections]
	renderer *markdown.Renderer
	meter    *report.LossMeter
}

// Converted is a revision in Markdown.
type Converted struct {
	Page     *Page
	Revision Revision
	Text     string
	// Refusal says why Text only shows the source.
	Refusal error

	changes map[string]int
	lost    []string // words; only the current revision is measured
	ready   bool     // ConvertCurrent has converted it
}

// NewConverter returns a converter for a wiki to which everything was added. The program may be nil if the wiki
// has no format.
func (w *Wiki) NewConverter(program *pandoc.Program) *Converter {
	c := &Converter{
		wiki: w, cache: lru.New[string, string](cacheSize, nil), pages: map[string]*Page{},
		sections: lru.New[*Page, sections](sectionCache, nil), renderer: markdown.New(), meter: report.NewLossMeter(),
	}
	for _, p := range w.Pages {
		c.pages[p.Name] = p
	}
	for range min(runtime.GOMAXPROCS(0), maxProcesses) {
		c.sessions = append(c.sessions, program.NewSession(w.Format))
	}
	return c
}

// Close ends the processes.
func (c *Converter) Close() {
	for _, s := range c.sessions {
		s.Close()
	}
}

// ConvertCurrent converts the last revision of each page for [Wiki.Current], and reports what they lose. It calls
// visit for each.
func (c *Converter) ConvertCurrent(ctx context.Context, visit func(*Converted)) error {
	w := c.wiki
	last := func(_ *Page, all []Revision) []Revision { return all[len(all)-1:] }
	return c.Each(ctx, last, func(done *Converted) (err error) {
		for reason, n := range done.changes {
			w.Report.Dropped(reason, done.Page.Title, n)
		}
		if len(done.lost) > 0 {
			w.Report.Lost(done.Page.Title, done.lost)
		}
		if done.Refusal != nil {
			w.Report.Unconverted(done.Page.Title, done.Refusal)
		}
		done.Page.current, err = w.spool.write([]byte(done.Text))
		done.Page.converted = true
		visit(done)
		return err
	})
}

// Each converts the revisions that choose returns for each page, and visits them in that order.
func (c *Converter) Each(ctx context.Context, choose func(*Page, []Revision) []Revision, visit func(*Converted) error) error {
	var batch []*Converted
	for _, p := range c.wiki.Pages {
		all, err := c.wiki.Revisions(p)
		if err != nil {
			return err
		}
		for _, r := range choose(p, all) {
			ready := p.converted && r == all[len(all)-1]
			batch = append(batch, &Converted{Page: p, Revision: r, ready: ready})
			if len(batch) < batchSize {
				continue
			}
			if err := c.run(ctx, batch, visit); err != nil {
				return err
			}
			batch = nil
		}
	}
	return c.run(ctx, batch, visit)
}

// run converts a batch with all sessions.
func (c *Converter) run(ctx context.Context, batch []*Converted, visit func(*Converted) error) error {
	var next atomic.Int64
	var workers sync.WaitGroup
	failures := make([]error, len(c.sessions))
	for i, session := range c.sessions {
		workers.Go(func() {
			for at := next.Add(1) - 1; at < int64(len(batch)) && failures[i] == nil; at = next.Add(1) - 1 {
				failures[i] = c.convert(ctx, session, batch[at])
			}
		})
	}
	workers.Wait()
	if at := slices.IndexFunc(failures, func(err error) bool { return err != nil }); at >= 0 {
		return failures[at]
	}
	for _, done := range batch {
		if err := visit(done); err != nil {
			return err
		}
	}
	return nil
}

var errSlowPage = errors.New("pandoc took too long for a revision of this page")

func (c *Converter) convert(ctx context.Context, session *pandoc.Session, job *Converted) (err error) {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	p := job.Page
	if job.ready {
		job.Text, err = c.wiki.Current(p)
		return err
	}
	source, err := c.wiki.spool.read(job.Revision.Text)
	if err != nil {
		return err
	}
	if p.Language != "" {
		job.Text = fenced(p.Language, source)
		return nil
	}
	d, body := c.draft(ctx, session, p, source)
	d.ResolveSections(func(name, section string) (string, bool, error) { return c.findSection(ctx, session, name, section) })
	job.Text, err = d.Markdown(body)
	if err == nil {
		job.changes = d.Changes
		return c.measure(ctx, job, source)
	}
	if !isRefusal(err) {
		return fmt.Errorf("convert %q: %w", p.Title, err)
	}
	job.Refusal = err
	job.Text = fmt.Sprintf("> [!warning] This text could not be converted from %s.\n\n%s", c.wiki.Engine, fenced("text", source))
	return nil
}

// isRefusal reports whether an error concerns only one text.
func isRefusal(err error) bool {
	_, refused := errors.AsType[*pandoc.Refusal](err)
	return refused || errors.Is(err, errSlowPage) || errors.Is(err, fromhtml.ErrTooLarge) || errors.Is(err, draft.ErrNested)
}

// measure finds the words that a current revision has lost.
func (c *Converter) measure(ctx context.Context, job *Converted, source string) error {
	if job.Revision.Text != job.Page.source {
		return nil
	}
	visible, err := c.wiki.Markup.Visible(job.Page, source)
	if err != nil {
		return err
	}
	job.lost, err = c.meter.Missing(ctx, visible, job.Text)
	return err
}

// draft does the part of a conversion that needs pandoc.
func (c *Converter) draft(ctx context.Context, session *pandoc.Session, p *Page, source string) (d *draft.Draft, body string) {
	session.Page(ctx, func(toHTML pandoc.ToHTML) {
		d = draft.New(func(markup string) (string, error) {
			if p.slow.Load() {
				return "", errSlowPage
			}
			html, err := c.cached(toHTML, markup)
			if refusal, refused := errors.AsType[*pandoc.Refusal](err); refused && refusal.Slow {
				p.slow.Store(true)
			}
			return html, err
		})
		body = c.wiki.Markup.Convert(d, p, source)
	})
	return d, body
}

func (c *Converter) cached(toHTML pandoc.ToHTML, markup string) (string, error) {
	html, known := c.cache.Get(markup)
	if known {
		return html, nil
	}
	html, err := toHTML(markup)
	if err == nil {
		c.cache.Put(strings.Clone(markup), html, len(markup)+len(html)+entrySize)
	}
	return html, err
}

// fenced returns the Markdown that shows a source as it is, and fits into a page.
func fenced(language, source string) string {
	text := draft.Fenced(language, source)
	if len(text) > (MaxSource+page.MaxText)/2 { // its fences are very long
		return source
	}
	return text
}
