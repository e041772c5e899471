// Package similar measures how texts are related when no recorded history says so: whether one
// is a version of another, and whether it was written with knowledge of a change.
package similar

import (
	"context"
	"iter"
	"strings"

	"github.com/erwik/erwik/wiki/merge"
)

// bag is a multiset of words or lines.
type bag map[string]int

func bagOf(parts iter.Seq[string]) bag {
	b := bag{}
	for part := range parts {
		if part = strings.TrimSpace(part); part != "" {
			b[part]++
		}
	}
	return b
}

// added counts the parts that after adds to before, and how many of them text has, too.
func added(split func(string) iter.Seq[string], before, after, text string) (all, kept int) {
	old, has := bagOf(split(before)), bagOf(split(text))
	for part, n := range bagOf(split(after)) {
		all += max(0, n-old[part])
		kept += max(0, min(n, has[part])-old[part])
	}
	return all, kept
}

// Threshold is the [Score] from which two texts count as versions of one, as in git's rename detection.
const Threshold = 0.5

// Score returns the share of words that two texts have in common, from 0 to 1.
func Score(a, b string) float64 {
	all, common := added(words, "", a, b)
	others := 0
	for range words(b) {
		others++
	}
	return float64(common) / float64(max(all, others, 1))
}

// Extends reports whether text has every line of base.
func Extends(text, base string) bool {
	all, kept := added(strings.Lines, "", base, text)
	return kept == all
}

// Includes reports whether text contains the whole change from before to after.
func Includes(ctx context.Context, text, before, after string) (bool, error) {
	merged, err := merge.Three(ctx, before, text, after)
	return err == nil && merged.Clean() && merged.Text() == text, err
}

// minQuote is the number of equal words that two authors are not expected to add by chance.
const minQuote = 8

// Quotes reports whether text has so much of what after adds to before that its author must have
// seen it: most of the new lines, or nearly all of many new words.
func Quotes(text, before, after string) bool {
	if all, kept := added(strings.Lines, before, after, text); 2*kept > all {
		return true
	}
	all, kept := added(strings.FieldsSeq, before, after, text)
	return all > 1 && kept == all || kept >= minQuote && 5*kept >= 4*all
}
