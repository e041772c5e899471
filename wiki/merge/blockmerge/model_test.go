package blockmerge_test

import (
	"math/big"
	"math/rand/v2"
	"slices"
	"strings"
)

// The model knows which edit has written which field of which item. No merge sees it.

const (
	sections   = 3
	wordFields = 4 // the first fields of an item
)

const (
	fieldTick = wordFields + iota
	fieldSection
	fieldAlive // every edit of an item writes it, and so clashes with a removal
	fieldForm  // chooses the words in between, and never changes
	fields
)

type values [fields]int

// commits is a set of commits, by their numbers.
type commits struct{ big.Int }

func (c *commits) has(number int) bool { return c.Bit(number) == 1 }

func (c *commits) add(other *commits) { c.Or(&c.Int, &other.Int) }

type write struct {
	commit, value int
	rejectedBy    []int  // the commits that have resolved a conflict against it
	seen          values // the item before it
}

// layout lists the items of each section.
type layout [sections][]int

type model struct {
	style     style
	items     []*[fields][]*write
	ancestors []*commits // of each commit, with itself
	layouts   []layout   // of each commit
}

// state is the right page for somebody who knows some commits.
type state struct {
	known   *commits
	heads   []int
	alive   map[int]values
	layout  layout
	clashes []*[]*write // the fields about which people disagree
}

// standing returns the known writes of a field that no other has replaced, and the last known one.
func (m *model) standing(all []*write, known *commits) (standing []*write, last *write) {
	for i, w := range all {
		if !known.has(w.commit) {
			continue
		}
		last = w
		replaces := func(later *write) bool { return known.has(later.commit) && m.ancestors[later.commit].has(w.commit) }
		if !slices.ContainsFunc(all[i+1:], replaces) && !slices.ContainsFunc(w.rejectedBy, known.has) {
			standing = append(standing, w)
		}
	}
	return standing, last
}

func (m *model) stateAt(known *commits) *state {
	s := &state{known: known, alive: map[int]values{}}
	var covered commits
	for number, ancestors := range slices.Backward(m.ancestors) {
		if known.has(number) && !covered.has(number) {
			s.heads = append(s.heads, number)
			covered.add(ancestors)
		}
	}
	for id, item := range m.items {
		if !known.has(item[0][0].commit) {
			continue
		}
		var v values
		var clashes []*[]*write
		for f := range fields {
			standing, last := m.standing(item[f], known)
			v[f] = append(standing, last)[0].value
			if len(standing) == 0 || slices.ContainsFunc(standing, func(w *write) bool { return w.value != v[f] }) {
				clashes = append(clashes, &item[f])
			}
		}
		if len(clashes) == 1 && clashes[0] == &item[fieldAlive] && m.isRemovedAsItIs(item[fieldAlive], v, known) {
			continue
		}
		if v[fieldAlive] == 1 {
			s.alive[id] = v
		}
		if v[fieldAlive] == 1 || slices.Contains(clashes, &item[fieldAlive]) {
			s.clashes = append(s.clashes, clashes...)
		}
	}
	for section := range sections {
		s.layout[section] = m.orderByHand(s, section)
	}
	return s
}

// isRemovedAsItIs reports whether somebody has removed an item who saw just these values. The edits that they missed
// have then changed nothing, like a second tick.
func (m *model) isRemovedAsItIs(alive []*write, v values, known *commits) bool {
	standing, _ := m.standing(alive, known)
	v[fieldAlive] = 1
	return slices.ContainsFunc(standing, func(w *write) bool { return w.value == 0 && w.seen == v })
}

// orderByHand returns the order that a careful person gives to a section.
func (m *model) orderByHand(s *state, section int) (order []int) {
	belongs := func(id int) bool {
		v, isAlive := s.alive[id]
		return isAlive && v[fieldSection] == section
	}
	for _, head := range s.heads {
		at := 0
		for _, id := range m.layouts[head][section] {
			if i := slices.Index(order, id); i >= 0 {
				at = i + 1
			} else if belongs(id) {
				order = slices.Insert(order, at, id)
				at++
			}
		}
	}
	for id := range m.items {
		if belongs(id) && !slices.Contains(order, id) {
			order = append(order, id)
		}
	}
	return order
}

func (m *model) text(s *state) string {
	var lines [sections][]string
	for section, ids := range s.layout {
		for _, id := range ids {
			lines[section] = append(lines[section], m.style.line(s.alive[id]))
		}
	}
	return m.style.page(lines)
}

func nonBlankLines(text string) []string {
	return slices.DeleteFunc(slices.Collect(strings.Lines(text)), func(line string) bool { return strings.Trim(line, "> \n") == "" })
}

// accept reports whether a merged text is right: nothing clashes, and it has each item once, with its words and in
// its section. The state then takes its order.
func (m *model) accept(s *state, merged string) bool {
	read := *s
	lines := nonBlankLines(merged)
	rest := lines
	for section, ids := range s.layout {
		waiting := map[string][]int{}
		for _, id := range ids {
			line := m.style.line(s.alive[id])
			waiting[line] = append(waiting[line], id)
		}
		read.layout[section] = nil
		for ; len(read.layout[section]) < len(ids); rest = rest[1:] {
			if len(rest) == 0 {
				return false
			}
			if equal := waiting[rest[0]]; len(equal) > 0 {
				read.layout[section], waiting[rest[0]] = append(read.layout[section], equal[0]), equal[1:]
			}
		}
	}
	if len(s.clashes) > 0 || !slices.Equal(nonBlankLines(m.text(&read)), lines) {
		return false
	}
	*s = read
	return true
}

// swapsItems reports whether two neighbors stand in another order than in every head.
func (m *model) swapsItems(s *state) bool {
	for section, ids := range s.layout {
		for i := 1; i < len(ids); i++ {
			agrees := func(head int) bool {
				order := m.layouts[head][section]
				second := slices.Index(order, ids[i])
				return second < 0 || slices.Index(order, ids[i-1]) < second
			}
			if !slices.ContainsFunc(s.heads, agrees) {
				return true
			}
		}
	}
	return false
}

// commit records an edit of a state. Its author resolves each clash for the earlier write.
func (m *model) commit(s *state, edit func()) {
	number := len(m.layouts)
	for _, field := range s.clashes {
		standing, last := m.standing(*field, s.known)
		if len(standing) == 0 {
			*field = append(*field, &write{commit: number, value: last.value})
		}
		for _, w := range standing {
			if w.value != standing[0].value {
				w.rejectedBy = append(w.rejectedBy, number)
			}
		}
	}
	s.known.SetBit(&s.known.Int, number, 1)
	m.ancestors = append(m.ancestors, &commits{})
	m.ancestors[number].add(s.known)
	edit()
	m.layouts = append(m.layouts, s.layout)
}

func newItem(r *rand.Rand, section int) values {
	v := values{fieldSection: section, fieldAlive: 1}
	for f := range wordFields {
		v[f] = r.IntN(wordsPerField)
	}
	v[fieldForm] = r.IntN(1 << 20)
	return v
}

func (m *model) insert(s *state, v values, at int) {
	id := len(m.items)
	m.items = append(m.items, new([fields][]*write))
	for f, value := range v {
		m.items[id][f] = []*write{{commit: len(m.layouts), value: value}}
	}
	s.alive[id] = v
	s.layout[v[fieldSection]] = slices.Insert(s.layout[v[fieldSection]], at, id)
}

func (m *model) set(s *state, id, field, value int) {
	v := s.alive[id]
	m.items[id][field] = append(m.items[id][field], &write{commit: len(m.layouts), value: value, seen: v})
	v[field] = value
	s.alive[id] = v
	if field != fieldAlive {
		m.set(s, id, fieldAlive, 1)
	}
}

type operation int

const (
	appendItem operation = iota
	insertItem
	changeWord
	tick
	remove
	moveToSection
	operations
)

// tryEdit makes one of the first so many operations, unless its random choice makes no sense. A field never gets
// a value again that it has had.
func (m *model) tryEdit(s *state, r *rand.Rand, kinds operation) (isDone bool) {
	op, id, field, to := operation(r.IntN(int(kinds))), r.IntN(len(m.items)), r.IntN(wordFields), r.IntN(wordsPerField)
	v, isAlive := s.alive[id]
	if !isAlive {
		return false
	}
	list := &s.layout[v[fieldSection]]
	at := slices.Index(*list, id)
	hasHad := func(field, value int) bool {
		return slices.ContainsFunc(m.items[id][field], func(w *write) bool { return w.value == value })
	}
	switch target := to % sections; {
	case op == appendItem:
		m.insert(s, newItem(r, 0), len(s.layout[0]))
	case op == insertItem:
		m.insert(s, newItem(r, v[fieldSection]), at)
	case op == changeWord && !hasHad(field, to):
		m.set(s, id, field, to)
	case op == tick && v[fieldTick] == 0:
		m.set(s, id, fieldTick, 1)
	case op == remove && len(*list) > 2:
		m.set(s, id, fieldAlive, 0)
		delete(s.alive, id)
		*list = slices.Delete(*list, at, at+1)
	case op == moveToSection && !hasHad(fieldSection, target) && len(*list) > 2:
		m.set(s, id, fieldSection, target)
		*list = slices.Delete(*list, at, at+1)
		s.layout[target] = append(s.layout[target], id)
	default:
		return false
	}
	return true
}
