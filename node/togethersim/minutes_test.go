//go:build !race

package togethersim

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/team/together/changeset"
)

// This file is the model of a meeting's minutes. It knows each item's text, place and parent, and uses no diff.

// firstMinutes has items with a name each, by which the model knows them.
const firstMinutes = `## Budget

- rent1 costs 40 euros
  - power2 takes 12 days
- travel3 needs 70 seats
- hiring4 lasts 25 weeks

## Plans

- fair5 has 30 stands
- print6 uses 55 sheets
  - paper7 weighs 80 grams

## Sums

| name | price |
|---|---|
| chairs8 | 20 |
| lamps9 | 35 |
| desks10 | 90 |
`

// minutes is what a text says.
type minutes struct {
	// items has the fields of each: "parent", and "figure" and "words", or a cell for each column.
	items    map[string]map[string]string
	children map[string][]string
	columns  []string
}

var (
	itemLine = regexp.MustCompile(`^( *)- (\w+) (\w+) (\d+) (.*)$`)
	figure   = regexp.MustCompile(`\b\d+\b`)
)

func cellsOf(row string) []string {
	return strings.Split(strings.TrimSuffix(strings.ReplaceAll(row, " ", "")[1:], "|"), "|")
}

func parseMinutes(text string) (minutes, error) {
	m := minutes{items: map[string]map[string]string{}, children: map[string][]string{}}
	var section, outer string
	for line := range strings.SplitSeq(text, "\n") {
		id, fields := "", map[string]string{"parent": section}
		switch parts := itemLine.FindStringSubmatch(line); {
		case line == "" || strings.HasPrefix(line, "|-"):
			continue
		case strings.HasPrefix(line, "| name"):
			m.columns = cellsOf(line)
			continue
		case strings.HasPrefix(line, "## "):
			id, section, outer, fields["parent"] = line, line, "", "page"
		case line[0] == '|' && len(cellsOf(line)) == len(m.columns):
			for i, cell := range cellsOf(line) {
				fields[m.columns[i]] = cell
			}
			id = fields["name"]
		case parts != nil && (parts[1] == "" || outer != ""):
			id, fields["figure"], fields["words"] = parts[2], parts[4], parts[3]+" "+parts[5]
			if parts[1] == "" {
				outer = id
			} else {
				fields["parent"] = outer
			}
		default:
			return m, fmt.Errorf("nobody has written %q there", line)
		}
		if m.items[id] != nil {
			return m, fmt.Errorf("%s is there twice", id)
		}
		m.items[id] = fields
		m.children[fields["parent"]] = append(m.children[fields["parent"]], id)
	}
	return m, nil
}

// checkMerge returns what is wrong with a text that has come of two others without a question.
func checkMerge(baseText, aText, bText, resultText string) error {
	base, a, b := must(parseMinutes(baseText)), must(parseMinutes(aText)), must(parseMinutes(bText))
	result, err := parseMinutes(resultText)
	if err != nil {
		return err
	}
	for _, m := range []minutes{a, b, result} {
		for id := range m.items {
			if err := checkItem(base.items[id], a.items[id], b.items[id], result.items[id]); err != nil {
				return fmt.Errorf("%s: %w", id, err)
			}
		}
	}
	for parent, got := range result.children {
		was, inA, inB := base.children[parent], a.children[parent], b.children[parent]
		got = slices.DeleteFunc(got, func(id string) bool { // if both have brought it here, either place is right
			return !slices.Contains(was, id) && slices.Contains(inA, id) && slices.Contains(inB, id)
		})
		if sameOrder(was, inB) && !sameOrder(inA, got) || sameOrder(was, inA) && !sameOrder(inB, got) {
			return fmt.Errorf("the order below %s is %v", parent, got)
		}
	}
	return nil
}

// checkItem takes nil for an item that is missing.
func checkItem(base, a, b, result map[string]string) error {
	if base != nil && (a == nil || b == nil) {
		for field, was := range base {
			kept := a[field] + b[field]
			isShortened := field == "words" && strings.HasPrefix(was, kept)
			if kept != was && kept != "" && !isShortened || result != nil {
				return fmt.Errorf("it was removed, but is %v, %v and %v", a, b, result)
			}
		}
		return nil
	}
	for _, fields := range []map[string]string{a, b, result} {
		for field := range fields {
			if !isMerged(field, base[field], a[field], b[field], result[field]) {
				return fmt.Errorf("its %s %q became %q and %q, and then %q", field, base[field], a[field], b[field], result[field])
			}
		}
	}
	return nil
}

func isMerged(field, base, a, b, result string) bool {
	wordsOf := func(text string) []string { return slices.Sorted(strings.FieldsSeq(text)) }
	switch {
	case a == base:
		return result == b
	case b == base || a == b:
		return result == a
	}
	return field == "words" && slices.Equal(wordsOf(result), slices.Compact(wordsOf(a+" "+b)))
}

// confusesModel reports whether an answer brings a removed item back, or drops a column. To a later merge, that would be
// a new item or a renamed column, but not to the model, which goes by names.
func confusesModel(base, shared, answer minutes) bool {
	for id := range answer.items {
		if base.items[id] != nil && shared.items[id] == nil {
			return true
		}
	}
	return slices.ContainsFunc(shared.columns, func(column string) bool { return !slices.Contains(answer.columns, column) })
}

// sameOrder reports whether the items that two lists share are in one order.
func sameOrder(a, b []string) bool {
	shared := func(list, other []string) []string {
		return slices.DeleteFunc(slices.Clone(list), func(id string) bool { return !slices.Contains(other, id) })
	}
	return slices.Equal(shared(a, b), shared(b, a))
}

// secretary edits minutes as the editor's keys and commands do.
type secretary struct {
	*rand.Rand
	words int
}

var (
	// entryLines are a row, or an item with its children.
	entryLines = regexp.MustCompile(`(?m)^(- .*\n(  - .*\n)*|\| [a-z]+\d.*\n)`)
	firstCell  = regexp.MustCompile(`(?m)^\|[^|]*\|`)
)

func (s *secretary) word() string {
	s.words++
	stems := []string{"audit", "bonus", "coffee", "dinner", "export", "fleet", "garden", "hotel"}
	return stems[s.IntN(len(stems))] + strconv.Itoa(10+s.words)
}

func (s *secretary) pick(pattern *regexp.Regexp, text string) (from, to int) {
	all := pattern.FindAllStringIndex(text, -1)
	place := all[s.IntN(len(all))]
	return place[0], place[1]
}

// correct replaces the digit before a place, by one of two, so that corrections are often equal.
func (s *secretary) correct(text string, end int) changeset.Set {
	digit := (int(text[end-1]-'0') + 1 + s.IntN(2)) % 10
	return changeset.Set{{From: end - 1, To: end, Insert: strconv.Itoa(digit)}}
}

func insertion(at int, text string) changeset.Set {
	return changeset.Set{{From: at, To: at, Insert: text}}
}

// edit returns one change, or none.
func (s *secretary) edit(text string) changeset.Set {
	from, to := s.pick(entryLines, text)
	entry, isRow := text[from:to], text[from] == '|'
	switch kind := s.IntN(12); {
	case kind < 3:
		_, end := s.pick(figure, text)
		return s.correct(text, end)
	case kind < 6 && !isRow:
		return insertion(to-1, " "+s.word())
	case kind == 3:
		return s.addColumn(text)
	case kind < 8 && isRow:
		return insertion(to, "| "+s.word()+strings.Repeat(fmt.Sprint(" | ", 10+s.IntN(90)), strings.Count(entry, "|")-2)+" |\n")
	case kind < 8:
		return insertion(to-1, fmt.Sprintf("\n%s- %s %s %d %s", "  "[:2*s.IntN(2)], s.word(), s.word(), 10+s.IntN(90), s.word()))
	case kind == 8 && strings.Count(text, "\n"+entry[:2]) > 3:
		return changeset.Set{{From: from, To: to}}
	}
	switch target, end := s.pick(entryLines, text); {
	case text[target] != text[from] || target == from:
		return nil
	case target < from:
		return changeset.Set{{From: target, To: target, Insert: entry}, {From: from, To: to}}
	default:
		return changeset.Set{{From: from, To: to}, {From: end, To: end, Insert: entry}}
	}
}

func (s *secretary) addColumn(text string) (changes changeset.Set) {
	cells := []string{" " + s.word() + " |", "---|", " |"}
	for row, place := range firstCell.FindAllStringIndex(text, -1) {
		changes = append(changes, insertion(place[1], cells[min(row, 2)])...)
	}
	return changes
}
