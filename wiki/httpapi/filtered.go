package httpapi

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/pagequery"
	"github.com/erwik/erwik/wiki/property"
	"github.com/erwik/erwik/wiki/remotepage"
	"github.com/erwik/erwik/wiki/server"
)

// maxPartBytes is the size at which a long part of a filtered list ends.
const maxPartBytes = 4 << 20

// hasFilter reports whether a query asks for pages by their properties.
func hasFilter(query url.Values) bool {
	return query.Has("in") || query.Has("where") || query.Has("show") || query.Has("sort")
}

// filterOf reads the parameters that a pages block has as lines.
func filterOf(query url.Values) (f pagequery.Filter, err error) {
	f.In = "/" + query.Get("in")
	f.SetSort(query.Get("sort"))
	for _, condition := range query["where"] {
		if err := f.AddCondition(condition); err != nil {
			return f, err
		}
	}
	for _, name := range query["show"] {
		if err := f.AddColumn(name); err != nil {
			return f, err
		}
	}
	return f, nil
}

// listFiltered serves GET pages with a filter. A cursor counts the pages that came before. Each part filters and sorts
// the whole folder, so one may have all of its pages.
func (h *Handler) listFiltered(w http.ResponseWriter, r *http.Request) error {
	limit, err := server.LimitUpTo(r, pagequery.MaxScanned)
	if err != nil {
		return err
	}
	query := r.URL.Query()
	filter, err := filterOf(query)
	if err != nil {
		return err
	}
	skipped, err := strconv.ParseUint("0"+query.Get("cursor"), 10, 31)
	if err != nil {
		return api.BadRequest("cursor", "%.40q is none that this list has given", query.Get("cursor"))
	}
	if !pagequery.Await(r.Context(), h.View) {
		w.Header().Set(remotepage.OutdatedHeader, "1")
		api.AddWarning(w.Header(), pagequery.Incomplete)
	}
	folder, err := pagequery.Open(h.View, filter.In, "", pagequery.MaxScanned)
	if err != nil {
		return err
	}
	reader := pagequery.Reader{Today: route.Today(r), Names: pagequery.NamesIn(h.View)}
	result, err := pagequery.Select(h.narrowed(folder.Pages, query), filter, reader)
	if err != nil {
		return err
	}
	if skipped == 0 {
		warnAbout(w.Header(), folder, result)
	}
	pages := result.Pages[min(int(skipped), len(result.Pages)):]
	items, err := h.describePart(pages[:min(len(pages), limit)], filter.Show)
	if err != nil {
		return err
	}
	next := ""
	if len(items) < len(pages) {
		next = strconv.Itoa(int(skipped) + len(items))
	}
	w.Header().Set("Cache-Control", "no-store")
	return answerList(w, r, items, next)
}

// narrowed applies the parameters prefix and tag, which a filter can be combined with.
func (h *Handler) narrowed(pages []property.Page, query url.Values) []property.Page {
	prefix, tag := query.Get("prefix"), query.Get("tag")
	tagged := h.Catalog.Tagged(tag)
	return slices.DeleteFunc(pages, func(p property.Page) bool {
		_, hasTag := slices.BinarySearch(tagged, page.Name(p.Name))
		return !strings.HasPrefix(p.Name, prefix) || tag != "" && !hasTag
	})
}

// describePart describes pages. Beyond [page.MaxList] of them, it ends at maxPartBytes.
func (h *Handler) describePart(pages []property.Page, names []string) ([]api.PageItem, error) {
	items, size := []api.PageItem{}, 0
	for _, p := range pages {
		if len(items) >= page.MaxList && size >= maxPartBytes {
			break
		}
		item, err := h.describe(p, names)
		if err != nil {
			return nil, err
		}
		items = append(items, item)
		size += sizeOf(item)
	}
	return items, nil
}

// sizeOf estimates the length of an item in JSON.
func sizeOf(item api.PageItem) int {
	const keys, head, quotes = 50, 43, 6
	size := keys + len(item.Path) + len(item.Title) + head*len(item.Heads)
	for name, values := range item.Properties {
		size += len(name) + quotes
		for _, value := range values {
			size += len(value) + quotes
		}
	}
	return size
}

// describe returns a page with the named properties, or with all if there are no names.
func (h *Handler) describe(p property.Page, names []string) (api.PageItem, error) {
	name := page.Name(p.Name)
	item := api.PageItem{Path: p.Name, Title: name.Title(), Properties: map[string][]string{}}
	for _, name := range names {
		item.Properties[name] = append([]string{}, p.Values(name)...)
	}
	if len(names) == 0 {
		for name, values := range p.All() {
			item.Properties[name] = values
		}
	}
	heads, err := h.Store.Heads(name.Path())
	for _, head := range heads {
		item.Heads = append(item.Heads, head.Hash)
	}
	return item, err
}

// warnAbout says what a list may lack.
func warnAbout(header http.Header, folder pagequery.Folder, result pagequery.Result) {
	if folder.HasMore {
		api.AddWarning(header, fmt.Sprintf("only the first %d pages of the folder were looked at", pagequery.MaxScanned))
	}
	if n := len(result.Unclear); n > 0 {
		api.AddWarning(header, fmt.Sprintf("pages that are left out because a value cannot be compared: %d, such as %q", n, result.Unclear[0].Name))
	}
	if n := len(result.Unsorted); n > 0 {
		api.AddWarning(header, fmt.Sprintf("pages that stand behind the others because their date is unclear: %d, such as %q", n, result.Unsorted[0].Name))
	}
	if n := len(result.Cut); n > 0 {
		api.AddWarning(header, fmt.Sprintf("pages with more properties than lists can use: %d, such as %q", n, result.Cut[0].Name))
	}
	for _, lack := range result.Lacking {
		api.AddWarning(header, fmt.Sprintf("pages that have no value for %.100q: %d", lack.Name, lack.Pages))
	}
	for _, name := range result.Unused {
		api.AddWarning(header, fmt.Sprintf("no page here has the property %.100q", name))
	}
}
