package layout

import (
	"errors"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/internal/problem"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/web"
)

type Words struct {
	principal *route.Principal // the reader
	pages     *page.Service
	users     userDirectory
	lang      i18n.Language
}

type userDirectory interface {
	DisplayName(userID string) string
}

func (l Layout) Words() Words {
	return Words{
		principal: &l.wiki.Principal,
		pages:     l.wiki.Pages,
		users:     l.wiki,
		lang:      l.lang,
	}
}

// OfError returns the detail of an error and its advice in the reader's language.
func (w Words) OfError(err error) (detail, next string) {
	e := problem.Of(err)
	return w.lang.Translate(e.Detail), w.lang.Translate(e.Next)
}

// Explain translates words that have no key, such as a field of a released error.
func (w Words) Explain(words string) string {
	return w.lang.Explain(strings.TrimPrefix(words, "wiki: "))
}

// Sentence makes a sentence of words that have no key.
func (w Words) Sentence(words string) string { return w.AsSentence(w.Explain(words)) }

// AsSentence gives translated words a capital and a full stop.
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

// AboutReaders translates an error that may name who would gain or lose the right to read.
func (w Words) AboutReaders(err error) string {
	if change, ok := errors.AsType[*scoped.ChangeError](err); ok {
		return change.In(w.lang)
	}
	return w.Explain(err.Error())
}

// ListWarnings joins the warnings of a merge to one sentence.
func (w Words) ListWarnings(warnings []string) string {
	return w.AsSentence(strings.Join(api.Map(warnings, w.Explain), "; "))
}

// PagesAndFiles names both numbers, unless they are 0.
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

// ShownBacklinks is how many pages h.Lang.T("Linked from") names beside a page.
const ShownBacklinks = 8

// LinkCount says how many pages link to a page that is missing, or will be.
func (w Words) LinkCount(n int) string {
	switch {
	case n == 0:
		return ""
	case n >= ShownBacklinks:
		return w.lang.T("Many pages link to it.")
	}
	return w.lang.T("%d pages link to it.", n)
}

// Took is [web.Took] with the language's decimal sign.
func (w Words) Took(ms float64) string {
	return strings.Replace(web.Took(ms), ".", w.lang.DecimalSign(), 1)
}

// Span writes a time for readers.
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
