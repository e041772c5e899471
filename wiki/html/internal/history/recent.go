package history

import (
	"net/http"
	"slices"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/html/internal/layout"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/internal/screens"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

const (
	recentLength = 200 // changes on a page of recent changes
	maxByPerson  = 10  // pages of a run of one author that are shown at once
)

// Recent serves GET /-/recent?in=&author=.
func (h *Handler) Recent(w http.ResponseWriter, r *http.Request) error {
	before, err := server.ArrivalOf(r)
	if err != nil {
		return err
	}
	filter := filterOf(r)
	show := &web.Recent{Chrome: h.layout.Chrome(r, filter.title(h.lang)), Filtered: filter != changeFilter{}}
	show.Chrome.Active, show.Chrome.Feed = "recent", "/-/recent.atom"+filter.query("")
	changes := h.readChanges(filter, before)
	for shown := 0; shown < recentLength; {
		row, all, err := changes.row()
		if err != nil {
			return err
		}
		if len(row) == 0 {
			break
		}
		if all != nil {
			h.showMany(&show.Days, row, all, filter, layout.ReaderZone(r))
		} else {
			h.showRow(&show.Days, row, filter, layout.ReaderZone(r))
		}
		shown += len(row)
	}
	h.showTitles(show.Days)
	next, err := changes.cursor()
	if err != nil {
		return err
	}
	if next != "" {
		show.NextURL = "/-/recent" + filter.query(next)
	}
	return h.layout.Respond(w, r, http.StatusOK, screens.Recent(show))
}

// showRow adds changes to the people who made them.
func (h *Handler) showRow(days *[]web.Day, row []storage.Revision, filter changeFilter, zone *time.Location) {
	for _, c := range row {
		rev := h.words.Revision(c.Commit)
		day := dayOf(days, rev, zone)
		own := "/-/recent" + changeFilter{filter.folder, scoped.Byline(person(c.Author.Name), c.Commit)}.query("")
		if n := len(day.People); n == 0 || day.People[n-1].URL != own {
			day.People = append(day.People, web.Person{Name: rev.Author, URL: own})
		}
		by := &day.People[len(day.People)-1]
		addChange(by, rev, c.Commit)
		by.What = h.whatChanged(slices.Concat(by.Items, by.More))
	}
}

// whatChanged counts the pages and the files among changes.
func (h *Handler) whatChanged(changes []web.Revision) string {
	all := len(changes)
	pages := len(slices.DeleteFunc(changes, func(r web.Revision) bool { return r.File }))
	return h.lang.T("changed %s", h.words.PagesAndFiles(pages, all-pages))
}

// showMany adds an import or the like as one line. Row has its newest changes.
func (h *Handler) showMany(days *[]web.Day, row []storage.Revision, all *many, filter changeFilter, zone *time.Location) {
	by := web.Person{
		Name: all.people(h.lang), What: all.what(h.lang), Left: all.changes - len(row),
		LeftURL: "/-/recent" + filter.query(server.CursorOf(row[len(row)-1].Arrival)),
	}
	var newest web.Revision
	for i, c := range row {
		rev := h.words.Revision(c.Commit)
		rev.Time = web.At(c.Committer.When()) // an import keeps the old dates
		if addChange(&by, rev, c.Commit); i == 0 {
			newest = rev
		}
	}
	by.Items, by.More = nil, append(by.Items, by.More...)
	day := dayOf(days, newest, zone)
	day.People = append(day.People, by)
}

// addChange adds a change to those of a person. Several edits of a page are one item.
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

// newestOf returns the edits of a page in a run of one author, or nil.
func newestOf(by *web.Person, page string) *web.Revision {
	for _, list := range [][]web.Revision{by.Items, by.More} {
		if at := slices.IndexFunc(list, func(r web.Revision) bool { return r.Page == page }); at >= 0 {
			return &list[at]
		}
	}
	return nil
}

// joinEdits lets an item of a list stand for an earlier edit, too.
func joinEdits(newest *web.Revision, earlier *storage.Commit) {
	newest.Edits = max(newest.Edits, 1) + 1
	if newest.Deleted {
		return
	}
	if newest.DiffURL = newest.PageURL; len(earlier.Parents) > 0 { // otherwise all of the page is new
		newest.DiffURL += "?diff=" + earlier.Parents[0].String() + ".." + newest.Hash
	}
}

// showTitles puts titles in the place of names, in a finished list of changes.
func (h *Handler) showTitles(days []web.Day) {
	retitle := func(changes []web.Revision) {
		for i, c := range changes {
			if !c.Deleted { // another page may have its name by now
				changes[i].Page = h.titles.InFolder(page.Name(c.Page))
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
