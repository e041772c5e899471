package layout

import (
	"errors"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/web"
)

// Words puts errors, authors, counts and durations into the reader's language, so that all screens say the same thing
// in the same way.
type Words struct {
	principal *authz.Principal // the reader
	pages     *page.Service
	commits   ancestry.Commits
	users     userDirectory
	lang      i18n.Language
}

// userDirectory looks up the display name of an account by its user ID. The name is "" if the user has only a login.
type userDirectory interface {
	DisplayName(userID string) string
}

// Words returns the helper that puts errors, authors and measures into the reader's language.
func (l Layout) Words() Words {
	return Words{
		principal: &l.wiki.Principal,
		pages:     l.wiki.Pages,
		commits:   l.wiki.Store,
		users:     l.wiki,
		lang:      l.lang,
	}
}

// OfError returns two translated phrases about err: detail says what went wrong, and next what the reader can do.
// [Words.AsSentence] turns either into a sentence.
func (w Words) OfError(err error) (detail, next string) {
	e := server.RouteErrorOf(err)
	return w.lang.Translate(e.Detail), w.lang.Translate(e.Next)
}

// Explain translates an already formatted English message into the reader's language, such as the reason in a
// [page.NameError]. A text that matches no known message stays in English.
func (w Words) Explain(words string) string {
	return w.lang.Explain(words)
}

// Sentence translates an English phrase as [Words.Explain] does, and gives the result a capital and a full stop.
func (w Words) Sentence(words string) string { return w.AsSentence(w.Explain(words)) }

// AsSentence turns an already translated phrase into a sentence: it capitalizes the first letter, and adds the
// language's full stop unless the phrase ends in a full stop, "!" or "?". An empty phrase stays empty.
func (w Words) AsSentence(words string) string {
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

// AboutReaders translates err, the refusal of a move or copy. If the refusal is a [scoped.ChangeError], the result
// names the people who would gain or lose the right to read the text.
func (w Words) AboutReaders(err error) string {
	if change, ok := errors.AsType[*scoped.ChangeError](err); ok {
		return change.In(w.lang)
	}
	return w.Explain(err.Error())
}

// ListWarnings translates warnings, the English reasons to doubt an automatic merge, and joins them with semicolons
// into one sentence.
func (w Words) ListWarnings(warnings []string) string {
	return w.AsSentence(strings.Join(api.Map(warnings, w.Explain), "; "))
}

// PagesAndFiles returns a phrase such as "3 pages and 2 files" for the two counts. A count of 0 is left out.
func (w Words) PagesAndFiles(pages, files int) string {
	var counts []string
	if pages > 0 {
		counts = append(counts, w.lang.T("%d pages", pages))
	}
	if files > 0 {
		counts = append(counts, w.lang.T("%d files", files))
	}
	return w.lang.List(counts)
}

// ShownBacklinks is the most pages that the box "Linked from" lists beside a page.
const ShownBacklinks = 8

// LinkCount returns a sentence that says that n pages link to a page, or "" if n is 0. Callers stop counting at
// [ShownBacklinks], so from that number on the sentence says "Many pages".
func (w Words) LinkCount(n int) string {
	switch {
	case n == 0:
		return ""
	case n >= ShownBacklinks:
		return w.lang.T("Many pages link to it.")
	}
	return w.lang.T("%d pages link to it.", n)
}

// Took formats a duration of ms milliseconds, such as "1.5 ms" or "2.0 s", with the decimal sign of the reader's
// language.
func (w Words) Took(ms float64) string {
	return strings.Replace(web.Took(ms), ".", w.lang.DecimalSign(), 1)
}

// Span formats d roughly, rounded down to one unit: "some seconds", "5 min", "30 h" or, from 48 hours on, "2 days".
func (w Words) Span(d time.Duration) string {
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
