package oldwiki

import (
	"strings"
	"unicode"

	"github.com/erwik/erwik/wiki/importer/draft"
)

// Markup is the language of an engine's pages. Its methods are called concurrently, once everything was added.
type Markup interface {
	// Convert returns the HTML of a revision.
	Convert(d *draft.Draft, p *Page, text string) string
	// Visible returns the words that the engine shows of a revision. It measures Convert, so it must not use it.
	Visible(p *Page, text string) (string, error)
	// SectionID returns the anchor for the words of a heading that repeats so many earlier ones. For the fragment of
	// a link, it returns the anchor to which that leads.
	SectionID(words string, repeats int) string
}

// WithoutSigns replaces the characters of which markup is made, so that a further reading sees only words.
func WithoutSigns(text string) string {
	return strings.Map(func(r rune) rune {
		if r <= unicode.MaxASCII && !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			return ' '
		}
		return r
	}, text)
}
