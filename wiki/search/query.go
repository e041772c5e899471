package search

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/blevesearch/bleve/v2"
	"github.com/blevesearch/bleve/v2/search/query"

	"github.com/erwik/erwik/wiki/page"
)

const (
	maxQuery = 500 // bytes of a query that are read
	maxTerms = 16  // words of a query that count
	// MaxFound is how many results of a query can be reached.
	MaxFound = 10_000
)

// Result is a page that was found.
type Result struct {
	Name    page.Name `json:"path"`
	Title   string    `json:"title"`
	Snippet string    `json:"snippet"` // escaped HTML, with <mark>
}

// Search returns the pages that match a query, the best first, after the first skip
// ones. Total is how many match. See the package comment for the language.
func (x *Index) Search(ctx context.Context, text string, skip, limit int) (results []Result, total int, err error) {
	parts := parse(text)
	if len(parts) == 0 || skip >= MaxFound {
		return nil, 0, nil
	}
	found, err := x.find(ctx, parts, false, skip, limit)
	if err == nil && found.Total == 0 {
		found, err = x.find(ctx, parts, true, skip, limit)
	}
	if words := onlyWords(parts); err == nil && found.Total == 0 && len(words) > 1 {
		found, err = x.findAny(ctx, words, skip, limit)
	}
	if err != nil {
		return nil, 0, fmt.Errorf("search %.80q: %w", text, err)
	}
	for _, hit := range found.Hits {
		r, err := x.result(ctx, page.Name(hit.ID), parts)
		if err != nil {
			return nil, 0, err
		}
		if r != nil {
			results = append(results, *r)
		}
	}
	return results, int(found.Total), nil
}

// onlyWords returns parts if none is a filter or a phrase, else nothing.
func onlyWords(parts []part) []part {
	if slices.ContainsFunc(parts, func(p part) bool { return p.filter != "" || p.phrase }) {
		return nil
	}
	return parts
}

// findAny finds the pages that have one of the words, or a similar one.
func (x *Index) findAny(ctx context.Context, words []part, skip, limit int) (*bleve.SearchResult, error) {
	any := make([]query.Query, len(words))
	for i, p := range words {
		any[i] = p.query(true)
	}
	return x.run(ctx, bleve.NewDisjunctionQuery(any...), skip, limit)
}

// find runs a query. With typos, similar words match too.
func (x *Index) find(ctx context.Context, parts []part, typos bool, skip, limit int) (*bleve.SearchResult, error) {
	all := bleve.NewBooleanQuery()
	all.AddMust(bleve.NewMatchAllQuery()) // in case that all parts leave pages out
	for _, p := range parts {
		if p.not {
			all.AddMustNot(p.query(false))
		} else {
			all.AddMust(p.query(typos))
		}
	}
	return x.run(ctx, all, skip, limit)
}

func (x *Index) run(ctx context.Context, q query.Query, skip, limit int) (found *bleve.SearchResult, err error) {
	request := bleve.NewSearchRequestOptions(q, limit, skip, false)
	request.SortBy([]string{"-_score", "_id"})
	err = x.use(func(index bleve.Index) (err error) {
		found, err = index.SearchInContext(ctx, request)
		return err
	})
	return found, err
}

// part is a word, a phrase or a filter of a query.
type part struct {
	filter string // tag, in, by or empty
	value  string // of a filter, as it was written
	terms  []string
	phrase bool // it was quoted
	not    bool // pages with it are left out
	hash   bool // it is a tag, such as #shop
}

// parse splits a query into its parts.
func parse(text string) (parts []part) {
	text = text[:min(len(text), maxQuery)]
	for text = strings.TrimSpace(text); text != "" && len(parts) < maxTerms; text = strings.TrimSpace(text) {
		var p part
		if len(text) > 1 && text[0] == '-' && strings.IndexByte("- \t\n", text[1]) < 0 {
			p.not, text = true, text[1:]
		}
		for _, name := range []string{"tag", "in", "by"} {
			if rest, ok := strings.CutPrefix(strings.ToLower(text[:min(len(text), len(name)+1)]), name+":"); ok && rest == "" {
				p.filter, text = name, text[len(name)+1:]
				break
			}
		}
		if rest, ok := strings.CutPrefix(text, `"`); ok {
			p.phrase = true
			p.value, text, _ = strings.Cut(rest, `"`)
		} else if i := strings.IndexAny(text, " \t\n"); i >= 0 {
			p.value, text = text[:i], text[i:]
		} else {
			p.value, text = text, ""
		}
		p.hash = p.filter == "" && !p.phrase && p.value[:1] == "#" && strings.ContainsFunc(p.value, unicode.IsLetter)
		p.phrase = p.phrase || p.not // only the word itself is left out
		p.terms = strings.Fields(folded(p.value))
		if len(p.terms) > 0 || p.filter != "" && p.value != "" {
			p.terms = p.terms[:min(len(p.terms), maxTerms)]
			parts = append(parts, p)
		}
	}
	return parts
}

// The weights of the fields in which a word is found.
var fields = map[string]float64{"Name": 8, "Title": 5, "Text": 1}

// tagWeight is the weight of a word that is a tag of the page.
const tagWeight = 5

func (p part) query(typos bool) query.Query {
	switch {
	case p.filter == "tag", p.hash && !typos: // without such a tag, #shop is a word
		return exactly("Tags", fold(strings.TrimPrefix(p.value, "#")))
	}
	switch p.filter {
	case "in":
		return exactly("Folders", strings.ToLower(strings.Trim(p.value, "/")))
	case "by":
		return query.NewPhraseQuery(p.terms, "Author")
	}
	var any []query.Query
	for field, weight := range fields {
		any = append(any, p.inField(field, weight, typos)...)
	}
	if len(p.terms) == 1 && !p.phrase {
		tag := bleve.NewTermQuery(p.terms[0])
		tag.SetField("Tags")
		tag.SetBoost(tagWeight)
		any = append(any, tag)
		any = append(any, inLonger(p.terms[0])...)
	}
	return bleve.NewDisjunctionQuery(any...)
}

func exactly(field, value string) query.Query {
	q := bleve.NewTermQuery(value)
	q.SetField(field)
	return q
}

// inField returns queries of which one must match. A word that was written without
// quotes may be the beginning of a longer one.
func (p part) inField(field string, weight float64, typos bool) (any []query.Query) {
	if len(p.terms) > 1 {
		q := query.NewPhraseQuery(p.terms, field)
		q.SetBoost(weight)
		return []query.Query{q}
	}
	word := p.terms[0]
	exact := bleve.NewTermQuery(word)
	exact.SetField(field)
	exact.SetBoost(4 * weight)
	any = append(any, exact)
	if length := len([]rune(word)); !p.phrase && length >= 2 {
		begin := bleve.NewPrefixQuery(word)
		begin.SetField(field)
		begin.SetBoost(weight)
		any = append(any, begin)
		if one, plural := strings.CutSuffix(word, "s"); plural && length >= 4 { // as in many languages
			single := bleve.NewTermQuery(one)
			single.SetField(field)
			single.SetBoost(weight)
			any = append(any, single)
		}
		if typos && length >= 4 {
			similar := bleve.NewFuzzyQuery(word)
			similar.SetField(field)
			similar.SetFuzziness(min(2, length-3)) // two, since swapped letters count as two
			similar.SetBoost(weight / 2)
			any = append(any, similar)
		}
	}
	return any
}
