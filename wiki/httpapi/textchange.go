package httpapi

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/merge/worddiff"
)

// This file finds the small changes that turn one text into another, so that an editor can keep its cursor.

const (
	maxChangeSteps = 1 << 24  // of all comparisons; after them, changes get coarse
	maxRefined     = 64 << 10 // bytes of changed lines in a row that are compared by words
)

// word matches a word, or any other character. Scripts without spaces count by the character.
var word = regexp.MustCompile(`(?s)[\p{Latin}\p{Greek}\p{Cyrillic}\p{N}]+|.`)

// textChanges returns the changes from old to new, both valid UTF-8. Its only error is that of ctx.
func textChanges(ctx context.Context, old, new string) ([]api.TextChange, error) {
	f := changeFinder{budget: maxChangeSteps}
	err := f.compare(ctx, slices.Collect(strings.Lines(old)), slices.Collect(strings.Lines(new)), func(old, new string) error {
		if old == "" || new == "" || len(old)+len(new) > maxRefined {
			return f.replace(old, new)
		}
		return f.compare(ctx, word.FindAllString(old, -1), word.FindAllString(new, -1), f.replace)
	})
	return f.changes, err
}

// changeFinder walks through the old text once.
type changeFinder struct {
	at      int // in UTF-16 code units
	budget  int
	changes []api.TextChange
}

// compare passes over the parts that old and new share, and calls differ for each run of others.
func (f *changeFinder) compare(ctx context.Context, old, new []string, differ func(old, new string) error) error {
	kept, err := merge.Kept(ctx, asLines(old), asLines(new), &f.budget)
	if err != nil {
		return err
	}
	oldDone, newDone := 0, 0
	for n, o := range kept {
		if o < 0 {
			continue
		}
		if o > oldDone || n > newDone {
			if err := differ(strings.Join(old[oldDone:o], ""), strings.Join(new[newDone:n], "")); err != nil {
				return err
			}
		}
		f.at += worddiff.Units(old[o])
		oldDone, newDone = o+1, n+1
	}
	if oldDone == len(old) && newDone == len(new) {
		return nil
	}
	return differ(strings.Join(old[oldDone:], ""), strings.Join(new[newDone:], ""))
}

func (f *changeFinder) replace(old, new string) error {
	to := f.at + worddiff.Units(old)
	f.changes = append(f.changes, api.TextChange{From: f.at, To: to, Insert: new})
	f.at = to
	return nil
}

// asLines makes one line of each part. No page holds a NUL byte, so that can stand for the end of a line.
func asLines(parts []string) string {
	var b strings.Builder
	for _, part := range parts {
		b.WriteString(strings.ReplaceAll(part, "\n", "\x00"))
		b.WriteByte('\n')
	}
	return b.String()
}
