package automerge

import (
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page/ancestry"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// maxCredited bounds the commits that [Edits] reads.
const maxCredited = 256

// Edits returns the commits whose authors are credited with c: for an automatic merge the nearest ones that people have
// made, and otherwise c itself. It returns c, too, if none of them can be read.
func Edits(g ancestry.Commits, c *storage.Commit) (edits []*storage.Commit) {
	if isWritten(c) {
		return []*storage.Commit{c}
	}
	seen := map[storage.Hash]bool{}
	for open := slices.Clone(c.Parents); len(open) > 0 && len(seen) < maxCredited; open = open[1:] {
		if seen[open[0]] {
			continue
		}
		seen[open[0]] = true
		parent, err := g.Commit(open[0])
		switch {
		case err != nil, parent.Kind != c.Kind, parent.Erased: // a deletion is not the work of those who wrote the text
		case isWritten(parent):
			edits = append(edits, parent)
		default:
			open = append(open, parent.Parents...)
		}
	}
	if len(edits) == 0 {
		return []*storage.Commit{c}
	}
	return edits
}

// Draft returns the commit of r on the heads of a path.
//
// It has no user, since nobody has made it. As its author it has the names of the writers, as far as they fit into
// maxAuthor bytes, and the time of the last. So git names them too.
func (r *Result) Draft(g ancestry.Commits, path string, heads []storage.Hash, maxAuthor int) storage.Draft {
	d := storage.Draft{Kind: storage.KindDelete, Path: path, Parents: heads, IfHeads: heads, CheckHeads: true, Message: editkind.MergeSummary}
	if !r.Deletes {
		d.Kind, d.Content = storage.KindPage, []byte(r.Text)
	}
	editkind.Mark(&d, editkind.Merge)

	planned := &storage.Commit{Kind: d.Kind, Parents: heads, Author: storage.Ident{Name: "erwik"}, Committer: storage.Ident{Email: d.CommitterEmail}}
	var names []string
	for _, edit := range Edits(g, planned) {
		names = append(names, edit.Author.Name)
		d.Author.Time = max(d.Author.Time, edit.Author.Time)
	}
	slices.Sort(names)
	names = slices.Compact(names)
	d.Author.Name = names[0]
	for _, name := range names[1:] {
		if longer := d.Author.Name + ", " + name; len(longer) <= maxAuthor {
			d.Author.Name = longer
		}
	}
	return d
}
