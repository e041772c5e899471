package blockmerge

import "slices"

// countWords finds words that have moved between blocks unnoticed: one side has removed them and they are back, or
// both have moved them and they stand twice or nowhere. It follows only words that a single block of the base has.
func (m *merger) countWords(result []*block) {
	origins := map[word]*block{}
	for _, old := range m.blocks[base] {
		if old.in(sideA).isUntouched() || old.in(sideB).isUntouched() {
			continue
		}
		for _, w := range m.words.of(old) {
			if m.words.weight(w) == rareWeight {
				origins[w] = old
			}
		}
	}
	if len(origins) == 0 {
		return
	}
	count := func(blocks []*block) map[word]int {
		counts := map[word]int{}
		for _, b := range blocks {
			for _, w := range m.words.of(b) {
				if origins[w] != nil {
					counts[w]++
				}
			}
		}
		return counts
	}
	inA, inB, inBase, inResult := count(m.blocks[sideA]), count(m.blocks[sideB]), count(m.blocks[base]), count(result)
	isMiscounted := func(w word) bool {
		if max(inA[w], inB[w]) > inBase[w] { // a side has written it anew
			return false
		}
		return inResult[w] > min(inA[w], inB[w]) || inResult[w] < inA[w]+inB[w]-inBase[w]
	}
	for _, b := range slices.Concat(m.blocks[sideA], m.blocks[sideB]) {
		if at := slices.IndexFunc(b.words, isMiscounted); at >= 0 {
			m.report(RemovedAndMoved, b, false)
			b.node.contestWithText()
			origins[b.words[at]].node.contestWithText()
		}
	}
}

// cutsOverlap reports whether the sides have removed overlapping words, so that the merged text joins two words which
// neither has joined. "tea or coffee" would lose both drinks.
func (m *merger) cutsOverlap(old *block, merged string) bool {
	if lost := m.words.onlyIn(old, sideA); len(m.words.without(lost, m.words.onlyIn(old, sideB))) == len(lost) {
		return false
	}
	const edge word = -1
	pairsOf := func(text string) (pairs []wordPair) {
		last := edge
		for _, w := range m.words.of(&block{content: text}) {
			pairs, last = append(pairs, wordPair{last, w}), w
		}
		return append(pairs, wordPair{last, edge})
	}
	isWritten, isOld := map[wordPair]bool{}, map[word]bool{}
	for _, p := range append(pairsOf(old.in(sideA).text), pairsOf(old.in(sideB).text)...) {
		isWritten[p] = true
	}
	for _, p := range pairsOf(old.text) {
		isOld[p[0]] = true
	}
	return slices.ContainsFunc(pairsOf(merged), func(p wordPair) bool { return !isWritten[p] && isOld[p[0]] && isOld[p[1]] })
}
