package docx

import (
	"slices"

	"github.com/beevik/etree"
)

// This file moves text out of the elements in which pandoc would overlook it.

// unwrap is the rule that replaces an element by its content. Tracked deletions are struck out.
func unwrap(e *etree.Element) []*etree.Element {
	switch e.FullTag() {
	case "w:customXmlPr", "w:smartTagPr", "w:pPrChange", "w:rPrChange", "w:proofErr", "w:lastRenderedPageBreak", "w:pBdr":
		return nil
	case "w:customXml", "w:smartTag", "w:dir", "w:bdo", "w:ins", "w:moveTo":
		return takeChildren(e)
	case "w:sdt":
		return takeChildren(child(e, "w:sdtContent"))
	case "w:del", "w:moveFrom":
		return strikeOut(e)
	case "w:delText":
		e.Tag = "t"
	case "w:delInstrText":
		e.Tag = "instrText"
	case "m:f":
		if attribute(child(e, "m:fPr", "m:type"), "m:val") == "noBar" {
			return keep(stack(e))
		}
	case "w:fldSimple":
		return complexField(e)
	}
	if is(e, "AlternateContent") { // for newer programs, and for all others
		if content := takeChildren(child(e, "Fallback")); len(content) > 0 {
			return content
		}
		return takeChildren(child(e, "Choice"))
	}
	return keep(e)
}

// stack returns a matrix for a fraction without a bar, as in a binomial coefficient. pandoc 2 would draw the bar.
func stack(fraction *etree.Element) *etree.Element {
	matrix := etree.NewElement("m:m")
	for _, tag := range []string{"m:num", "m:den"} {
		cell := matrix.CreateElement("m:mr").CreateElement("m:e")
		for _, part := range takeChildren(child(fraction, tag)) {
			cell.AddChild(part)
		}
	}
	return matrix
}

func strikeOut(deletion *etree.Element) []*etree.Element {
	for _, run := range descendants(deletion, "w:r") {
		set(properties(run), "w:strike", "1")
	}
	content := takeChildren(deletion)
	if len(content) == 0 { // it marks a paragraph or a row
		deletion.Tag = "del"
		return keep(deletion)
	}
	return slices.DeleteFunc(content, func(e *etree.Element) bool { return e.Space == "m" }) // a formula cannot show it
}

// splitRun is the rule that gives each part of a run a run of its own. The reading of a word follows it in brackets.
func splitRun(run *etree.Element) (runs []*etree.Element) {
	if !is(run, "w:r") {
		return keep(run)
	}
	model := etree.NewElement("w:r")
	for _, part := range takeChildren(run) {
		switch {
		case is(part, "w:rPr"):
			model.AddChild(part)
		case !is(part, "w:ruby"):
			runs = append(runs, runLike(model, part))
		default:
			runs = append(runs, takeChildren(child(part, "w:rubyBase"))...)
			runs = append(runs, runLike(model, text("(")))
			runs = append(runs, takeChildren(child(part, "w:rt"))...)
			runs = append(runs, runLike(model, text(")")))
		}
	}
	return runs
}

// liftTextBoxes is the rule that puts the content of text boxes behind the paragraph that anchors them.
func liftTextBoxes(paragraph *etree.Element) []*etree.Element {
	blocks := keep(paragraph)
	if is(paragraph, "w:p") {
		for _, box := range descendants(paragraph, "w:txbxContent") {
			blocks = append(blocks, takeChildren(box)...)
			box.Tag = "lifted" // pandoc 3 would take the empty box for the whole paragraph
		}
	}
	return blocks
}

// anchorComments gives each comment the start of a range within a paragraph, by which pandoc finds it.
func anchorComments(story *etree.Element) {
	anchored := map[string]bool{}
	for _, paragraph := range descendants(story, "w:p") {
		for _, start := range children(paragraph, "w:commentRangeStart") {
			anchored[attribute(start, "w:id")] = true
		}
		for _, reference := range descendants(paragraph, "w:commentReference") {
			if id := attribute(reference, "w:id"); !anchored[id] {
				paragraph.CreateElement("w:commentRangeStart").CreateAttr("w:id", id)
			}
		}
	}
}

// joinParagraphs makes one paragraph of a note, also of its tables.
func joinParagraphs(note *etree.Element) {
	paragraphs := descendants(note, "w:p")
	takeChildren(note)
	joined := note.CreateElement("w:p")
	for _, paragraph := range paragraphs {
		remove(paragraph, "w:pPr")
		for _, part := range takeChildren(paragraph) {
			joined.AddChild(part)
		}
		joined.AddChild(runLike(nil, text(" ")))
	}
}

// maxColumns is the most that a table of Word has.
const maxColumns = 63

// fillGrid gives a row empty cells for the columns that it skips, and a table as many columns as its widest row.
func fillGrid(table *etree.Element) {
	columns := 0
	for _, row := range children(table, "w:tr") {
		for range min(number(row, "w:trPr", "w:gridBefore"), maxColumns) {
			cell := etree.NewElement("w:tc")
			cell.CreateElement("w:p")
			row.InsertChildAt(0, cell)
		}
		remove(child(row, "w:trPr"), "w:gridBefore")
		remove(child(row, "w:trPr"), "w:del") // its text is struck out
		width := 0
		for _, cell := range children(row, "w:tc") {
			width += min(max(number(cell, "w:tcPr", "w:gridSpan"), 1), maxColumns)
		}
		columns = max(columns, width)
	}
	remove(table, "w:tblGrid")
	grid := table.CreateElement("w:tblGrid")
	for range min(columns, 10*maxColumns) { // rows that are not aligned have more
		grid.CreateElement("w:gridCol").CreateAttr("w:w", "1")
	}
}
