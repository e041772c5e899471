package history

import (
	"slices"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
	"github.com/erwik/erwik/wiki/ui/layout"
)

const (
	maxRun   = 50   // the most changes of a run that are listed singly
	runPause = 10   // a pause of more seconds than this ends a run
	keptRuns = 1000 // the most summaries in the cache
)

// runSummary counts and describes a run of changes, so that lists can show an import of thousands of pages as one line.
// A run is a sequence of consecutive changes without a pause, which are either all imported or all by one author; see
// inRun.
type runSummary struct {
	changes   int
	did, noun string // such as "added" and "pages"
	message   string // the commit message that all changes share, or empty
	authors   []string
	oldest    storage.Revision
	cut       bool // the request reached its limit of reads, so the run may be longer
}

// Cache keeps the summaries of long runs of changes, such as imports, so that the list of recent changes need not read
// thousands of commits again for each request. All readers share it, and it is safe for concurrent use.
type Cache struct {
	runs *lru.Cache[runKey, runSummary]
}

// NewCache returns an empty Cache with room for keptRuns summaries, each of a long series of changes such as an import.
func NewCache() *Cache {
	return &Cache{runs: lru.New[runKey, runSummary](keptRuns, nil)}
}

// Clear drops all cached summaries of recent changes. Call it after content is erased from the history, because a
// summary may quote the message of an erased commit.
func (c *Cache) Clear() { c.runs.Clear() }

// runKey is the cache key for the summary of the part of a run that is older than the change with the arrival number
// at. The filter, the reader's rights and the serial number of the erasures belong to the key, because each affects
// what the summary counts.
type runKey struct {
	filter   changeFilter
	at       uint64
	scope    string
	erasures uint64
}

// inRun reports whether two consecutive changes belong to the same burst of activity, which lists may fold into one
// line. They must have been committed within runPause seconds of each other, and either both be imported, or both be
// ordinary edits by the same author.
func inRun(c, after *storage.Revision) bool {
	if c.Import != "" != (after.Import != "") || c.Import == "" && c.Author.Name != after.Author.Name {
		return false
	}
	pause := after.Committer.Time - c.Committer.Time
	return -runPause <= pause && pause <= runPause
}

// nextRun consumes the next run of changes, such as an import or one author's edits without a pause, and returns them
// newest first. If the run has more than maxRun changes, it returns only the newest maxRun, and also a summary of the
// whole run; for a shorter run the summary is nil. At the end of the list, it returns no changes.
func (r *changeReader) nextRun() ([]storage.Revision, *runSummary, error) {
	var run []storage.Revision
	for {
		c, err := r.peek()
		if err != nil || c == nil || len(run) > 0 && !inRun(c, &run[len(run)-1]) {
			return run, nil, err
		}
		if len(run) == maxRun {
			break
		}
		run = append(run, r.take())
	}
	all := describe(&run[0])
	for i := range run[1:] {
		all.add(describe(&run[i+1]))
	}
	rest, err := r.rest(&run[maxRun-1])
	all.add(rest)
	return run, all, err
}

// rest consumes the older changes that belong to the same import, or the same burst of one author's edits, as the
// change c. It returns their summary, without c.
//
// It skips the stretches that earlier requests have summarized, and caches its own result. If the iterator reaches its
// limit of reads first, the summary is marked as cut. The next request then gets further, so even a huge import is
// eventually counted in full.
func (r *changeReader) rest(c *storage.Revision) (*runSummary, error) {
	all := &runSummary{oldest: *c}
	for {
		if known, ok := r.runs.Get(runKey{r.filter, all.oldest.Arrival, r.scope, r.erasures}); ok {
			all.add(&known)
			r.jump(all.oldest.Arrival)
			continue
		}
		older, err := r.peek()
		if err != nil {
			return all, err
		}
		if older == nil || !inRun(older, &all.oldest) {
			if all.changes > 0 {
				r.runs.Put(runKey{r.filter, c.Arrival, r.scope, r.erasures}, *all, 1)
			}
			all.cut = older == nil && !r.end
			return all, nil
		}
		all.add(describe(older))
		r.take()
	}
}

// describe returns the summary of the single change c: its author, its message, whether it concerns a page or a file,
// and whether it imports, renames, deletes, adds or edits. Summaries of longer runs are built by adding these up.
func describe(c *storage.Revision) *runSummary {
	m := &runSummary{changes: 1, did: "edited", noun: "pages", message: coedit.Summary(c.Commit), authors: []string{scoped.Byline(filterName(c.Author.Name), c.Commit)}, oldest: *c}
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

// add extends m, the summary of a series of changes, with the summary of the changes just before them. Where the two
// differ, m becomes more general: "added" and "deleted" give "changed", and different messages give none. It keeps one
// author more than a sentence lists, which is enough to know that there are others.
func (m *runSummary) add(older *runSummary) {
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

// people lists, in the language lang, the authors of the changes that m summarizes. If there are more than
// [layout.MaxPeople], the list is shortened to a form such as "Ann, Bob and others".
func (m *runSummary) people(lang i18n.Language) string {
	names := slices.Clone(m.authors)
	if at := slices.Index(names, filterName(layout.Anonymous)); at >= 0 {
		names[at] = lang.T("Anonymous")
	}
	if len(names) > layout.MaxPeople {
		names = append(names[:layout.MaxPeople-1], lang.T("others"))
	}
	return lang.List(names)
}

// what returns a translated description of the changes that m summarizes, such as "added 120 pages", followed by the
// commit message if all share one. If there were too many to read them all, the count says "more than".
func (m *runSummary) what(lang i18n.Language) string {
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
