package fedwiki

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/erwik/erwik/internal/authz"
)

// Index finds pages by their slugs. Its methods may be called concurrently.
type Index struct {
	scope *authz.Scope
	*entries
}

// Within returns the part of the index that a reader may see.
func (x *Index) Within(scope *authz.Scope) *Index { return &Index{scope, x.entries} }

// entries is the state that all views of an index share.
type entries struct {
	fillNames func()
	fillText  func(name string) error
	filling   sync.Mutex // keeps two lists from asking for the same texts

	mu     sync.RWMutex
	pages  map[string]*Entry   // by name
	bySlug map[string][]string // names; links may leave out the folders
}

// Entry is a page in the list that a site gives to others.
type Entry struct {
	Slug     string `json:"slug"`
	Title    string `json:"title"`
	Date     int64  `json:"date"` // Unix time in milliseconds
	Synopsis string `json:"synopsis"`

	hasText bool // otherwise only Slug is set
}

// NewIndex returns an empty index that gets its pages when they are first needed. It calls fillNames before each
// [Index.Find] and [Index.List], and fillText for each page of a list that has only been named.
func NewIndex(fillNames func(), fillText func(name string) error) *Index {
	return &Index{entries: &entries{
		fillNames: fillNames, fillText: fillText,
		pages: make(map[string]*Entry), bySlug: make(map[string][]string),
	}}
}

// ownSlug returns the slug under which the sitemap lists a page. A hash stands for other scripts, which [Slug] drops.
func ownSlug(name string) string {
	slug := Slug(Title(name))
	if slug != "" && !strings.ContainsFunc(name, func(r rune) bool { return unicode.IsLetter(r) && !unicode.Is(unicode.Latin, r) }) {
		return slug
	}
	return strings.TrimLeft(fmt.Sprintf("%s-%.6x", slug, sha256.Sum256([]byte(name))), "-")
}

// slugsOf returns all slugs that lead to a page.
func slugsOf(name string) []string {
	all := []string{ownSlug(name), Slug(Title(name)), Slug(name), Slug(name[strings.LastIndexByte(name, '/')+1:])}
	all = slices.DeleteFunc(all, func(slug string) bool { return slug != all[0] && strings.Trim(slug, "-") == "" })
	slices.Sort(all)
	return slices.Compact(all)
}

// Set enters a page. date is in milliseconds.
func (x *Index) Set(name, text string, date int64) {
	e := Entry{Slug: ownSlug(name), Title: Title(name), Date: date, Synopsis: strings.Clone(Synopsis(text)), hasText: true}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.addName(name)
	*x.pages[name] = e
}

// AddName lets [Index.Find] find a page whose text has not been read.
func (x *Index) AddName(name string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.addName(name)
}

func (x *Index) addName(name string) {
	if x.pages[name] != nil {
		return
	}
	for _, slug := range slugsOf(name) {
		x.bySlug[slug] = append(x.bySlug[slug], name)
	}
	x.pages[name] = &Entry{Slug: ownSlug(name)}
}

// Remove removes a page.
func (x *Index) Remove(name string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.pages[name] == nil {
		return
	}
	delete(x.pages, name)
	for _, slug := range slugsOf(name) {
		x.bySlug[slug] = slices.DeleteFunc(x.bySlug[slug], func(n string) bool { return n == name })
		if len(x.bySlug[slug]) == 0 {
			delete(x.bySlug, slug)
		}
	}
}

// Find returns the page with a slug. If several have it, a page with this title counts before one in a folder.
func (x *Index) Find(slug string) (name string, ok bool) {
	x.fillNames()
	x.mu.RLock()
	defer x.mu.RUnlock()
	names := slices.DeleteFunc(slices.Clone(x.bySlug[slug]), func(name string) bool { return !x.scope.Has(name) })
	if len(names) == 0 {
		return "", false
	}
	return slices.MinFunc(names, func(a, b string) int {
		if isA, isB := x.pages[a].Slug == slug, x.pages[b].Slug == slug; isA != isB {
			return map[bool]int{true: -1, false: 1}[isA]
		}
		return cmp.Or(len(a)-len(b), strings.Compare(a, b))
	}), true
}

// List returns up to limit pages, the last changed first.
func (x *Index) List(limit int) ([]Entry, error) {
	x.fillNames()
	if err := x.fillTexts(); err != nil {
		return nil, err
	}
	all := []Entry{}
	x.mu.RLock()
	for name, e := range x.pages {
		if e.hasText && x.scope.Has(name) {
			all = append(all, *e)
		}
	}
	x.mu.RUnlock()
	slices.SortFunc(all, func(a, b Entry) int { return cmp.Or(cmp.Compare(b.Date, a.Date), strings.Compare(a.Slug, b.Slug)) })
	return all[:min(len(all), limit)], nil
}

// fillTexts asks for the missing texts of the reader's pages, in the order in which they are stored.
func (x *Index) fillTexts() error {
	x.filling.Lock()
	defer x.filling.Unlock()
	var missing []string
	x.mu.RLock()
	for name, e := range x.pages {
		if !e.hasText && x.scope.Has(name) {
			missing = append(missing, name)
		}
	}
	x.mu.RUnlock()
	slices.Sort(missing)
	for _, name := range missing {
		if err := x.fillText(name); err != nil {
			return err
		}
	}
	return nil
}
