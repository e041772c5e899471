package history

import (
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

const (
	recentLength = 200 // changes on a page of recent changes
	maxByPerson  = 10  // entries of one author's group that are visible without unfolding it
)

// Recent serves GET /-/recent: about recentLength of the newest changes, grouped by day and author. ?in= limits them to
// a folder, and ?author= to an author. A long run of changes, such as an import, is folded into one line, so that it
// does not push everything else off the screen.
func (h *Handler) Recent(w http.ResponseWriter, r *http.Request) error {
	if h.Wiki.RedirectFilter(w, r, "in") {
		return nil
	}
	before, err := server.ArrivalOf(r)
	if err != nil {
		return err
	}
	filter := filterOf(r)
	show := &web.Recent{Chrome: h.Layout.Chrome(r, filter.title(h.Lang)), Filtered: filter != changeFilter{}}
	show.Chrome.Active, show.Chrome.Feed = "recent", "/-/recent.atom"+filter.query("")
	changes := h.readChanges(filter, before)
	for shown := 0; shown < recentLength; {
		run, all, err := changes.nextRun()
		if err != nil {
			return err
		}
		if len(run) == 0 {
			break
		}
		if all != nil {
			h.showLongRun(&show.Days, run, all, filter, layout.ReaderZone(r))
		} else {
			h.showRun(&show.Days, run, filter, layout.ReaderZone(r))
		}
		shown += len(run)
	}
	h.showTitles(show.Days)
	next, err := changes.cursor()
	if err != nil {
		return err
	}
	if next != "" {
		show.NextURL = "/-/recent" + filter.query(next)
	}
	return h.Layout.Respond(w, r, http.StatusOK, screens.Recent(show))
}

// showRun adds the changes in run to days, the list of recent changes, under their dates in the given time zone.
// Consecutive changes by one author share a group, whose heading links to that author's changes within the folder of
// filter.
func (h *Handler) showRun(days *[]web.Day, run []storage.Revision, filter changeFilter, zone *time.Location) {
	for _, c := range run {
		rev := h.listed(c.Commit)
		day := dayOf(days, rev, zone)
		own := "/-/recent" + changeFilter{filter.folder, scoped.Byline(filterName(c.Author.Name), c.Commit)}.query("")
		if n := len(day.People); n == 0 || day.People[n-1].URL != own {
			day.People = append(day.People, web.Person{Name: rev.Author, URL: own})
		}
		by := &day.People[len(day.People)-1]
		addChange(by, rev, c.Commit)
		by.What = h.whatChanged(slices.Concat(by.Items, by.More))
	}
}

// listed describes a change for the list. The deletion of a rename is listed only if the reader may not see the new name.
func (h *Handler) listed(c *storage.Commit) web.Revision {
	rev := h.Words.Revision(c)
	if rev.Deleted {
		rev.MovedAway, _ = h.Wiki.Pages.WasRenamed([]storage.Hash{c.Hash}) // the page's address shows an error
	}
	return rev
}

// whatChanged returns the heading for one author's group of changes, such as "changed 3 pages and 1 file". It
// overwrites the elements of changes, so the caller must pass a copy.
func (h *Handler) whatChanged(changes []web.Revision) string {
	all := len(changes)
	pages := len(slices.DeleteFunc(changes, func(r web.Revision) bool { return r.File }))
	return h.Lang.T("changed %s", h.Words.PagesAndFiles(pages, all-pages))
}

// showLongRun adds a long run of changes, such as an import, to days as one folded group. The group's heading comes
// from the summary of the whole run. Unfolding it reveals the newest changes, given in run, and a link to the rest. The
// group is dated, in the given time zone, by when the changes were committed, because imported changes keep their
// authors' old dates.
func (h *Handler) showLongRun(days *[]web.Day, run []storage.Revision, all *runSummary, filter changeFilter, zone *time.Location) {
	by := web.Person{
		Name: all.people(h.Lang), What: all.what(h.Lang), Left: all.changes - len(run),
		LeftURL: "/-/recent" + filter.query(server.CursorOf(run[len(run)-1].Arrival)),
	}
	var newest web.Revision
	for i, c := range run {
		rev := h.listed(c.Commit)
		rev.Time = web.At(c.Committer.When()) // an import keeps the old dates
		if addChange(&by, rev, c.Commit); i == 0 {
			newest = rev
		}
	}
	by.Items, by.More = nil, append(by.Items, by.More...)
	day := dayOf(days, newest, zone)
	day.People = append(day.People, by)
}

// addChange adds rev, the list entry for the commit c, to one author's group in the list of recent changes. Changes
// must be added newest first. If the group already has an entry for the page, that entry is extended to cover c.
// Entries beyond the first maxByPerson go into the group's folded part.
func addChange(by *web.Person, rev web.Revision, c *storage.Commit) {
	switch newest := newestOf(by, rev.Page); {
	case newest != nil:
		joinEdits(newest, c)
	case len(by.Items) < maxByPerson:
		by.Items = append(by.Items, rev)
	default:
		by.More = append(by.More, rev)
	}
}

// newestOf returns the entry for the given page in one author's group of recent changes, whether it is visible or
// folded, or nil if the group has none. The caller may modify the entry through the pointer.
func newestOf(by *web.Person, page string) *web.Revision {
	for _, list := range [][]web.Revision{by.Items, by.More} {
		if at := slices.IndexFunc(list, func(r web.Revision) bool { return r.Page == page }); at >= 0 {
			return &list[at]
		}
	}
	return nil
}

// joinEdits folds an earlier commit of the same page into an entry of the list of recent changes. It increments the
// entry's edit count, and makes its link show the combined diff, or the page itself if that commit created it. The
// entry of a deletion keeps its link.
func joinEdits(newest *web.Revision, earlier *storage.Commit) {
	newest.Edits = max(newest.Edits, 1) + 1
	if newest.Deleted {
		return
	}
	if newest.DiffURL = newest.PageURL; len(earlier.Parents) > 0 { // otherwise all of the page is new
		newest.DiffURL += "?diff=" + earlier.Parents[0].String() + ".." + newest.Hash
	}
}

// showTitles replaces the names of pages in days, a list of changes, with their present titles. Call it last, because
// entries are grouped by name. Deletions get the last part of the name, since another page may have taken it by now.
// The template adds each folder as a hint.
func (h *Handler) showTitles(days []web.Day) {
	retitle := func(changes []web.Revision) {
		for i, c := range changes {
			switch name := page.Name(c.Page); {
			case c.File:
				changes[i].FileName = name.Title()
			case c.Deleted:
				changes[i].Page = name.Title()
			default:
				changes[i].Page = h.Titles.Of(name)
			}
		}
	}
	for _, day := range days {
		for _, by := range day.People {
			retitle(by.Items)
			retitle(by.More)
		}
	}
}
