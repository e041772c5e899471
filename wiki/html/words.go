package html

import (
	"bytes"
	"cmp"
	"html/template"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/problem"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// This file puts errors, people and measures into the reader's language.

// wordsOf returns the detail of an error and its advice in the reader's language.
func (w wording) wordsOf(err error) (detail, next string) {
	e := problem.Of(err)
	return w.lang.Translate(e.Detail), w.lang.Translate(e.Next)
}

// explain translates words that have no key, such as a field of a released error.
func (w wording) explain(words string) string {
	return w.lang.Explain(strings.TrimPrefix(words, "wiki: "))
}

// sentence makes a sentence of words that have no key.
func (w wording) sentence(words string) string { return w.asSentence(w.explain(words)) }

// asSentence gives translated words a capital and a full stop.
func (w wording) asSentence(words string) string {
	if words == "" {
		return ""
	}
	first, size := utf8.DecodeRuneInString(words)
	words = string(unicode.ToUpper(first)) + words[size:]
	if last, _ := utf8.DecodeLastRuneInString(words); strings.ContainsRune(".!?。！？", last) {
		return words
	}
	return w.lang.T("%s.", words)
}

// problemTitle returns the heading of the page about a problem.
func (w wording) problemTitle(p *server.Problem) string {
	switch {
	case w.lang == i18n.English:
		return p.Title
	case p.Status == http.StatusNotFound:
		return w.lang.T("Not Found")
	case p.Status == http.StatusUnauthorized, p.Status == http.StatusForbidden:
		return w.lang.T("Not allowed")
	case p.Status == http.StatusServiceUnavailable, p.Status == http.StatusTooManyRequests:
		return w.lang.T("Not possible at the moment")
	case p.Status >= http.StatusInternalServerError:
		return w.lang.T("This node has a problem")
	}
	return w.lang.T("That did not work")
}

// anonymous is the author of an edit that was saved without a name.
const anonymous = "anonymous"

// person is how a filter calls the author of an edit, in all languages.
func person(name string) string {
	if name == anonymous {
		return "Anonymous"
	}
	return name
}

// author is how a sentence calls the author of a commit.
func (w wording) author(c *storage.Commit) string {
	if user := scoped.UserOf(c); user != "" {
		return cmp.Or(w.users.DisplayName(user), c.Author.Name)
	}
	if c.Author.Name == anonymous {
		return w.lang.T("Anonymous")
	}
	return c.Author.Name
}

// writers returns the author of a commit, and those who have written it together with them.
func (w wording) writers(c *storage.Commit) []string {
	names := []string{w.author(c)}
	for _, other := range coedit.MarkOf(c).CoAuthors {
		switch {
		case other.User != "":
			names = append(names, cmp.Or(w.users.DisplayName(other.User), other.Name))
		case other.Name == anonymous:
			names = append(names, w.lang.T("Anonymous"))
		case w.principal.Accounts:
			names = append(names, w.lang.T("%s (not logged in)", other.Name))
		default:
			names = append(names, other.Name)
		}
	}
	return names
}

// byline is the writers of a commit, or its author with its sender if that is somebody else.
func (w wording) byline(c *storage.Commit) string {
	if coedit.IsMarked(c) {
		return w.lang.List(w.writers(c))
	}
	if sender := scoped.SenderOf(c).Name; sender != "" && sender != c.Author.Name {
		return w.lang.T("%s (sent by %s)", w.author(c), sender)
	}
	return w.author(c)
}

// authorsOf returns who made the commits, each once, in the order of their names.
func (w wording) authorsOf(commits []*storage.Commit) []string {
	var names []string
	for _, c := range commits {
		if name := w.author(c); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// maxPeople is how many names a sentence lists.
const maxPeople = 3

// people lists names for a sentence.
func (w wording) people(names []string) string {
	if more := len(names) - maxPeople; more > 0 {
		names = append(names[:maxPeople:maxPeople], w.lang.T("%d others", more))
	}
	return w.lang.List(names)
}

// took is [web.Took] with the language's decimal sign.
func (w wording) took(ms float64) string {
	return strings.Replace(web.Took(ms), ".", w.lang.DecimalSign(), 1)
}

// span writes a time for readers.
func (w wording) span(d time.Duration) string {
	switch {
	case d < time.Minute:
		return w.lang.T("some seconds")
	case d < time.Hour:
		return w.lang.T("%d min", int(d.Minutes()))
	case d < 48*time.Hour:
		return w.lang.T("%d h", int(d.Hours()))
	}
	return w.lang.T("%d days", int(d.Hours()/24))
}

// zoneCookie holds the reader's distance from UTC. The script of each page sets it.
const zoneCookie = "erwik_zone"

// readerZone returns the time zone of the browser, or UTC.
func readerZone(r *http.Request) *time.Location {
	cookie, err := r.Cookie(zoneCookie)
	if err != nil {
		return time.UTC
	}
	return zoneAt(cookie.Value, time.UTC)
}

// zoneAt returns the zone that lies some minutes east of UTC, or another for any other text.
func zoneAt(east string, otherwise *time.Location) *time.Location {
	const farthest = 14 * 60
	minutes, err := strconv.Atoi(east)
	if err != nil || minutes < -farthest || minutes > farthest {
		return otherwise
	}
	return time.FixedZone("", minutes*60)
}

// translateDocument replaces the few words that the renderer adds to a text.
func (r textRenderer) translateDocument(doc *markdown.Document) {
	if r.lang == i18n.English {
		return
	}
	for _, own := range [][3]string{
		{"<summary>", i18n.Mark("Properties"), "</summary>\n<dl>"},
		{"<summary>", i18n.Mark("Properties"), "</summary>\n<pre>"},
		{`<input aria-label="`, i18n.Mark("Done"), `"`},
		{` title="`, i18n.Mark("Ambiguous link: it could also mean"), " "},
		{`<p class="notice">`, i18n.Mark("This page is too complex to format, so it is shown as plain text."), "</p>"},
	} {
		translated := own[0] + template.HTMLEscapeString(r.lang.T(own[1])) + own[2]
		doc.HTML = bytes.ReplaceAll(doc.HTML, []byte(own[0]+own[1]+own[2]), []byte(translated))
	}
}
