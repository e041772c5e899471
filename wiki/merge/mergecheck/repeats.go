package mergecheck

import "slices"

const (
	// maxComparisons bounds the search for repeats, in words that are compared.
	maxComparisons = 2_000_000
	// A repeat of fewer than distantWords words counts only if at most nearby sentences lie between its copies.
	distantWords = 8
	nearby       = 2
)

// insertion is a run of sentences that a side has and the base lacks.
type insertion struct{ size float64 }

// added is a sentence of the result that the base lacks.
type added struct {
	sentence
	wording
	number int
	// a and b are the insertions of the sides that have it, or nil.
	a, b *insertion
	// ownsLine means that one side has written its whole line.
	ownsLine bool
}

// repeat is what two insertions have in common.
type repeat struct {
	first  *added // of side A
	a, b   span
	size   float64
	isNear bool
}

func countOf(sentences []sentence) map[string]int {
	counts := make(map[string]int, len(sentences))
	for _, s := range sentences {
		counts[s.text]++
	}
	return counts
}

// insertionsOf returns the insertion of each new sentence of a side.
func insertionsOf(side []sentence, isNew func(text string) bool) map[string]*insertion {
	of := map[string]*insertion{}
	run := &insertion{}
	for _, s := range side {
		if !isNew(s.text) {
			run = &insertion{}
			continue
		}
		run.size += wordingOf(s.text).size
		of[s.text] = run
	}
	return of
}

// additions returns the sentences that one side has added to the base, and those that both have and that stand twice.
func (m Merge) additions(base []sentence) []*added {
	a, b, result := sentencesOf(m.A), sentencesOf(m.B), sentencesOf(m.Result)
	inBase, inA, inB, inResult := countOf(base), countOf(a), countOf(b), countOf(result)
	isNew := func(text string) bool {
		isMergedOnce := inA[text] > 0 && inB[text] > 0 && inResult[text] <= max(inA[text], inB[text])
		return inBase[text] == 0 && !isMergedOnce
	}
	ofA, ofB := insertionsOf(a, isNew), insertionsOf(b, isNew)
	var all []*added
	for first := 0; first < len(result); {
		var line []*added
		next := first
		for ; next < len(result) && result[next].line == result[first].line; next++ {
			if s := result[next]; ofA[s.text] != nil || ofB[s.text] != nil {
				line = append(line, &added{sentence: s, wording: wordingOf(s.text), number: next, a: ofA[s.text], b: ofB[s.text]})
			}
		}
		if len(line) == next-first {
			assignLine(line)
		}
		all, first = append(all, line...), next
	}
	return all
}

// assignLine gives all sentences of a new line to one side, if only that side has some of them.
func assignLine(line []*added) {
	onlyA := slices.ContainsFunc(line, func(s *added) bool { return s.b == nil })
	onlyB := slices.ContainsFunc(line, func(s *added) bool { return s.a == nil })
	if onlyA == onlyB {
		return
	}
	for _, s := range line {
		s.ownsLine = true
		if onlyA {
			s.b = nil
		} else {
			s.a = nil
		}
	}
}

// reach returns what goes if the sentence is not chosen.
func (s *added) reach() span {
	if s.ownsLine {
		return s.line
	}
	return s.span
}

// repeatedInsertions finds insertions of which one repeats most of the other, as when a draft is saved twice.
func (m Merge) repeatedInsertions() []finding {
	if !m.mayRepeat() {
		return nil
	}
	base := sentencesOf(m.Base)
	left := maxComparisons
	var found []finding
	var old []wording
	for _, r := range findRepeats(m.additions(base), &left) {
		if old == nil {
			old = wordingsOf(base)
		}
		if len(found) < MaxWarnings && !followsPattern(r.first, old, &left) {
			found = append(found, finding{warning: "both edits add nearly the same text, and both are kept: " + Quote(r.first.text), a: r.a, b: r.b})
		}
	}
	return found
}

func wordingsOf(sentences []sentence) []wording {
	all := make([]wording, len(sentences))
	for i, s := range sentences {
		all[i] = wordingOf(s.text)
	}
	return all
}

// findRepeats pairs each addition of side A with a like one of side B, and sums the pairs up by insertion.
func findRepeats(all []*added, left *int) []*repeat {
	var order [][2]*insertion
	repeats := map[[2]*insertion]*repeat{}
	paired := map[*added]bool{}
	for _, x := range all {
		if x.a == nil || paired[x] {
			continue
		}
		y := twinOf(x, all, paired, left)
		if y == nil {
			continue
		}
		paired[x], paired[y] = true, true
		pair := [2]*insertion{x.a, y.b}
		if repeats[pair] == nil {
			repeats[pair] = &repeat{first: x, a: x.span, b: y.span}
			order = append(order, pair)
		}
		r := repeats[pair]
		r.a, r.b = r.a.cover(x.reach()), r.b.cover(y.reach())
		r.size += min(x.size, y.size)
		r.isNear = r.isNear || max(x.number-y.number, y.number-x.number) <= nearby+1
	}
	var found []*repeat
	for _, pair := range order {
		r := repeats[pair]
		if 2*r.size > min(pair[0].size, pair[1].size) && (r.isNear || r.size >= distantWords) {
			found = append(found, r)
		}
	}
	return found
}

func twinOf(x *added, all []*added, paired map[*added]bool, left *int) *added {
	for _, y := range all {
		if *left -= 1 + len(x.words); *left < 0 {
			return nil
		}
		isCandidate := y != x && y.b != nil && !paired[y] && (x.stamp == y.stamp || x.stamp == "" || y.stamp == "")
		if isCandidate && likenessOf(x.isItem || y.isItem).holds(x.wording, y.wording) {
			return y
		}
	}
	return nil
}

// followsPattern reports whether the base has a like sentence already. Then the page repeats such sentences on
// purpose, or the sides have changed two of them.
func followsPattern(x *added, base []wording, left *int) bool {
	for _, old := range base {
		if *left -= 1 + len(x.words); *left < 0 {
			return false
		}
		if likenessOf(false).holds(x.wording, old) {
			return true
		}
	}
	return false
}

func (s span) cover(other span) span { return span{min(s.from, other.from), max(s.to, other.to)} }
