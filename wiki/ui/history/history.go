// Package history serves the screens about the past of a wiki: the versions of a page, the difference between two
// versions, the author of each line, the deleted pages, and the recent changes with their Atom feed. It saves nothing,
// and shows only commits of pages that the reader may read.
//
// Lists are ordered and paged by arrival number, which counts the commits in the order in which this node has stored
// them.
package history

import (
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/automerge"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/render"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// PageLength is how many entries one screen of a page's history, or of the deleted pages, lists.
const PageLength = 50

// Handler serves the histories, differences and lists of changes to one reader.
type Handler struct {
	layout.Kit
	renderer render.Renderer
	cache    *Cache
}

// New returns the handler for histories, diffs and recent changes, for the reader of frame. renderer must belong to the
// same reader; the cache is shared by all.
func New(frame layout.Layout, renderer render.Renderer, cache *Cache) *Handler {
	return &Handler{
		Kit:      frame.Kit(),
		renderer: renderer,
		cache:    cache,
	}
}

// Versions serves GET /{page}?history: the versions of the named page, newest first and grouped by day, including the
// versions under its earlier names. With &name, it lists everything that was ever saved under this name instead, even
// by different pages. A missing page without any history gets status 404.
func (h *Handler) Versions(w http.ResponseWriter, r *http.Request, name page.Name) error {
	before, err := server.ArrivalOf(r)
	if err != nil {
		return err
	}
	list, address := h.Wiki.Pages.Lineage, server.PageURL(name)+"?history"
	if r.URL.Query().Has("name") {
		list, address = h.Wiki.Pages.History, address+"&name"
	}
	revisions, err := list(name, before, PageLength+1)
	if err != nil {
		return err
	}
	revisions, next := server.CutList(PageLength, revisions)
	p, err := h.Wiki.Pages.Page(r.Context(), name)
	if err != nil {
		return err
	}
	show := &web.History{Chrome: h.Layout.PageChrome(r, name, "history"), Base: layout.JoinBase(p.Heads)}
	show.Chrome.Missing, show.Heading = !p.Live, h.Wiki.Catalog.Heading(name)
	if show.OutOfSight, err = h.Wiki.Pages.OutOfSight(p); err != nil {
		return err
	}
	if len(revisions) > 0 {
		show.EraseURL = screens.EraseURL(h.Wiki.Guard.Identify(r), string(name), "")
	}
	if p.Conflict {
		show.Several = h.Lang.T("In conflict")
	} else if len(p.Heads) > 1 {
		show.Several = h.Lang.T("Merged into the current text")
	}
	show.Merges = h.mergedVersions(name, revisions)
	shown := make([]*web.Revision, len(revisions))
	for i, c := range revisions {
		shown[i] = new(h.Words.Revision(c.Commit))
		shown[i].Current = slices.Contains(p.Heads, c.Hash)
		shown[i].URL = server.PageURL(name) + "?rev=" + shown[i].Hash // the name of that time may be another page's
		shown[i].DiffURL = server.PageURL(name) + "?diff=.." + shown[i].Hash
	}
	if err := h.describeEdits(r.Context(), name, shown); err != nil {
		return err
	}
	if readable := slices.DeleteFunc(slices.Clone(shown), func(r *web.Revision) bool { return r.Erased }); len(readable) > 1 {
		show.CanCompare, show.Compare = true, r.URL.Query().Has("compare")
		show.CanBlame = h.Wiki.Pages.IsLive(name)
		show.From, show.To = readable[1].Hash, readable[0].Hash
	}
	for _, rev := range shown {
		day := dayOf(&show.Days, *rev, layout.ReaderZone(r))
		day.Items = append(day.Items, *rev)
	}
	if next != "" {
		show.NextURL = address + "&cursor=" + next
	} else if !r.URL.Query().Has("name") && FollowsOthers(revisions, name.Path()) {
		show.Before = &web.Link{URL: address + "&name", Text: string(name)}
	}
	status := http.StatusOK
	if len(revisions) == 0 && before == 0 && !p.Live {
		status = http.StatusNotFound
	}
	return h.Layout.Respond(w, r, status, screens.History(show))
}

// mergedVersions returns, by the hash of each automatic merge among revisions, links to the versions of the named page
// that it has joined.
func (h *Handler) mergedVersions(name page.Name, revisions []storage.Revision) map[string][]web.Link {
	merges := map[string][]web.Link{}
	for _, r := range revisions {
		if !api.IsAutomaticMerge(r.Commit) {
			continue
		}
		merges[r.Hash.String()] = api.Map(automerge.Edits(h.Wiki.Store, r.Commit), func(edit *storage.Commit) web.Link {
			return web.Link{
				URL:  server.PageURL(name) + "?rev=" + edit.Hash.String(),
				Text: h.Lang.T("the version by %s on %s", h.Words.Author(edit), edit.Committer.Name),
			}
		})
	}
	return merges
}

// FollowsOthers reports whether the path of a page or file was used by another before it. revisions is the oldest part of the
// page's history, newest first. The name was in use if the page's first commit under it has a parent. The history
// screen then links to those earlier commits.
func FollowsOthers(revisions []storage.Revision, path string) bool {
	for _, r := range slices.Backward(revisions) {
		if r.Path == path {
			return len(r.Parents) > 0
		}
	}
	return false
}

// dayOf returns the group in days to which rev belongs, by the calendar of the given time zone. That is the last group
// if it has the date of rev; otherwise dayOf appends a new group. The caller adds rev to the group, and must not keep
// the pointer across calls.
func dayOf(days *[]web.Day, rev web.Revision, zone *time.Location) *web.Day {
	date := func(t web.Time) string { return t.In(zone).Format(time.DateOnly) }
	if n := len(*days); n == 0 || date((*days)[n-1].Time) != date(rev.Time) {
		*days = append(*days, web.Day{Time: rev.Time})
	}
	return &(*days)[len(*days)-1]
}
