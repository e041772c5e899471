package blockmerge

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/wiki/merge/mdline"
)

// cellsOf returns the cells of the first line of a block, as [mdline.Cells] does.
func cellsOf(b *block) []string { return mdline.Cells(strings.TrimSuffix(firstLine(b.text), "\n")) }

func isSameCell(x, y string) bool { return strings.TrimSpace(x) == strings.TrimSpace(y) }

// columnsOf returns for each cell of a side's row which cell of the base it is, or -1. It goes by the heads of the
// tables, and returns nil if the rows do not fit those.
func (m *merger) columnsOf(b *block) []int {
	old := b.in(base)
	names, oldNames := make([]string, len(cellsOf(b))), make([]string, len(cellsOf(old)))
	hasNewHead := b.parent.kind == tableHead && old.parent.kind == tableHead && b.parent.text != old.parent.text
	if !hasNewHead && len(names) != len(oldNames) || max(len(names), len(oldNames)) > mdline.MaxCells {
		return nil
	}
	if hasNewHead {
		if !m.spend(len(b.parent.text) + len(old.parent.text)) {
			return nil
		}
		head, oldHead := cellsOf(b.parent), cellsOf(old.parent)
		if len(head) != len(names) || len(oldHead) != len(oldNames) {
			return nil
		}
		names, oldNames = head, oldHead
	}
	return matchColumns(oldNames, names)
}

func matchColumns(old, names []string) []int {
	var free, unnamed []int
	for i := range old {
		free = append(free, i)
	}
	columns := slices.Repeat([]int{-1}, len(names))
	last := len(names) - 1
	for i := range names {
		i = (i + last) % len(names) // the last one first, or a new column without a name would pass for the row's end
		at := slices.IndexFunc(free, func(o int) bool { return isSameCell(old[o], names[i]) })
		if i == last && isSameCell(old[len(old)-1], names[i]) {
			at = len(free) - 1
		}
		if at < 0 {
			unnamed = append(unnamed, i)
			continue
		}
		columns[i] = free[at]
		free = slices.Delete(free, at, at+1)
	}
	if len(unnamed) == len(free) { // those in the same place were renamed
		slices.Sort(unnamed)
		for k, i := range unnamed {
			if i == free[k] || i > 0 && columns[i-1] == free[k]-1 {
				columns[i] = free[k]
			}
		}
	}
	return columns
}

// mergeCells merges a row cell by cell, so that equal or empty cells cannot shift a change into another column. It
// reports false if the cells cannot be told apart.
func (m *merger) mergeCells(n *node, isSure bool) bool {
	if slices.ContainsFunc(n.in[:], func(b *block) bool { return b.kind != row }) {
		return false
	}
	cells := [3][]string{cellsOf(n.in[sideA]), cellsOf(n.in[sideB]), cellsOf(n.in[base])}
	columns := [2][]int{m.columnsOf(n.in[sideA]), m.columnsOf(n.in[sideB])}
	keepsColumns := func(s side) bool {
		return len(columns[s]) == len(cells[base]) && slices.IsSorted(columns[s]) && columns[s][0] == 0
	}
	arranger := sideA
	if keepsColumns(sideA) && !keepsColumns(sideB) {
		arranger = sideB
	}
	other := arranger.other()
	if columns[arranger] == nil || !keepsColumns(other) {
		return false
	}
	for i, cell := range cells[other] {
		if !isSameCell(cell, cells[base][i]) && !slices.Contains(columns[arranger], i) {
			m.report(RemovedAndChanged, n.in[other], isSure)
			m.contestTable(n.in[other].parent)
			return true
		}
	}

	found := len(m.findings)
	var merged, ofOther []string
	for i, old := range columns[arranger] {
		var texts [3]string
		texts[arranger] = cells[arranger][i]
		if old < 0 {
			merged, ofOther = append(merged, texts[arranger]), append(ofOther, texts[arranger])
			continue
		}
		texts[other], texts[base] = cells[other][old], cells[base][old]
		merged, ofOther = append(merged, m.mergeCell(texts)), append(ofOther, texts[other])
	}
	text := strings.Join(merged, "|") + "\n"
	n.texts = &[3]string{text, text, text}
	if len(m.findings) > found { // the choice is between whole rows: an amount must keep its unit
		m.findings = m.findings[:found]
		m.report(SameWords, n.in[base], isSure)
		n.texts[arranger], n.texts[other] = n.in[arranger].text, strings.Join(ofOther, "|")+"\n"
		n.texts[base] = m.standIn(n.in[base].text, n.in[sideA].text, n.in[sideB].text)
	}
	m.sameLine = m.sameLine || n.in[sideA].isChanged() && n.in[sideB].isChanged()
	return true
}

// contestTable lets the favored side decide on a whole table, since its rows must fit its head.
func (m *merger) contestTable(head *block) {
	for _, version := range head.node.in {
		if version != nil && m.spend(version.end-version.at) {
			for _, b := range m.blocks[version.side][version.at:version.end] {
				b.node.contestWithText()
			}
		}
	}
}

// mergeCell lets a change of the words win over one of the padding. It never mixes two changes to one value.
func (m *merger) mergeCell(texts [3]string) string {
	a, b, old := texts[sideA], texts[sideB], texts[base]
	switch {
	case a == old, isSameCell(a, old) && b != old:
		return b
	case isSameCell(b, old), isSameCell(a, b):
		return a
	}
	unpadded := [3]string{strings.TrimSpace(a), strings.TrimSpace(b), strings.TrimSpace(old)}
	if united, isUnited := uniteSeries(unpadded); isUnited {
		return strings.Replace(a, unpadded[sideA], united, 1)
	}
	if unpadded[base] == "" || mixesCell(unpadded) {
		m.findings = append(m.findings, Finding{Cause: SameWords})
		return old
	}
	// The bars keep version 1 from taking the start of the cell for that of a sentence.
	merged := m.mergeWords([3]string{"| " + a + " |\n", "| " + b + " |\n", "| " + old + " |\n"}, false)
	return strings.TrimSuffix(strings.TrimPrefix(merged[sideA], "| "), " |\n")
}
