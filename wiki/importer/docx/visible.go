package docx

import "github.com/beevik/etree"

// writeVisible adds the text of a story whose fields and styles are resolved.
func (r *reducer) writeVisible(story *etree.Element) {
	afterInitial := false // a large first letter has a paragraph of its own
	walk(story, func(e *etree.Element) bool {
		switch e.FullTag() {
		case "w:t", "a:t":
			r.visible.WriteString(e.Text())
		case "v:textpath": // WordArt, or a watermark
			r.visible.WriteString(" " + attribute(e, "string") + " ")
		case "w:p":
			if !afterInitial {
				r.visible.WriteByte(' ')
			}
			kind := attribute(child(e, "w:pPr", "w:framePr"), "w:dropCap")
			afterInitial = kind == "drop" || kind == "margin"
		case "a:p", "w:br", "a:br", "w:tab", "w:noBreakHyphen", "w:sym", "a:blip", "v:imagedata", "m:oMath",
			"w:footnoteReference", "w:endnoteReference", "w:commentRangeStart":
			r.visible.WriteByte(' ')
		case "w:r":
			return fontOf(e) != "Symbol" // its letters stand for others
		}
		return true
	})
}

// countObjects counts what a story has beside text.
func (r *reducer) countObjects(story *etree.Element) {
	walk(story, func(e *etree.Element) bool {
		switch {
		case is(e, "m:oMath") && len(descendants(e, "m:t")) > 0:
			r.Formulas++
		case is(e, "a:blip") && attribute(e, "embed") == "":
			r.Dropped[linkedPictures]++
		case is(e, "a:blip"), is(e, "v:imagedata") && attribute(e, "r:id") != "":
			r.Pictures++
		case is(e, "w:altChunk"), is(e, "w:subDoc"):
			r.Dropped[unreadParts]++
		}
		return true
	})
}
