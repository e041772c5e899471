package search

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/erwik/erwik/internal/lib/textfragment"
)

const (
	maxQuery      = 500 // bytes
	maxQueryParts = 64
	// minQuestion is the number of plain words from which on a query is read as a question.
	minQuestion = 3
)

// ErrTooLong means that a query is refused for its length.
var ErrTooLong = errors.New("the query is too long")

// part is a word, a phrase or a filter of a query.
type part struct {
	filter string // tag, in, by or empty
	value  string // as it was written
	terms  []string
	symbol string // the term with its symbols, such as c++ or -d, or ""
	phrase bool   // it was quoted
	not    bool   // pages with it are left out
	hash   bool   // it is a tag, such as #shop
	filler bool   // a stop word of a question, which pages need not have

	pieces []piece // of words without spaces between them
}

// isWord reports whether a part is text that a partial match may lack.
func (p part) isWord() bool { return p.filter == "" && !p.phrase && !p.not && !p.hash }

// query is what a reader asks for.
type query struct {
	parts    []part
	question bool
	runOn    bool // a part has so many characters without spaces that it may be several words
}

func parse(text string) (q query, err error) {
	if len(text) > maxQuery {
		return q, fmt.Errorf("%w: it has %d bytes, and may have %d", ErrTooLong, len(text), maxQuery)
	}
	for text = strings.TrimLeftFunc(strings.TrimSpace(text), textfragment.EndsWord); text != ""; text = strings.TrimLeftFunc(text, textfragment.EndsWord) {
		var p part
		if p, text = cutPart(text); len(p.terms) > 0 || p.filter != "" && p.value != "" {
			q.parts = append(q.parts, p)
		}
	}
	if len(q.parts) > maxQueryParts {
		return q, fmt.Errorf("%w: it has %d words, and may have %d; a phrase in quotes counts as one", ErrTooLong, len(q.parts), maxQueryParts)
	}
	words := slices.DeleteFunc(slices.Clone(q.parts), func(p part) bool { return !p.isWord() })
	q.question = len(words) >= minQuestion
	if q.question && slices.ContainsFunc(words, func(p part) bool { return !isStopWord(p.value) }) {
		for i, p := range q.parts {
			q.parts[i].filler = p.isWord() && isStopWord(p.value)
		}
	}
	q.cutPieces()
	return q, nil
}

// cutPart reads the first part of a query that does not begin with a space.
func cutPart(text string) (p part, rest string) {
	whole := text
	if len(text) > 1 && text[0] == '-' && text[1] != '-' {
		p.not, text = true, text[1:]
	}
	if name, value, found := strings.Cut(text, ":"); found && slices.Contains([]string{"tag", "in", "by"}, strings.ToLower(name)) {
		p.filter, text = strings.ToLower(name), value
	}
	if text, p.phrase = strings.CutPrefix(text, `"`); p.phrase {
		p.value, rest, _ = strings.Cut(text, `"`)
	} else {
		ends := textfragment.EndsWord
		if p.filter != "" { // the name of a folder may have punctuation
			ends = unicode.IsSpace
		}
		end := strings.IndexFunc(text+" ", ends)
		p.value, rest = text[:end], text[end:]
	}
	p.hash = p.filter == "" && !p.phrase && strings.HasPrefix(p.value, "#") && strings.ContainsFunc(p.value, unicode.IsLetter)
	p.terms = strings.Fields(folded(p.value))
	if written := whole[:len(whole)-len(rest)]; p.filter == "" {
		for w := range words(written) {
			p.symbol = withSymbols(written, w)
			break
		}
	}
	return p, rest
}

// literal returns the terms of the query as a page has them if the query was copied from it.
func (q query) literal() (terms []string) {
	for _, p := range q.parts {
		if p.filter == "" {
			terms = append(terms, p.terms...)
		}
	}
	return terms
}

// WithFolders returns a query whose filters "in:" name the folders that present returns for them, unless that is "".
func WithFolders(text string, present func(folder string) string) string {
	if len(text) > maxQuery {
		return text
	}
	var b strings.Builder
	for rest := text; rest != ""; {
		begin := strings.TrimLeftFunc(rest, textfragment.EndsWord)
		b.WriteString(rest[:len(rest)-len(begin)])
		p, after := cutPart(begin)
		written := begin[:len(begin)-len(after)]
		if p.filter == "in" {
			if to := present(strings.Trim(p.value, "/")); to != "" && !strings.Contains(to, `"`) {
				key, _, _ := strings.Cut(written, ":")
				written = key + `:"` + to + `"`
			}
		}
		b.WriteString(written)
		rest = after
	}
	return b.String()
}
