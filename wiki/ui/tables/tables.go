// Package tables puts a table of pages in place of each pages block.
//
// A table depends on all pages of a folder, on the reader's rights and on the day. So the cached text of a page keeps
// the block, and each view makes the table anew. That takes a millisecond or two for a folder of a thousand pages.
package tables

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/pagequery"
	"github.com/erwik/erwik/wiki/property"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/render"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// docs/reference/limits.md lists these limits.
const (
	maxTables = 10 // of one page
	// maxBytes is the size of a page's rows at which no further one is shown.
	maxBytes = 2 << 20
	// guessedColumns is how many properties a block shows that names none.
	guessedColumns = 4
	// namedPages is how many pages a note below a table names.
	namedPages = 5
)

// Expander makes the tables of one request. They share one limit on the pages that are looked at.
type Expander struct {
	wiki     *server.View
	lang     i18n.Language
	layout   layout.Layout
	renderer render.Renderer
	r        *http.Request
	today    calendar.Date

	// ForEditor gives each table its filter, for the form that changes it, and no buttons.
	ForEditor bool

	hasWaited, isComplete bool // for the catalog, and with what result
	scanned               int
	tables, bytes         int // of the present page
}

// New returns the expander for the request r. The layout and the renderer must belong to the same reader as wiki.
func New(wiki *server.View, frame layout.Layout, renderer render.Renderer, r *http.Request) *Expander {
	return &Expander{wiki: wiki, lang: frame.Lang(), layout: frame, renderer: renderer, r: r}
}

// Expand returns body, the HTML of the named page, with its tables. A mistake in a block is explained in its place. body
// is not changed.
func (e *Expander) Expand(name page.Name, body []byte) ([]byte, error) {
	if !pagequery.HasBlocks(body) {
		return body, nil
	}
	if !e.hasWaited {
		e.hasWaited, e.isComplete, e.today = true, pagequery.Await(e.r.Context(), e.wiki), route.Today(e.r)
	}
	leave, err := e.renderer.Enter(e.r.Context())
	if err != nil {
		return nil, err
	}
	defer leave()
	e.tables, e.bytes = 0, 0
	return pagequery.ReplaceBlocks(body, name, e.html)
}

// html returns what stands in place of one block.
func (e *Expander) html(text string, holder page.Name) ([]byte, error) {
	show := screens.Register{Chrome: &web.Chrome{}}
	if e.tables++; e.tables > maxTables+1 { // the one before has said why
		return nil, nil
	}
	if e.tables > maxTables {
		show.Mistake = e.lang.T("A page can have %d of them. Further ones are left out.", maxTables)
	} else if err := e.fill(&show, text, holder); err != nil {
		if server.ProblemOf(err).Status >= http.StatusInternalServerError || e.r.Context().Err() != nil {
			return nil, err
		}
		words := e.layout.Words()
		detail, next := words.OfError(err)
		show.Mistake, show.Source = words.AsSentence(detail)+" "+words.AsSentence(next), text
	}
	var b bytes.Buffer
	err := e.layout.Write(&b, show)
	return b.Bytes(), err
}

// fill gives show the table that the text of a block asks for.
func (e *Expander) fill(show *screens.Register, text string, holder page.Name) error {
	filter, err := pagequery.ParseBlock(text)
	if err != nil {
		return err
	}
	folder, err := pagequery.Open(e.wiki, filter.In, holder, pagequery.MaxScanned-e.scanned)
	if err != nil {
		return err
	}
	e.scanned += len(folder.Pages)
	reader := pagequery.Reader{Today: e.today, Holder: holder, Names: pagequery.NamesIn(e.wiki)}
	result, err := pagequery.Select(folder.Pages, filter, reader)
	if err != nil {
		return err
	}
	columns := columnsOf(filter, result.Pages)
	wanted := result.Pages[:min(len(result.Pages), cmp.Or(filter.Limit, pagequery.DefaultRows))]
	var shown int
	if show.Rows, shown, err = e.rows(wanted, columns); err != nil {
		return err
	}
	show.Headings = []screens.Heading{headingOf(&result, property.TitleName, shown)}
	show.Headings[0].Name = e.lang.T("Page")
	for _, name := range columns {
		show.Headings = append(show.Headings, headingOf(&result, name, shown))
	}
	show.Count = e.lang.T("%d pages", shown)
	if shown < len(result.Pages) {
		show.Count = e.lang.T("The first %d of %d pages", shown, len(result.Pages))
	}
	show.Notes, show.Hints = e.notes(folder, result), e.hints(folder, result)
	if !e.ForEditor {
		e.offerNew(show, folder.Name, columns)
		return nil
	}
	filter.Where, filter.Show = append([]api.Condition{}, filter.Where...), append([]string{}, filter.Show...) // never null
	encoded, err := json.Marshal(filter)
	show.Filter = string(encoded)
	return err
}

// headingOf returns the heading of a property in a table that shows so many pages of a result.
func headingOf(result *pagequery.Result, name string, rows int) screens.Heading {
	ascending, descending := result.Orders(name, rows)
	join := func(indexes []int) string { return strings.Join(api.Map(indexes, strconv.Itoa), " ") }
	return screens.Heading{Name: name, Ascending: join(ascending), Descending: join(descending)}
}

// columnsOf returns the properties that a filter shows beside the title, or else the commonest ones of its pages.
func columnsOf(filter pagequery.Filter, pages []property.Page) (names []string) {
	for _, name := range filter.Show {
		if !property.SameName(name, property.TitleName) {
			names = append(names, name)
		}
	}
	if len(filter.Show) > 0 {
		return names
	}
	uses := pagequery.Uses(pages)
	return api.Map(uses[:min(len(uses), guessedColumns)], func(use api.PropertyUse) string { return use.Name })
}

// hints says why a table may have fewer rows or values than its author expects.
func (e *Expander) hints(folder pagequery.Folder, result pagequery.Result) (all []string) {
	if len(folder.Pages) == 0 && folder.Name != "" {
		all = append(all, e.lang.T("There are no pages below “%s” yet", folder.Name))
	}
	if len(result.Unused) > 0 {
		all = append(all, e.lang.T("No page here has a value for: %s", e.lang.List(result.Unused)))
	}
	for _, c := range result.Unmet {
		all = append(all, e.lang.T("No page here meets the condition: %s", c.Name+" "+c.Operator+" "+cmp.Or(c.Value, `""`)))
	}
	if len(all) == 0 && len(result.Pages) == 0 && len(folder.Pages) > 0 {
		all = append(all, e.lang.T("No page here meets all conditions at once"))
	}
	for _, l := range result.Lacking {
		all = append(all, e.lang.T("%d pages have no value for: %s", l.Pages, l.Name))
	}
	return all
}

// notes says what a table may lack.
func (e *Expander) notes(folder pagequery.Folder, result pagequery.Result) (all []web.Notice) {
	note := func(text string, pages []property.Page) {
		links := api.Map(pages[:min(len(pages), namedPages)], func(p property.Page) web.Link {
			return web.Link{URL: server.PageURL(page.Name(p.Name)), Text: p.Title}
		})
		all = append(all, web.Notice{Text: text, Links: links})
	}
	if !e.isComplete {
		note(e.lang.T("The node is still reading pages, so some may be missing."), nil)
	}
	if folder.HasMore {
		note(e.lang.T("Pages are missing, because the tables of a page look at no more than %d.", pagequery.MaxScanned), nil)
	}
	if n := len(result.Unclear); n > 0 {
		note(e.lang.T("%d pages are left out, because a date or number is unclear:", n), result.Unclear)
	}
	if n := len(result.Unsorted); n > 0 {
		note(e.lang.T("These pages are not sorted, because their date is unclear:"), result.Unsorted)
	}
	if n := len(result.Cut); n > 0 {
		note(e.lang.T("%d pages have more properties than a table can use:", n), result.Cut)
	}
	return all
}

// offerNew gives a table the links to a new page in its folder, and to the template for those. Without a template,
// both begin with the table's columns.
func (e *Expander) offerNew(show *screens.Register, folder string, columns []string) {
	if !e.layout.MayWrite(e.r, page.Name(folder)) {
		return
	}
	query := url.Values{"in": {folder}, "property": columns}
	if folder != "" {
		template, exists := e.templateOf(page.Name(folder))
		edit := server.PageURL(template) + "?edit"
		if exists {
			query = url.Values{"in": {folder}, "use": {parameterOf(template)}}
		} else if len(columns) > 0 {
			edit += "&" + url.Values{"property": columns}.Encode()
		}
		if e.layout.MayWrite(e.r, template) {
			show.TemplateURL, show.HasTemplate = edit, exists
		}
	}
	show.NewURL = "/-/new?" + query.Encode()
}

// templateOf returns the template of a folder: its own, or else one in the folder Templates that has its title. If there
// is none, it returns the name of its own.
func (e *Expander) templateOf(folder page.Name) (template page.Name, exists bool) {
	own := page.Name(page.FolderTemplate(string(folder)))
	for _, name := range []page.Name{own, page.Name(page.TemplateFolder + folder.Title())} {
		if e.wiki.Pages.IsLive(name) {
			return name, true
		}
	}
	return own, false
}

// parameterOf returns how the editor of a new page is told of a template.
func parameterOf(template page.Name) string {
	if short, isShared := strings.CutPrefix(string(template), page.TemplateFolder); isShared {
		return short
	}
	return "/" + string(template)
}
