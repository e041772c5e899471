package blockmerge

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/erwik/erwik/wiki/merge/worddiff"
)

// The key of a row or item says what it is about. When two people swap their shifts, the row of Monday looks like the
// old row of Tuesday, and still is Monday's.

const (
	// maxKey is how many bytes before a colon count as a key.
	maxKey = 40
	// manyCells are more than the usual update of a row replaces.
	manyCells = 3
)

// keyOf returns the first cell of a row, or the words before the colon of an item, or "".
func keyOf(b *block) string {
	if b.kind == row {
		cell, _, _ := strings.Cut(strings.TrimPrefix(b.content, "|"), "|")
		return strings.TrimSpace(cell)
	}
	if at := strings.IndexAny(b.content, ":："); b.kind == item && at >= 0 && at <= maxKey {
		return b.content[:at]
	}
	return ""
}

// valueOf returns what follows the key of an item. The colon of a time or an address does not count.
func valueOf(b *block) (value string, found bool) {
	key := keyOf(b)
	if b.kind != item || key == "" {
		return "", false
	}
	if value, found = strings.CutPrefix(b.content[len(key):], "："); found {
		return value, true
	}
	value = strings.TrimLeft(b.content[len(key):], ":*_")
	return value, value == "" || value[0] == ' '
}

// hasKey reports whether the key of b can identify it. A running number cannot: it changes when a row is added above.
func (m *merger) hasKey(b *block) bool {
	if b.kind != row {
		_, found := valueOf(b)
		return found
	}
	return keyOf(b) != "" && !countsOn(m.before(b), b) && !countsOn(b, m.after(b))
}

// countsOn reports whether the keys of two blocks are consecutive numbers.
func countsOn(first, second *block) bool {
	x, err := strconv.Atoi(strings.Trim(keyOf(first), "#.)"))
	return err == nil && strings.TrimLeft(strings.Trim(keyOf(second), "#.)"), "0") == strconv.Itoa(x+1)
}

// listKey is a key within one list or table.
type listKey struct {
	list pathID
	key  string
}

// keyed returns the blocks of one text by their keys. The padding of a table's head makes no difference.
func (m *merger) keyed(blocks []*block) map[listKey][]*block {
	found := map[listKey][]*block{}
	lists := map[*block]pathID{} // by the block before them, which may be long
	for _, b := range blocks {
		if !m.hasKey(b) {
			continue
		}
		top := cmp.Or(b.intro, b.parent)
		if lists[top] == 0 {
			lists[top] = m.paths.of(top.parent.path, strings.ReplaceAll(top.content, " ", ""))
		}
		k := listKey{lists[top], keyOf(b)}
		found[k] = append(found[k], b)
	}
	return found
}

// linkByKey links the changed rows and items whose key stands once in their list, in both texts.
//
// It leaves four cases to likeness, and so to a doubt if that disagrees with the keys. The keys may only count the lines.
// If they have changed their order, they may be what was exchanged. A block may have moved to another list, while a
// new one has taken its key. And a key at another place of its list may be that of a new line, after the old one was removed.
func (t matcher) linkByKey() {
	if !slices.ContainsFunc(t.free(t.old), t.hasKey) {
		return
	}
	t.findMoves()
	mayHaveMoved := t.keysThatMayHaveMoved()
	inSide := t.keyed(t.new)
	byList := map[pathID][]pair{}
	isCounted := map[pathID]bool{}
	for k, old := range t.keyed(t.old) {
		isCounted[k.list] = isCounted[k.list] || isPosition(k.key)
		now := inSide[k]
		if len(old) == 1 && len(now) == 1 && t.isFree(old[0]) && t.isFree(now[0]) && !mayHaveMoved[k.key] {
			byList[k.list] = append(byList[k.list], pair{old: old[0], new: now[0]})
		}
	}
	for list, pairs := range byList {
		slices.SortFunc(pairs, func(x, y pair) int { return x.old.at - y.old.at })
		keepOrder := slices.IsSortedFunc(pairs, func(x, y pair) int { return x.new.at - y.new.at })
		if !keepOrder || isCounted[list] || t.haveShifted(pairs) {
			continue
		}
		kept := newCellsOf(pairs)
		for _, p := range pairs {
			// The key of a task is whoever should do it, and does not say that the task is the same.
			if !isTask(p.old) && t.inOneHunk(p.old, p.new) {
				p.new.link(p.old, exact)
				p.new.hasRival = mayBeReplaced(p.old, kept)
			}
		}
	}
}

// newCellsOf returns the cells that changed rows have now, without their padding.
func newCellsOf(pairs []pair) map[string]bool {
	found := map[string]bool{}
	for _, p := range pairs {
		if p.new.kind != row {
			continue
		}
		for _, cell := range cellsOf(p.new) {
			found[strings.TrimSpace(cell)] = true
		}
	}
	return found
}

// mayBeReplaced reports whether most cells of a row are gone, so that another row may have taken its place and key.
// A cell is not gone if it is in kept, as after a swap between two rows.
func mayBeReplaced(old *block, kept map[string]bool) bool {
	if old.kind != row {
		return false
	}
	filled, gone := 0, 0
	for _, cell := range cellsOf(old) {
		cell = strings.TrimSpace(cell)
		if strings.Trim(cell, "-?") == "" {
			continue
		}
		filled++
		if !kept[cell] {
			gone++
		}
	}
	return gone >= manyCells && 2*gone > filled
}

var (
	// positionKey matches the first of a series, such as "Step 1", "2.1", "TC-01", "A" or "第一步", and a time of day.
	positionKey = regexp.MustCompile(`(^|\D)0*1\D*$|^\PL*[AaIi一]\PL*$|第|\d[:.h]\d\d\D*$|\d ?(am|pm|Uhr|点|時)`)
	dateKey     = regexp.MustCompile(`\b(19|20)\d\d\b`)
)

// isPosition reports whether a key shows that those of its list say where a line stands, and not what it is about.
func isPosition(key string) bool { return positionKey.MatchString(key) && !dateKey.MatchString(key) }

// haveShifted reports whether a list has grown or shrunk, and several of its lines now stand behind their neighbors'
// keys, as in a plan whose weeks have slipped. pairs are its changed lines, matched by their keys.
func (t matcher) haveShifted(pairs []pair) bool {
	old, now := pairs[0].old.parent, pairs[0].new.parent
	if old.end-old.at == now.end-now.at {
		return false
	}
	shifted := 0
	for _, p := range pairs {
		isDown := restOf(p.old) == restOf(t.new[p.new.end])
		isUp := restOf(p.new) == restOf(t.old[p.old.end])
		if (isDown || isUp) && restOf(p.old) != restOf(p.new) {
			shifted++
		}
	}
	return shifted > 1
}

// restOf returns what follows the key of a block, without spaces.
func restOf(b *block) string {
	_, rest, _ := strings.Cut(b.content, keyOf(b))
	return strings.ReplaceAll(rest, " ", "")
}

// keysThatMayHaveMoved returns the keys of free blocks that one text has more often, or that both have with equal words.
func (t matcher) keysThatMayHaveMoved() map[string]bool {
	moved := map[string]bool{}
	surplus := map[string]int{}
	isOld := map[string]bool{}
	for _, o := range t.free(t.old) {
		surplus[keyOf(o)]--
		isOld[o.content] = true
	}
	for _, b := range t.free(t.new) {
		surplus[keyOf(b)]++
		if isOld[b.content] {
			moved[keyOf(b)] = true
		}
	}
	for key, count := range surplus {
		if count != 0 {
			moved[key] = true
		}
	}
	return moved
}

// hasOtherKey reports whether a side has replaced the key of a line, and not just corrected or completed it.
func (m *merger) hasOtherKey(b *block) bool {
	old, now := keyOf(b.in(base)), keyOf(b)
	isKept := b.kind == row && slices.ContainsFunc(cellsOf(b), func(cell string) bool { return isSameCell(cell, old) })
	if isKept || old == "" || now == "" || old == now {
		return false
	}
	return m.hasSibling(b, old) || m.hasSibling(b.in(base), now) || !isCorrected(spaced(old), spaced(now))
}

// hasSibling reports whether a block below the parent of b has the given key.
func (m *merger) hasSibling(b *block, key string) bool {
	siblings := m.blocks[b.side][b.parent.at+1 : b.parent.end]
	return m.spend(len(siblings)) && slices.ContainsFunc(siblings, func(x *block) bool { return keyOf(x) == key })
}

// spaced puts spaces between the parts of a key, so that "node-b" does not pass for a misspelled "node-c".
func spaced(key string) string {
	var parts strings.Builder
	for _, r := range key {
		switch {
		case worddiff.IsUnspaced(r):
			parts.WriteString(" " + string(r) + " ")
		case unicode.IsPunct(r):
			parts.WriteByte(' ')
		default:
			parts.WriteRune(r)
		}
	}
	return parts.String()
}
