package blockmerge

import (
	"cmp"
	"slices"
	"sort"
)

const (
	// A block is compared with the nearest so many blocks that have one of its so many rarest words.
	nearestBlocks, rarestWords = 6, 6
	// bestPairs is how many of those are kept.
	bestPairs = 4
	// minScore is how alike blocks at different places must be.
	minScore = 50
	// placeBonus is what the same place adds to a score.
	placeBonus = 15
	// minLead is by how much a match must beat the next best to be trusted.
	minLead = 8
)

// pair is a possible match.
type pair struct {
	old, new *block
	score    int // the share of common words by their weight, up to exact
	inPlace  bool
	distance int // from where the block would be if its hunk had changed line for line
}

func (p pair) rank() int {
	if p.inPlace {
		return p.score + placeBonus
	}
	return p.score
}

func comparePairs(x, y pair) int {
	return cmp.Or(y.rank()-x.rank(), x.distance-y.distance, x.old.at-y.old.at, x.new.at-y.new.at)
}

// linkSimilar links free blocks that share half of their words, the best pair first. It returns all such pairs.
func (t matcher) linkSimilar() []pair {
	pairs := t.similarPairs()
	slices.SortFunc(pairs, comparePairs)
	for _, p := range pairs {
		if t.isFree(p.old) && t.isFree(p.new) {
			p.new.link(p.old, p.score)
		}
	}
	return pairs
}

func (t matcher) similarPairs() (pairs []pair) {
	index := wordIndex{}
	for _, b := range t.new {
		if !b.stays {
			index.add(b, t.words.of(b))
		}
	}
	for _, o := range t.old {
		h := o.hunks[t.side]
		if h == nil {
			continue
		}
		expected := min(h.before.at+1+o.at-h.old[0].at, h.after.at)
		first := len(pairs)
		for _, b := range index.candidates(t.words.of(o), expected) {
			if !t.isFree(o) && !t.isFree(b) && !t.inOneHunk(o, b) {
				continue
			}
			if !t.spend(stepsOfPair + len(o.words) + len(b.words)) {
				return nil
			}
			if p, isSimilar := t.compare(o, b); isSimilar {
				p.distance = max(b.at-expected, expected-b.at)
				pairs = append(pairs, p)
			}
		}
		slices.SortFunc(pairs[first:], comparePairs)
		pairs = pairs[:min(len(pairs), first+bestPairs)]
	}
	return pairs
}

// compare scores two blocks that have words.
func (t matcher) compare(o, b *block) (p pair, isSimilar bool) {
	lost := t.words.without(o.words, b.words)
	weight := t.words.weigh(o.words)
	shared, all := weight-t.words.weigh(lost), weight+t.words.weigh(b.words)
	// The first word counts twice: it often names what the line is about.
	all += t.words.weight(o.words[0]) + t.words.weight(b.words[0])
	if o.words[0] == b.words[0] {
		shared += t.words.weight(o.words[0])
	}
	score := 2 * exact * int64(shared) / int64(all) // the same on machines of 32 bits
	p = pair{old: o, new: b, score: int(score), inPlace: t.inOneHunk(o, b)}
	if o.kind != b.kind {
		return p, p.inPlace && p.score >= minScore || o.content == b.content
	}
	count := len(o.words) - len(lost)
	sharesHalf := 4*count >= len(o.words)+len(b.words)
	extends := 4*count >= 3*min(len(o.words), len(b.words))
	return p, p.score >= minScore || p.inPlace && (sharesHalf || extends)
}

// markRivals marks the matches that could as well be others.
func (t matcher) markRivals(pairs []pair) {
	couldBeEdited := map[*block]bool{}
	for _, p := range pairs {
		if p.inPlace && p.old.node != p.new.node {
			couldBeEdited[p.old], couldBeEdited[p.new] = true, true
		}
		if t.isFree(p.old) == t.isFree(p.new) {
			continue
		}
		b := cmp.Or(p.old.in(t.side), p.new)
		chosen := pair{score: b.score, inPlace: b.stays}
		if (b.score < exact || !b.stays) && p.rank()+minLead > chosen.rank() {
			b.hasRival = true
			p.old.hasRival = p.old.hasRival || !b.stays
		}
	}
	// "3 sacks" and "4 sacks" that become "4 sacks" and "5 sacks" look like a move.
	for _, b := range t.new {
		if b.isMoved() && couldBeEdited[b] && couldBeEdited[b.in(base)] && (b.hasLeft() || !b.isEntry()) {
			b.hasRival = true
		}
	}
}

// wordIndex lists the blocks of one text that have a word, in their order.
type wordIndex map[word][]*block

func (x wordIndex) add(b *block, words []word) {
	for _, w := range words {
		if list := x[w]; len(list) == 0 || list[len(list)-1] != b {
			x[w] = append(list, b)
		}
	}
}

// candidates returns a bounded number of blocks that share rare words with a text, preferring those near a place.
func (x wordIndex) candidates(words []word, near int) (found []*block) {
	var lists [][]*block
	for _, w := range slices.Compact(slices.Sorted(slices.Values(words))) {
		if list := x[w]; len(list) > 0 {
			lists = append(lists, list)
		}
	}
	slices.SortStableFunc(lists, func(a, b []*block) int { return len(a) - len(b) })
	for _, list := range lists[:min(len(lists), rarestWords)] {
		middle := sort.Search(len(list), func(i int) bool { return list[i].at >= near })
		from := max(0, min(middle-nearestBlocks/2, len(list)-nearestBlocks))
		found = append(found, list[from:min(from+nearestBlocks, len(list))]...)
	}
	slices.SortFunc(found, func(a, b *block) int { return a.at - b.at })
	return slices.Compact(found)
}
