package blockmerge

import (
	"slices"
	"strconv"

	"github.com/erwik/erwik/wiki/merge"
)

// exact is the score of blocks with equal words.
const exact = 100

// matcher finds out which block of one side is which block of the base.
type matcher struct {
	*merger
	side     side
	old, new []*block
}

func (m *merger) matcherOf(s side) matcher {
	return matcher{merger: m, side: s, old: m.blocks[base], new: m.blocks[s]}
}

// match links the blocks of a side with those of the base, by the best evidence first.
func (m *merger) match(s side) {
	t := m.matcherOf(s)
	t.new[0].link(t.old[0], exact)
	t.new[len(t.new)-1].link(t.old[len(t.old)-1], exact)
	if t.old[1].kind == frontMatter && t.new[1].kind == frontMatter {
		t.new[1].link(t.old[1], exact)
	}
	byPath := func(b *block) pathID { return b.path }
	t.linkParagraphs()
	t.linkEqual(1)
	t.linkByDiff(byPath)
	t.linkEqual(maxBlocks)
	t.linkByDiff(func(b *block) pathID { return m.paths.of(0, b.text) }) // below a parent that has changed
	t.linkByKey()
	t.findMoves()
	pairs := t.linkSimilar()
	t.findMoves()
	t.linkReplacements()
	t.findMoves()
	t.markRivals(pairs)
}

func (t matcher) isFree(b *block) bool { return b.in(base) == nil || b.in(t.side) == nil }

func (t matcher) free(blocks []*block) (free []*block) {
	for _, b := range blocks {
		if t.isFree(b) {
			free = append(free, b)
		}
	}
	return free
}

// linkParagraphs links the lines of each paragraph that both texts have once, whatever equal lines others have.
func (t matcher) linkParagraphs() {
	found := map[step][2][][]*block{}
	for i, blocks := range [][]*block{t.old, t.new} {
		for _, lines := range paragraphsOf(blocks) {
			key := step{lines[0].parent.path, joined(lines)}
			equal := found[key]
			equal[i] = append(equal[i], lines)
			found[key] = equal
		}
	}
	for _, equal := range found {
		if len(equal[0]) == 1 && len(equal[1]) == 1 {
			for i, b := range equal[1][0] {
				b.link(equal[0][0][i], exact)
			}
		}
	}
}

// paragraphsOf returns the paragraphs that have several lines.
func paragraphsOf(blocks []*block) (all [][]*block) {
	start := 0
	for i, b := range blocks {
		if b.kind == plain && b.gap == "" && blocks[start].kind == plain {
			continue
		}
		if i-start > 1 {
			all = append(all, blocks[start:i])
		}
		start = i
	}
	return all
}

// linkEqual links, in their order, the free blocks of each path that both texts have equally often, up to most times.
func (t matcher) linkEqual(most int) {
	type group struct{ old, new, first int }
	groups := make([]group, len(t.paths.known)+1)
	next := make([]int, len(t.old)) // of the same group
	for _, o := range slices.Backward(t.free(t.old)) {
		g := &groups[o.path]
		next[o.at], g.first = g.first, o.at
		g.old++
	}
	added := t.free(t.new)
	for _, b := range added {
		groups[b.path].new++
	}
	for _, b := range added {
		if g := &groups[b.path]; g.old == g.new && g.old <= most {
			b.link(t.old[g.first], exact)
			g.first = next[g.first]
		}
	}
}

// linkByDiff links free blocks with equal keys that stand at the same place among the linked ones.
func (t matcher) linkByDiff(key func(*block) pathID) {
	isFreeKey := map[pathID]bool{}
	for _, o := range t.free(t.old) {
		isFreeKey[key(o)] = true
	}
	if !slices.ContainsFunc(t.free(t.new), func(b *block) bool { return isFreeKey[key(b)] }) {
		return
	}
	t.findMoves()
	for _, h := range t.hunksInOrder() {
		old, added := t.free(h.old), t.free(h.new)
		if len(old) == 0 || len(added) == 0 {
			continue
		}
		kept, err := merge.Kept(t.ctx, asLines(old, key), asLines(added, key), &t.steps)
		if err != nil {
			return
		}
		nextOld, nextNew := 0, 0
		for j, i := range kept {
			if i < 0 {
				continue
			}
			// Of equal lines the first is kept, so that both sides append behind it.
			if j == nextNew && key(old[nextOld]) == key(old[i]) || i == nextOld && key(added[nextNew]) == key(old[i]) {
				i, j = nextOld, nextNew
			}
			added[j].link(old[i], exact)
			nextOld, nextNew = i+1, j+1
		}
	}
}

func asLines(blocks []*block, key func(*block) pathID) string {
	var lines []byte
	for _, b := range blocks {
		lines = append(strconv.AppendInt(lines, int64(key(b)), 36), '\n')
	}
	return string(lines)
}

// linkReplacements links blocks that share too few words, but have the same children, or the same place and purpose.
func (t matcher) linkReplacements() {
	for _, b := range slices.Backward(t.new) {
		if b.isNew() {
			continue
		}
		parent, old := b.parent, b.in(base).parent
		if t.isFree(parent) && t.isFree(old) && parent.kind == old.kind && t.inOneHunk(old, parent) {
			parent.link(old, 0)
			parent.hasRival = parent.kind == item && !isRespelled(old.content, parent.content)
		}
	}
	for _, h := range t.hunksInOrder() {
		old, added := t.free(h.old), t.free(h.new)
		if len(old) != 1 || len(added) != 1 || old[0].kind != added[0].kind {
			continue
		}
		o, b := old[0], added[0]
		if o.isContainer() || len(t.words.of(o)) == 0 || isRespelled(o.content, b.content) {
			b.link(o, 0)
		}
	}
}

func (t matcher) inOneHunk(old, b *block) bool { return old.hunks[t.side] == b.hunks[t.side] }
