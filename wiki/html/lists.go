package html

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/internal/subtree"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// HistoryLength is how many revisions a page of the history has.
const HistoryLength = historyLength

const historyLength = 50

const conflictsLength = 50

// historyPage serves GET /{page}?history: the page under all its names. With &name, it lists all pages that have
// had this name.
func (h *historyHandler) historyPage(w http.ResponseWriter, r *http.Request, name page.Name) error {
	before, err := server.ArrivalOf(r)
	if err != nil {
		return err
	}
	list, address := h.pages.Lineage, server.PageURL(name)+"?history"
	if r.URL.Query().Has("name") {
		list, address = h.pages.History, address+"&name"
	}
	revisions, err := list(name, before, historyLength+1)
	if err != nil {
		return err
	}
	revisions, next := server.CutList(historyLength, revisions)
	p, err := h.pages.Page(r.Context(), name)
	if err != nil {
		return err
	}
	show := &web.History{Chrome: h.layout.pageChrome(r, name, "history"), Base: joinBase(p.Heads)}
	show.Chrome.Missing, show.Heading = !p.Live, h.catalog.Heading(name)
	if len(revisions) > 0 {
		show.EraseURL = screens.EraseURL(h.guard.Identify(r), string(name), "")
	}
	if p.Conflict {
		show.Several = h.lang.T("In conflict")
	} else if len(p.Heads) > 1 {
		show.Several = h.lang.T("Merged into the current text")
	}
	shown := make([]*web.Revision, len(revisions))
	for i, c := range revisions {
		shown[i] = new(h.words.Revision(c.Commit))
		shown[i].Current = slices.Contains(p.Heads, c.Hash)
		shown[i].URL = server.PageURL(name) + "?rev=" + shown[i].Hash // the name of that time may be another page's
		shown[i].DiffURL = server.PageURL(name) + "?diff=.." + shown[i].Hash
	}
	if err := h.describeEdits(r.Context(), name, shown); err != nil {
		return err
	}
	if readable := slices.DeleteFunc(slices.Clone(shown), func(r *web.Revision) bool { return r.Erased }); len(readable) > 1 {
		show.CanCompare, show.Compare = true, r.URL.Query().Has("compare")
		show.From, show.To = readable[1].Hash, readable[0].Hash
	}
	for _, rev := range shown {
		day := dayOf(&show.Days, *rev, readerZone(r))
		day.Items = append(day.Items, *rev)
	}
	if next != "" {
		show.NextURL = address + "&cursor=" + next
	} else if !r.URL.Query().Has("name") && followsOthers(revisions, name) {
		show.Before = &web.Link{URL: address + "&name", Text: string(name)}
	}
	status := http.StatusOK
	if len(revisions) == 0 && before == 0 && !p.Live {
		status = http.StatusNotFound
	}
	return h.layout.Respond(w, r, status, screens.History(show))
}

// followsOthers reports whether the oldest revision that a page has under a name was made on another page's.
func followsOthers(revisions []storage.Revision, name page.Name) bool {
	for _, r := range slices.Backward(revisions) {
		if r.Path == name.Path() {
			return len(r.Parents) > 0
		}
	}
	return false
}

// IsHead reports whether the commit h is among the heads of a page.
func IsHead(heads []storage.Hash, h storage.Hash) bool {
	return slices.Contains(heads, h)
}

// diffPage serves GET /{page}?diff=A..B. Without A it compares with B's first parent,
// and without B with the current page. The form of the history sends ?diff&from=A&to=B.
func (h *historyHandler) diffPage(w http.ResponseWriter, r *http.Request, name page.Name) error {
	query := r.URL.Query()
	first, second, _ := strings.Cut(query.Get("diff"), "..")
	if query.Has("from") || query.Has("to") {
		first, second = query.Get("from"), query.Get("to")
	}
	from, err := server.RevisionOf("diff", first)
	if err != nil {
		return err
	}
	to, err := server.RevisionOf("diff", second)
	if err != nil {
		return err
	}
	d, err := h.pages.Diff(r.Context(), name, from, to)
	if err != nil {
		return err
	}
	p, err := h.pages.Page(r.Context(), name)
	if err != nil {
		return err
	}
	show := &web.Diff{Chrome: h.layout.pageChrome(r, name, "history"), Base: joinBase(p.Heads)}
	hunks, left, err := d.Hunks(r.Context(), web.MaxDiffLines)
	if err != nil {
		return err
	}
	show.Hunks, show.Left = web.DiffHunks(hunks), left
	show.Chrome.Title, show.Chrome.Missing = h.titles.shownTitle(name), !p.Live
	if d.To != nil {
		show.To = new(h.words.Revision(d.To))
	}
	edits, err := h.pages.Between(d)
	if err != nil {
		return err
	}
	show.Edits, show.Authors = len(edits), h.words.people(h.words.authorsOf(edits))
	old := []*storage.Commit{d.From, d.To}
	if len(edits) == 1 {
		show.Undo, old = edits[0].Hash.String(), old[1:]
	}
	for _, c := range old {
		if c != nil && !c.Erased && c.Kind == storage.KindPage && !(len(p.Heads) == 1 && p.Heads[0] == c.Hash) {
			show.Revert = append(show.Revert, h.words.Revision(c))
		}
	}
	if d.From != nil {
		show.From = new(h.words.Revision(d.From))
	}
	screen, err := h.renderer.formatDiff(r.Context(), d, show)
	if err != nil {
		return err
	}
	return h.layout.Respond(w, r, http.StatusOK, screen)
}

// renamedBy returns the present name of the page that a revision has renamed, and its name before. Both are empty
// for other revisions.
func (h *organizeHandler) renamedBy(name page.Name, rev storage.Hash) (present page.Name, before string, err error) {
	c, _, err := h.wiki.Pages.Revision(name, rev)
	if err != nil {
		return "", "", err
	}
	to, err := h.wiki.Pages.MovedBy(rev)
	switch {
	case err != nil:
		return "", "", err
	case to != "":
		before = server.ShownPath(c.Path)
	case c.From != nil && c.From.Path != c.Path:
		before = server.ShownPath(c.From.Path)
	default:
		return "", "", nil
	}
	place, err := h.wiki.Pages.Resolve(rev)
	switch {
	case err != nil:
		return "", "", err
	case len(place.Names) == 0:
		return "", "", fmt.Errorf("rename %q back: %w", name, page.ErrNoPage)
	case slices.Contains(place.Names, name):
		return name, before, nil
	}
	return place.Names[0], before, nil
}

// DeletedPage serves GET /-/deleted.
func (h *historyHandler) DeletedPage(w http.ResponseWriter, r *http.Request) error {
	before, err := server.ArrivalOf(r)
	if err != nil {
		return err
	}
	pages, before, err := h.pages.NewestDeleted(before, historyLength)
	if err != nil {
		return err
	}
	show := &web.Recent{Chrome: h.layout.Chrome(r, h.lang.T("Deleted pages"))}
	var notices []web.Notice
	offered := map[page.Name]bool{}
	for _, p := range pages {
		c, _, err := h.pages.Revision(p.Name, p.Heads[0].Hash)
		if err != nil {
			return err
		}
		if folder := subtree.DeletedBy(c, p.Name); !offered[folder] {
			offer := h.notices.deletedFolderNotices(p.Name, c)
			offered[folder] = len(offer) > 0
			notices = append(notices, offer...)
		}
		rev := h.words.Revision(c)
		rev.Page = withFolder(p.Name, h.lastTitle(r.Context(), p.Name, c))
		day := dayOf(&show.Days, rev, readerZone(r))
		day.Items = append(day.Items, rev)
	}
	if before != 0 {
		show.NextURL = "/-/deleted?cursor=" + server.CursorOf(before)
	}
	if len(notices) > 0 {
		return h.layout.Respond(w, r, http.StatusOK, screens.DeletedWithFolders{RecentData: show, Notices: notices})
	}
	return h.layout.Respond(w, r, http.StatusOK, screens.Deleted(show))
}

// dayOf returns the reader's day of a revision, which may be a new one at the end of days.
func dayOf(days *[]web.Day, rev web.Revision, zone *time.Location) *web.Day {
	date := func(t web.Time) string { return t.In(zone).Format(time.DateOnly) }
	if n := len(*days); n == 0 || date((*days)[n-1].Time) != date(rev.Time) {
		*days = append(*days, web.Day{Time: rev.Time})
	}
	return &(*days)[len(*days)-1]
}

// ConflictsPage serves GET /-/conflicts.
func (h *conflictHandler) ConflictsPage(w http.ResponseWriter, r *http.Request) error {
	pages, next, err := h.wiki.Pages.Conflicts(r.Context(), r.URL.Query().Get("cursor"), conflictsLength)
	if err != nil {
		return err
	}
	show := &web.List{
		Chrome: h.layout.Chrome(r, h.lang.T("Conflicts")), Empty: h.lang.T("No page is in conflict."),
		Intro: h.lang.T("Several people changed the same lines of these pages. All versions are kept. Open a page to choose the text that stays."),
	}
	show.Chrome.Active = "conflicts"
	for _, p := range pages {
		newest, address := p.Newest(), server.PageURL(p.Name)
		when := web.At(newest.Author.When())
		show.Items = append(show.Items, web.ListItem{
			Link: web.Link{URL: address, Text: h.titles.titleInFolder(p.Name)}, Time: &when,
			Note: h.lang.T("%d versions, the newest by %s", p.Distinct, h.words.author(&storage.Commit{Author: newest.Author})),
		})
	}
	if next != "" {
		show.NextURL = "/-/conflicts?cursor=" + url.QueryEscape(next)
	}
	if !r.URL.Query().Has("cursor") {
		if err := h.addMergesToCheck(r, show, r.URL.Query().Get("warnings")); err != nil {
			return err
		}
	}
	screen, err := h.conflictsScreen(r, show)
	if err != nil {
		return err
	}
	return h.layout.Respond(w, r, http.StatusOK, screen)
}

// spreadWords describes how many nodes hold a revision, unless all do.
func (h *readingHandler) spreadWords(s server.NodesEntry) string {
	switch others := s.Of - s.Have; {
	case others <= 0:
		return ""
	case s.Have <= 1 && h.mesh.cachedState().carried == 0:
		return h.lang.T("The other %d nodes get it when they are back.", others)
	default:
		return h.lang.T("It is on %d of %d nodes so far.", s.Have, s.Of)
	}
}
