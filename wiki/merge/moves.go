package merge

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"strings"
)

// Widened returns the merge of a and b for a person to resolve. Where one side moved lines that the
// other changed, the conflict grows to cover both their old and their new place, and holds each side's
// own text of that stretch. Otherwise every choice would drop or repeat lines. A clean merge is unchanged.
func (r Result) Widened(a, b string) Result {
	if r.Clean() {
		return r
	}
	sides := [2]lineIndex{indexLines(a), indexLines(b)}
	var items []Section // conflicts, and single clean lines
	places := map[string][]int{}
	for _, s := range r.Sections {
		for line := range strings.Lines(s.A + s.B) {
			places[line] = append(places[line], len(items))
		}
		if s.Conflict {
			items = append(items, s)
		}
		for line := range strings.Lines(s.Text) {
			places[withLineEnd(line)] = append(places[withLineEnd(line)], len(items))
			items = append(items, Section{Text: line})
		}
	}
	moves := findMoves(items, places, sides)
	if len(moves) == 0 {
		return r
	}

	var w writer
	fixed := fixedItems(items, sides)
	start, from, reach := 0, [2]int{}, -1 // of the stretch since the last fixed line
	flush := func(end int, to [2]int) {
		if reach >= start {
			w.addConflict("", strings.Join(sides[0].lines[from[0]:to[0]], ""), strings.Join(sides[1].lines[from[1]:to[1]], ""))
			return
		}
		for _, s := range items[start:end] {
			if w.keep(s.Text); s.Conflict {
				w.addConflict(s.Base, s.A, s.B)
			}
		}
	}
	for i, s := range items {
		for ; len(moves) > 0 && moves[0].first == i; moves = moves[1:] {
			reach = max(reach, moves[0].last)
		}
		if line := withLineEnd(s.Text); fixed[i] && i > reach {
			at := [2]int{sides[0].at[line][0], sides[1].at[line][0]}
			flush(i, at)
			w.keep(s.Text)
			start, from = i+1, [2]int{at[0] + 1, at[1] + 1}
		}
	}
	flush(len(items), [2]int{len(sides[0].lines), len(sides[1].lines)})
	return w.result()
}

// lineIndex is the lines of a text, and where each of them stands.
type lineIndex struct {
	lines []string
	at    map[string][]int
}

func indexLines(text string) lineIndex {
	x := lineIndex{slices.Collect(strings.Lines(withLineEnd(text))), map[string][]int{}}
	for i, line := range x.lines {
		x.at[line] = append(x.at[line], i)
	}
	return x
}

// move is the items from the old place of a line to its new one, or the other way round.
type move struct{ first, last int }

// findMoves returns the moves into and out of conflicts, ordered by their first item. A line has moved if
// no side has it twice, and yet the merge has it in another item than the conflict.
func findMoves(items []Section, places map[string][]int, sides [2]lineIndex) (moves []move) {
	for i, s := range items {
		for line := range strings.Lines(s.Base + s.A + s.B) {
			at := places[line]
			if len(at) == 0 || isBlank(line) || len(sides[0].at[line]) > 1 || len(sides[1].at[line]) > 1 {
				continue
			}
			if m := (move{min(i, at[0]), max(i, at[len(at)-1])}); m.first < m.last {
				moves = append(moves, m)
			}
		}
	}
	slices.SortFunc(moves, func(x, y move) int { return cmp.Compare(x.first, y.first) })
	return moves
}

// fixedItems reports for each item whether it is a line that each side has once, and that divides the
// lines of both sides as it divides those of the merge.
func fixedItems(items []Section, sides [2]lineIndex) []bool {
	fixed := slices.Repeat([]bool{true}, len(items))
	for _, side := range sides {
		scan := func(order iter.Seq2[int, Section], direction int) {
			furthest := math.MinInt
			for i, s := range order {
				before := furthest
				for line := range strings.Lines(s.Text + s.A + s.B) {
					if at := side.at[withLineEnd(line)]; len(at) == 1 {
						furthest = max(furthest, direction*at[0])
					}
				}
				fixed[i] = fixed[i] && !s.Conflict && furthest > before
			}
		}
		scan(slices.All(items), 1)
		scan(slices.Backward(items), -1)
	}
	return fixed
}
