package history

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// feedLength is how many entries a feed has.
const feedLength = 50

// atomFeed is the root element of an Atom feed (RFC 4287), in the form that encoding/xml writes.
type atomFeed struct {
	XMLName xml.Name    `xml:"http://www.w3.org/2005/Atom feed"`
	ID      string      `xml:"id"`
	Title   string      `xml:"title"`
	Updated string      `xml:"updated"`
	Links   []atomLink  `xml:"link"`
	Entries []atomEntry `xml:"entry"`
}

// atomLink is a link element of an Atom feed. Rel is "self" for the feed's own address, or "alternate" for the matching
// screen.
type atomLink struct {
	Rel  string `xml:"rel,attr"`
	Type string `xml:"type,attr"`
	Href string `xml:"href,attr"`
}

// atomEntry is one entry of an Atom feed: a single change, or a long run of changes such as an import. Feed readers
// recognize an entry that they have seen by its ID.
type atomEntry struct {
	ID      string   `xml:"id"`
	Title   string   `xml:"title"`
	Updated string   `xml:"updated"`
	Author  string   `xml:"author>name"`
	Summary string   `xml:"summary"`
	Link    atomLink `xml:"link"`
}

// Feed serves GET /-/recent.atom, the newest feedLength changes as an Atom feed, with the same filters ?in= and
// ?author= as [Handler.Recent]. A long run of changes, such as an import, is one entry. The ETag changes with each
// commit and erasure, so polling an unchanged wiki reads no history. Feeds are English, so h must be made for that
// language.
func (h *Handler) Feed(w http.ResponseWriter, r *http.Request) error {
	if h.Wiki.RedirectFilter(w, r, "in") {
		return nil
	}
	etag := fmt.Sprintf(`"%.12s-%d%s%s"`, h.Wiki.Store.Node(), h.Wiki.Store.LastArrival(), h.Wiki.Principal.User, h.Wiki.Pages.Erasures().Now().Tag)
	header := w.Header()
	header.Set("ETag", etag)
	header["Cache-Control"] = server.ValueNoCache
	if match := r.Header.Get("If-None-Match"); match != "" && server.ETagMatches(match, etag) {
		w.WriteHeader(http.StatusNotModified)
		return nil
	}
	filter, site := filterOf(r), "http://"+cmp.Or(r.Host, "localhost")
	if server.Secure(r) {
		site = "https://" + cmp.Or(r.Host, "localhost")
	}
	address := site + "/-/recent.atom" + filter.query("")
	feed := &atomFeed{
		ID:    "urn:erwik:recent:" + h.Wiki.Node.String() + ":" + url.QueryEscape(filter.query("")), // the same under every host name
		Title: h.Layout.Site() + ": " + filter.title(h.Lang), Updated: atomTime(0),
		Links: []atomLink{{"self", "application/atom+xml", address}, {"alternate", "text/html", site + "/-/recent" + filter.query("")}},
	}
	changes := h.readChanges(filter, 0)
	for len(feed.Entries) < feedLength {
		run, all, err := changes.nextRun()
		if err != nil {
			return err
		}
		if all != nil && all.cut { // its oldest change, and so its id, is not known yet; the next answer reads on
			header.Del("ETag")
			break
		}
		if len(run) == 0 {
			break
		}
		if all != nil {
			feed.Entries = append(feed.Entries, entryOfRun(run, all, site, filter))
			continue
		}
		for _, c := range run[:min(len(run), feedLength-len(feed.Entries))] {
			entry, err := h.entryOf(r, c.Commit, site)
			if err != nil {
				return err
			}
			feed.Entries = append(feed.Entries, entry)
		}
	}
	if len(feed.Entries) > 0 {
		feed.Updated = feed.Entries[0].Updated
	}
	var body bytes.Buffer
	body.WriteString(xml.Header)
	if err := xml.NewEncoder(&body).Encode(feed); err != nil {
		return fmt.Errorf("write the feed: %w", err)
	}
	header.Set("Content-Type", "application/atom+xml; charset=utf-8")
	server.Answer(w, r, http.StatusOK, body.Bytes())
	return nil
}

// entryOf returns the feed entry for the commit c. site is the scheme and host for its link, such as
// "https://wiki.example". An edit links to its difference; a file, a rename or a deletion links to the file or page.
func (h *Handler) entryOf(r *http.Request, c *storage.Commit, site string) (atomEntry, error) {
	rev := h.Words.Revision(c)
	if !rev.File {
		if err := h.describeEdits(r.Context(), page.Name(rev.Page), []*web.Revision{&rev}); err != nil {
			return atomEntry{}, err
		}
	}
	address := rev.DiffURL
	if rev.File || rev.From != "" || rev.Deleted {
		address = rev.PageURL
	}
	return atomEntry{
		ID: entryID(c.Hash), Title: rev.Page, Updated: atomTime(c.Committer.Time), Author: rev.Author, Summary: rev.What(),
		Link: atomLink{"alternate", "text/html", site + address},
	}, nil
}

// entryOfRun returns the single feed entry for a long run of changes, such as an import. It takes the run's newest
// changes and a summary of the whole run. The entry links to the filtered list of recent changes; site is the link's
// scheme and host. Its ID comes from the oldest commit, so that a running import does not appear as a new entry at each
// poll.
func entryOfRun(run []storage.Revision, all *runSummary, site string, filter changeFilter) atomEntry {
	who := all.people(i18n.English)
	return atomEntry{
		ID: entryID(all.oldest.Hash), Title: who + " " + all.what(i18n.English), Updated: atomTime(run[0].Committer.Time), Author: who, Summary: all.message,
		Link: atomLink{"alternate", "text/html", site + "/-/recent" + filter.query(server.CursorOf(run[0].Arrival+1))},
	}
}

// entryID returns the ID of the feed entry for commit. It depends only on the hash, so all nodes give a change the same
// ID.
func entryID(commit storage.Hash) string { return "urn:erwik:" + commit.String() }

// atomTime formats seconds, a Unix time, in the format of RFC 3339, which Atom requires.
func atomTime(seconds int64) string {
	return storage.Ident{Time: seconds}.When().Format(time.RFC3339)
}
