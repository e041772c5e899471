package docx

import (
	"cmp"
	"iter"
	"strings"
	"unicode/utf8"

	"github.com/beevik/etree"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// maxAncestors is how many styles a property is inherited through.
const maxAncestors = 20

// styles are the definitions of a document, by id.
type styles map[string]*etree.Element

var (
	headingStyle = lazyregexp.New(`^heading \d\b`)
	// movedStyle matches the styles whose paragraphs pandoc takes out of the text.
	movedStyle = lazyregexp.New(`(?i)^(subtitle|author|date|abstract( title)?|((table|image) )?caption)$`)
)

// takeStyles returns the styles of a part, and leaves pandoc none that moves or numbers a paragraph.
func takeStyles(part *etree.Element) styles {
	all := styles{}
	for _, style := range children(part, "w:style") {
		all[attribute(style, "w:styleId")] = style.Copy()
	}
	for _, style := range children(part, "w:style") {
		remove(child(style, "w:pPr"), "w:numPr")
		switch name, heading := value(style, "w:name"), all.heading(attribute(style, "w:styleId")); {
		case heading != "":
			set(style, "w:name", heading)
		case movedStyle.MatchString(name):
			set(style, "w:name", "plain "+name)
			remove(style, "w:basedOn") // a subtitle would be a heading
		case strings.EqualFold(name, "Intense Quote"):
			set(style, "w:name", "Quote")
		}
	}
	return all
}

// lineage yields a style, and those on which it is based.
func (s styles) lineage(id string) iter.Seq[*etree.Element] {
	return func(yield func(*etree.Element) bool) {
		for range maxAncestors {
			if id == "" || s[id] == nil || !yield(s[id]) {
				return
			}
			id = value(s[id], "w:basedOn")
		}
	}
}

// inherited returns a property of a style, or nil.
func (s styles) inherited(id string, path ...string) *etree.Element {
	for style := range s.lineage(id) {
		if property := child(style, path...); property != nil {
			return property
		}
	}
	return nil
}

// heading returns the name of the built-in heading that a style counts as, or "".
func (s styles) heading(id string) string {
	for style := range s.lineage(id) {
		switch name := strings.ToLower(value(style, "w:name")); {
		case name == "title":
			return "heading 1"
		case headingStyle.MatchString(name):
			return headingStyle.FindString(name)
		case movedStyle.MatchString(name):
			return ""
		}
	}
	return ""
}

// has reports whether a run has a property, by itself, by its style, or by that of its paragraph.
func (s styles) has(run *etree.Element, paragraphStyle, tag string) bool {
	return isOn(cmp.Or(
		child(run, "w:rPr", tag),
		s.inherited(value(run, "w:rPr", "w:rStyle"), "w:rPr", tag),
		s.inherited(paragraphStyle, "w:rPr", tag),
	))
}

func styleOf(paragraph *etree.Element) string { return value(paragraph, "w:pPr", "w:pStyle") }

// applyStyles removes what is hidden below an element, and gives all that is struck out the property that pandoc knows.
func (r *reducer) applyStyles(parent *etree.Element, paragraphStyle string) {
	rewriteChildren(parent, func(e *etree.Element) []*etree.Element {
		if is(e, "w:p") {
			r.applyStyles(e, styleOf(e))
			return keep(e)
		}
		isRun := is(e, "w:r") || is(e, "m:r")
		if isRun && r.styles.has(e, paragraphStyle, "w:vanish") {
			r.countHidden(e)
			return nil
		}
		if is(e, "w:r") && (r.styles.has(e, paragraphStyle, "w:strike") || r.styles.has(e, paragraphStyle, "w:dstrike")) {
			set(properties(e), "w:strike", "1")
		}
		r.applyStyles(e, paragraphStyle)
		return keep(e)
	})
}

func (r *reducer) countHidden(run *etree.Element) {
	texts := descendants(run, "t")
	if len(texts) == 0 { // a picture, or the mark of a note
		r.Dropped[hiddenText]++
	}
	for _, t := range texts {
		r.Dropped[hiddenText] += max(utf8.RuneCountInString(t.Text()), 1)
	}
}
