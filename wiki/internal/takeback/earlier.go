package takeback

import (
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/storage"
)

// summaryPrefix begins the summary of an undo; a time in RFC 3339 follows. Later undos recognize it in the history.
func summaryPrefix(author string) string { return "undid the edits of " + author + " since " }

// earlierUndos finds the edits of an author that were taken back already. To take one back again would
// report a false conflict, or remove what somebody else has written since.
type earlierUndos struct {
	author string
	since  map[storage.Hash]int64 // for each ancestor of an undo, the Unix time that the undo went back to
}

// visit must see each commit before its parents. The author's own summaries and renames cover nothing.
func (e earlierUndos) visit(c *storage.Commit) {
	ancestors := c.Parents
	if !strings.EqualFold(c.Author.Name, e.author) {
		if since, ok := e.parseSummary(c.Message); ok {
			e.mark(c.Hash, since)
		}
		if c.From != nil {
			ancestors = append(slices.Clone(ancestors), c.From.Commit)
		}
	}
	if since, ok := e.since[c.Hash]; ok {
		for _, ancestor := range ancestors {
			e.mark(ancestor, since)
		}
	}
}

func (e earlierUndos) parseSummary(summary string) (since int64, ok bool) {
	last := strings.LastIndexByte(summary, ' ') + 1
	if !strings.EqualFold(summary[:last], summaryPrefix(e.author)) {
		return 0, false
	}
	t, err := time.Parse(time.RFC3339, strings.TrimSpace(summary[last:]))
	return t.Unix(), err == nil
}

func (e earlierUndos) mark(commit storage.Hash, since int64) {
	if known, ok := e.since[commit]; !ok || since < known {
		e.since[commit] = since
	}
}

// cover reports whether an edit of the author was taken back.
func (e earlierUndos) cover(edit *storage.Commit) bool {
	since, ok := e.since[edit.Hash]
	return ok && edit.Author.Time >= since
}
