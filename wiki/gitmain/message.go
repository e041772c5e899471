package gitmain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/coedit"
	"github.com/erwik/erwik/internal/lib/clip"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

const (
	// maxListed and maxAuthors bound the message of a commit that holds many edits.
	maxListed  = 50
	maxAuthors = 20
)

// commitText returns a commit of main. All its bytes follow from the decision and the erased set.
func commitText(tree, parent storage.Hash, time int64, edits []storage.Revision) []byte {
	all := len(edits)
	edits = slices.DeleteFunc(slices.Clone(edits), func(e storage.Revision) bool { return e.Erased })
	slices.SortFunc(edits, func(a, b storage.Revision) int {
		return cmp.Or(cmp.Compare(a.Author.Time, b.Author.Time), a.Hash.Compare(b.Hash))
	})
	author, message := describe(edits)
	if len(edits) == 0 && all > 0 {
		author.Time, message = time, "Leave out erased edits"
	}
	return encodeCommit(tree, parent, time, author, message)
}

func encodeCommit(tree, parent storage.Hash, time int64, author storage.Ident, message string) []byte {
	b := fmt.Appendf(nil, "tree %s\n", tree)
	if !parent.IsZero() {
		b = fmt.Appendf(b, "parent %s\n", parent)
	}
	zone, sign := author.Zone, '+'
	if zone < 0 {
		zone, sign = -zone, '-'
	}
	return fmt.Appendf(b, "author %s <%s> %d %c%02d%02d\ncommitter erwik <> %d +0000\n\n%s\n",
		author.Name, author.Email, author.Time, sign, zone/60, zone%60, time, message)
}

// describe returns the author and the message of a commit. The author is that of the last edit; the
// others are named at the end, in the way that GitHub and GitLab read.
func describe(edits []storage.Revision) (author storage.Ident, message string) {
	if len(edits) == 0 {
		return storage.Ident{Name: "erwik"}, "Leave out edits of a banned node"
	}
	author = edits[len(edits)-1].Author
	if len(edits) == 1 {
		return author, summary(edits[0]) + coAuthorTrailers(edits, author)
	}
	var paths []string
	var list strings.Builder
	for i, e := range edits {
		if i < maxListed {
			fmt.Fprintf(&list, "- %s\n", summary(e))
		}
		if !slices.Contains(paths, e.Path) {
			paths = append(paths[:min(len(paths), 1)], e.Path)
		}
	}
	if len(edits) > maxListed {
		fmt.Fprintf(&list, "- and %d more\n", len(edits)-maxListed)
	}
	title := fmt.Sprintf("%d edits", len(edits))
	if len(paths) == 1 {
		title += " of " + shown(paths[0])
	}
	return author, title + "\n\n" + strings.TrimSuffix(list.String(), "\n") + coAuthorTrailers(edits, author)
}

// coAuthorTrailers names the other authors of some edits, and those who have written one of them together.
func coAuthorTrailers(edits []storage.Revision, author storage.Ident) string {
	var lines []string
	add := func(name, address string) {
		line := fmt.Sprintf("\nCo-authored-by: %s <%s>", name, address)
		if (name != author.Name || address != author.Email) && len(lines) < maxAuthors && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	for _, e := range edits {
		add(e.Author.Name, e.Author.Email)
		for _, w := range coedit.MarkOf(e.Commit).CoAuthors {
			if format.CheckIdentText(w.Name) == nil && format.CheckIdentText(w.Address()) == nil {
				add(w.Name, w.Address())
			}
		}
	}
	if len(lines) == 0 {
		return ""
	}
	return "\n" + strings.Join(lines, "")
}

// summary returns one line about an edit.
func summary(e storage.Revision) string {
	what := "Edit "
	switch {
	case e.Kind == storage.KindDelete:
		what = "Delete "
	case len(e.Parents) == 0:
		what = "Add "
	}
	line := what + shown(e.Path)
	if first, _, _ := strings.Cut(strings.TrimSpace(coedit.Summary(e.Commit)), "\n"); first != "" {
		line = shown(e.Path) + ": " + first
	}
	return clip.To(line, 500)
}
