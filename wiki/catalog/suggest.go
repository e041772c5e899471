package catalog

import (
	"cmp"
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// Suggestion is a page that a reader may mean.
type Suggestion struct {
	Name  page.Name `json:"path"`
	Title string    `json:"title"`
	Link  string    `json:"link"` // what stands in a wikilink: [[Link]]
}

// The ranks of matches, the best first.
const (
	sameName = iota
	beginOfName
	beginOfWord
	insideName
	insidePath
	noMatch
)

// Suggest returns the pages whose names, titles or aliases match the words of a query,
// the best first. An empty query matches nothing.
func (c *Catalog) Suggest(query string, limit int) []Suggestion {
	return c.suggest(query, limit, false)
}

// InAnyCapitals returns the visible pages whose names differ from one at most in capitals.
func (c *Catalog) InAnyCapitals(name page.Name) (names []page.Name) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	alike, _ := c.named("", strings.ToLower(string(name)))
	for _, e := range alike {
		if !c.hides(e) {
			names = append(names, page.Name(e.name))
		}
	}
	return names
}

func (c *Catalog) suggest(query string, limit int, archivedLast bool) []Suggestion {
	words := strings.Fields(strings.ToLower(query))
	if len(words) == 0 || limit <= 0 {
		return nil
	}
	type match struct {
		rank int
		*entry
	}
	var best []match
	c.mu.RLock()
	defer c.mu.RUnlock()
	query = strings.Join(words, " ")
	longest := slices.MaxFunc(words, func(a, b string) int { return len(a) - len(b) })
	c.ascendVisible("", func(e *entry) bool {
		if !e.mayHave(longest) {
			return true
		}
		if r := e.rank(query, words); r < noMatch {
			m := match{r, e}
			if archivedLast && e.properties.Archived {
				m.rank += noMatch
			}
			at, _ := slices.BinarySearchFunc(best, m, func(a, b match) int {
				return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(len(a.name), len(b.name)), cmp.Compare(a.key, b.key))
			})
			if at < limit {
				best = slices.Insert(best[:min(len(best), limit-1)], at, m)
			}
		}
		return true
	})
	all := make([]Suggestion, len(best))
	for i, m := range best {
		all[i] = Suggestion{page.Name(m.name), m.title, markdown.WikiTarget(m.name)}
	}
	return all
}

// mayHave is a quick test that passes all pages which match a word in lower case.
func (e *entry) mayHave(word string) bool {
	return strings.Contains(e.folded, word) || strings.Contains(e.foldedTitle, word) || len(e.aliases) > 0
}

// rank rates how well a page matches a query in lower case, and its words.
func (e *entry) rank(query string, words []string) int {
	path := e.folded
	rank := rankName(lastPart(path), query, words)
	if e.foldedTitle != "" {
		rank = min(rank, rankName(e.foldedTitle, query, words))
	}
	for _, alias := range e.aliases {
		rank = min(rank, rankName(strings.ToLower(alias), query, words))
	}
	if rank == noMatch && containsAll(path, words) {
		return insidePath
	}
	return rank
}

func rankName(name, query string, words []string) int {
	switch at := strings.Index(name, query); {
	case name == query:
		return sameName
	case at == 0:
		return beginOfName
	case at > 0 && strings.IndexByte(" -_.(", name[at-1]) >= 0:
		return beginOfWord
	case at > 0 || containsAll(name, words):
		return insideName
	}
	return noMatch
}

func containsAll(text string, words []string) bool {
	return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) })
}
