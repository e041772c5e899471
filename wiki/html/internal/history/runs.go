package history

import (
	"slices"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/html/internal/layout"
	"github.com/erwik/erwik/wiki/internal/scoped"
	"github.com/erwik/erwik/wiki/page"
)

const (
	maxRow   = 50   // changes of a row that are listed
	rowPause = 10   // seconds without a change that end a row
	keptRows = 1000 // descriptions that are kept
)

// many describes a row of changes that a program made, such as an import. It is a row if one
// author made them, or if all were imported, without a pause.
type many struct {
	changes   int
	did, noun string // such as "added" and "pages"
	message   string // that all have, or empty
	authors   []string
	oldest    storage.Revision
	cut       bool // there are more, but this answer may not read them
}

type Cache struct {
	rows *lru.Cache[manyKey, many]
}

func NewCache() *Cache {
	return &Cache{rows: lru.New[manyKey, many](keptRows, nil)}
}

func (c *Cache) Clear() { c.rows.Clear() }

// manyKey is the place of a change in a filtered list. The row before it is kept, so that it is
// read only once.
type manyKey struct {
	filter   changeFilter
	at       uint64
	scope    string
	erasures uint64
}

// inRow reports whether a change belongs to the same row as the one after it.
func inRow(c, after *storage.Revision) bool {
	if c.Import != "" != (after.Import != "") || c.Import == "" && c.Author.Name != after.Author.Name {
		return false
	}
	pause := after.Committer.Time - c.Committer.Time
	return -rowPause <= pause && pause <= rowPause
}

// row returns the next changes that belong together, at most maxRow. If there are more, it
// leaves them out, and describes all. It returns nothing at the end.
func (r *changeReader) row() ([]storage.Revision, *many, error) {
	var row []storage.Revision
	for {
		c, err := r.peek()
		if err != nil || c == nil || len(row) > 0 && !inRow(c, &row[len(row)-1]) {
			return row, nil, err
		}
		if len(row) == maxRow {
			break
		}
		row = append(row, r.take())
	}
	all := describe(&row[0])
	for i := range row[1:] {
		all.add(describe(&row[i+1]))
	}
	rest, err := r.rest(&row[maxRow-1])
	all.add(rest)
	return row, all, err
}

// rest describes the changes of a row before c, and leaves them out. An earlier answer may have
// read them already.
func (r *changeReader) rest(c *storage.Revision) (*many, error) {
	all := &many{oldest: *c}
	for {
		if known, ok := r.rows.Get(manyKey{r.filter, all.oldest.Arrival, r.scope, r.erasures}); ok {
			all.add(&known)
			r.jump(all.oldest.Arrival)
			continue
		}
		older, err := r.peek()
		if err != nil {
			return all, err
		}
		if older == nil || !inRow(older, &all.oldest) {
			if all.changes > 0 {
				r.rows.Put(manyKey{r.filter, c.Arrival, r.scope, r.erasures}, *all, 1)
			}
			all.cut = older == nil && !r.end
			return all, nil
		}
		all.add(describe(older))
		r.take()
	}
}

// describe describes a single change.
func describe(c *storage.Revision) *many {
	m := &many{changes: 1, did: "edited", noun: "pages", message: coedit.Summary(c.Commit), authors: []string{scoped.Byline(person(c.Author.Name), c.Commit)}, oldest: *c}
	if _, file := page.FileOfPath(c.Path); file {
		m.noun = "files"
	}
	switch {
	case c.Import != "":
		m.did = "imported"
	case c.From != nil:
		m.did = "renamed"
	case c.Kind == storage.KindDelete:
		m.did = "deleted"
	case len(c.Parents) == 0:
		m.did = "added"
	}
	return m
}

// add adds older changes.
func (m *many) add(older *many) {
	m.cut = m.cut || older.cut
	switch {
	case older.changes == 0:
		return
	case m.changes == 0:
		*m = *older
		m.authors = slices.Clone(older.authors)
		return
	}
	if m.did != older.did {
		m.did = "changed"
	}
	if m.noun != older.noun {
		m.noun = "pages and files"
	}
	if m.message != older.message {
		m.message = ""
	}
	for _, name := range older.authors {
		if len(m.authors) < layout.MaxPeople+1 && !slices.Contains(m.authors, name) {
			m.authors = append(m.authors, name)
		}
	}
	m.changes, m.oldest = m.changes+older.changes, older.oldest
}

// people names who made the changes.
func (m *many) people(lang i18n.Language) string {
	names := slices.Clone(m.authors)
	if at := slices.Index(names, person(layout.Anonymous)); at >= 0 {
		names[at] = lang.T("Anonymous")
	}
	if len(names) > layout.MaxPeople {
		names = append(names[:layout.MaxPeople-1], lang.T("others"))
	}
	return lang.List(names)
}

// what describes the changes.
func (m *many) what(lang i18n.Language) string {
	var count string
	switch {
	case m.did == "edited", m.did == "imported": // a page can be among these several times
		count = lang.T("%d edits", m.changes)
	case m.noun == "pages":
		count = lang.T("%d pages", m.changes)
	case m.noun == "files":
		count = lang.T("%d files", m.changes)
	default:
		count = lang.T("%d pages and files", m.changes)
	}
	if m.cut {
		count = lang.T("more than %s", count)
	}
	text := lang.T(map[string]string{
		"edited": i18n.Mark("made %s"), "imported": i18n.Mark("imported %s"), "renamed": i18n.Mark("renamed %s"),
		"deleted": i18n.Mark("deleted %s"), "added": i18n.Mark("added %s"), "changed": i18n.Mark("changed %s"),
	}[m.did], count)
	if m.message != "" {
		text += ": " + m.message
	}
	return text
}
