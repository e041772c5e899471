package page

import (
	"context"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/page/ancestry"
)

// If two people change one line at once, its merge is in neither of their revisions. It is first saved by whoever edits
// or renames the page next, who has not written it. So it counts as the most similar line that it has replaced.

// comparedParent is a revision with its text, and which of its lines each line of a later text is.
type comparedParent struct {
	*storage.Commit
	text []byte
	kept []int
}

// replacedLine is a line of a parent that a later text lacks.
type replacedLine struct {
	parent *storage.Commit
	at     int
	pairs  letterPairs
}

// traceMerged gives those lines of a text that the merge of its parents has made to one of them, and returns the others.
func (b *blamer) traceMerged(ctx context.Context, e blamedEdit, text []byte, parents []comparedParent, isMerge bool) ([]traced, error) {
	lines := e.lines
	if api.IsAutomaticMerge(e.Commit) && b.joinsTwoWriters(e.Commit) { // it names both
		return lines, nil
	}
	isMerged := func(traced) bool { return true }
	if !isMerge {
		seen, err := b.s.viewOf(ctx, sortedSet(api.Map(parents, func(p comparedParent) storage.Hash { return p.Hash })))
		if err != nil || !seen.Merged {
			return lines, err
		}
		b.budget -= len(seen.Text) + len(text)
		kept, err := merge.Kept(ctx, string(seen.Text), string(text), &b.budget)
		if err != nil || kept == nil {
			return lines, err
		}
		isMerged = func(l traced) bool { return kept[l.at] >= 0 }
	}
	replaced := replacedLines(parents)
	return slices.DeleteFunc(lines, func(l traced) bool {
		if !isMerged(l) {
			return false
		}
		from, found := b.closest(pairsOf(b.lines[l.line].Text), replaced)
		if found {
			next := b.open[from.parent.Hash]
			b.open[from.parent.Hash] = blamedEdit{from.parent, append(next.lines, traced{l.line, from.at})}
		}
		return found
	}), nil
}

// joinsTwoWriters reports whether a merge has two sides, each by one author.
func (b *blamer) joinsTwoWriters(c *storage.Commit) bool {
	if len(c.Parents) != 2 {
		return false
	}
	fork, err := ancestry.ForkOf(b.s.store, c.Parents[:1], c.Parents[1:])
	b.budget -= stepsOfRevision * (len(fork.OnlyA) + len(fork.OnlyB))
	hasOneAuthor := func(side []*storage.Commit) bool {
		return !slices.ContainsFunc(side, func(c *storage.Commit) bool { return c.Author.Name != side[0].Author.Name })
	}
	return err == nil && hasOneAuthor(fork.OnlyA) && hasOneAuthor(fork.OnlyB)
}

func replacedLines(parents []comparedParent) (replaced []replacedLine) {
	for _, p := range parents {
		isKept := map[int]bool{}
		for _, at := range p.kept {
			isKept[at] = true
		}
		for at, line := range slices.Collect(strings.Lines(string(p.text))) {
			if !isKept[at] {
				replaced = append(replaced, replacedLine{p.Commit, at, pairsOf(strings.TrimSuffix(line, "\n"))})
			}
		}
	}
	return replaced
}

// closest returns the line that differs least from one with these pairs. It finds none once the budget has run out.
func (b *blamer) closest(pairs letterPairs, lines []replacedLine) (best replacedLine, found bool) {
	least := 0
	for _, line := range lines {
		if b.budget -= 1 + len(pairs) + len(line.pairs); b.budget <= 0 {
			return best, false
		}
		if distance := pairs.surplus(line.pairs) + line.pairs.surplus(pairs); !found || distance < least {
			best, least, found = line, distance, true
		}
	}
	return best, found
}

// letterPairs counts the pairs of neighboring characters in a line. Words would not do for scripts without spaces.
type letterPairs map[[2]rune]int

func pairsOf(line string) letterPairs {
	pairs, last := letterPairs{}, '\n'
	for _, r := range line + "\n" {
		pairs[[2]rune{last, r}]++
		last = r
	}
	return pairs
}

// surplus returns how many of its pairs the other line lacks.
func (p letterPairs) surplus(other letterPairs) (count int) {
	for pair, n := range p {
		count += max(0, n-other[pair])
	}
	return count
}
