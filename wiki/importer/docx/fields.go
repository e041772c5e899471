package docx

import (
	"cmp"
	"slices"
	"strings"

	"github.com/beevik/etree"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// A field is a sequence of runs: a beginning, an instruction, a separator, the value that Word last showed, and an end.
// Fields can be nested, and reach across paragraphs.

// maxInstruction is how much of an instruction is read, in bytes.
const maxInstruction = 4 << 10

// field is one that has begun.
type field struct {
	instruction string
	form        *etree.Element // the state of a check box or a list
	separated   bool
	silent      bool   // its value is not shown
	anchor      string // to which its value links
}

// fieldReader replaces fields by their values.
type fieldReader struct {
	dropped map[string]int
	margin  bool // it reads a header or footer
	open    []*field
}

// complexField returns the runs for which a simple field is short.
func complexField(simple *etree.Element) []*etree.Element {
	mark := func(kind string) *etree.Element {
		character := etree.NewElement("w:fldChar")
		character.CreateAttr("w:fldCharType", kind)
		return runLike(nil, character)
	}
	instruction := etree.NewElement("w:instrText")
	instruction.SetText(attribute(simple, "w:instr"))
	return slices.Concat(keep(mark("begin"), runLike(nil, instruction), mark("separate")), takeChildren(simple), keep(mark("end")))
}

func (r *reducer) resolveFields(story *etree.Element) {
	fields := &fieldReader{dropped: r.Dropped, margin: is(story, "w:hdr") || is(story, "w:ftr")}
	rewrite(story, fields.read)
}

// read is the rule for each element of a story.
func (r *fieldReader) read(run *etree.Element) []*etree.Element {
	if !is(run, "w:r") {
		return keep(run)
	}
	mark := child(run, "w:fldChar")
	kind := attribute(mark, "w:fldCharType")
	if kind == "begin" {
		r.begin(mark)
		return nil
	}
	if len(r.open) == 0 {
		return keep(run)
	}
	f := r.open[len(r.open)-1]
	switch instruction := child(run, "w:instrText"); {
	case kind == "separate":
		f.separated = true
		f.anchor = cmp.Or(anchorOf(f.instruction), f.anchor)
		f.silent = f.silent || r.margin && pageNumber.MatchString(f.instruction)
	case kind == "end":
		r.open = r.open[:len(r.open)-1]
		if drawn := r.drawnValue(f); drawn != "" && !f.silent {
			return keep(runLike(run, text(drawn)))
		}
	case instruction != nil:
		if len(f.instruction)+len(instruction.Text()) <= maxInstruction {
			f.instruction += instruction.Text()
		}
	case !f.silent:
		if f.anchor != "" {
			run.CreateAttr(linksTo, f.anchor)
		}
		return keep(run)
	}
	return nil
}

func (r *fieldReader) begin(mark *etree.Element) {
	f := &field{form: child(mark, "w:ffData")}
	if len(r.open) > 0 {
		outer := r.open[len(r.open)-1]
		f.anchor = outer.anchor
		f.silent = outer.silent || !outer.separated // it is a part of an instruction
	}
	r.open = append(r.open, f)
}

var (
	pageNumber  = lazyregexp.New(`(?i)^\s*(PAGE|NUMPAGES|SECTIONPAGES)\b`)
	linkAddress = lazyregexp.New(`(?i)^\s*HYPERLINK\s+(?:"([^"]*)"|([^\s\\]\S*))?`)
	linkAnchor  = lazyregexp.New(`\s\\l\s+"?([^"\s]+)`)
	reference   = lazyregexp.New(`(?i)^\s*REF\s+(\S+).*\s\\h\b`)
	macroButton = lazyregexp.New(`(?is)^\s*MACROBUTTON\s+\S+\s+(.*)`)
	// oldRuby matches how Word wrote a reading above a word before it had an element for that.
	oldRuby    = lazyregexp.New(`(?i)^\s*EQ\s.*\\s\\up\s*\d+\(([^()]*)\)[,;]([^()]*)\)`)
	drawnField = lazyregexp.New(`(?i)^\s*(EQ|SYMBOL|LISTNUM|AUTONUM\w*|DISPLAYBARCODE)\b`)
)

// anchorOf returns the bookmark to which a field links, or its address behind [AddressMark], or "".
func anchorOf(instruction string) string {
	if found := reference.FindStringSubmatch(instruction); found != nil {
		return found[1]
	}
	link := linkAddress.FindStringSubmatch(instruction)
	if link == nil {
		return ""
	}
	address := strings.ReplaceAll(link[1]+link[2], `\\`, `\`)
	anchor := linkAnchor.FindStringSubmatch(instruction)
	switch {
	case anchor == nil:
		return AddressMark + address
	case address == "":
		return anchor[1]
	}
	return AddressMark + address + "#" + anchor[1]
}

// drawnValue returns the value of a field for which Word stores no text, or "".
func (r *fieldReader) drawnValue(f *field) string {
	if box := child(f.form, "w:checkBox"); box != nil {
		if isOn(cmp.Or(child(box, "w:checked"), child(box, "w:default"))) {
			return "☒"
		}
		return "☐"
	}
	list := child(f.form, "w:ddList")
	chosen := number(cmp.Or(child(list, "w:result"), child(list, "w:default")))
	if entries := children(list, "w:listEntry"); chosen < len(entries) {
		return value(entries[chosen])
	}
	if found := macroButton.FindStringSubmatch(f.instruction); found != nil {
		return strings.TrimSpace(found[1])
	}
	if found := oldRuby.FindStringSubmatch(f.instruction); found != nil {
		return found[2] + "(" + found[1] + ")"
	}
	if drawnField.MatchString(f.instruction) {
		r.dropped[unknownSigns]++
	}
	return ""
}

// linksTo is the attribute that has the anchor of a run, until gatherLinks takes it.
const linksTo = "linksTo"

// gatherLinks puts the runs of a paragraph that a field links into elements for links.
func gatherLinks(paragraph *etree.Element) {
	var link *etree.Element
	rewriteChildren(paragraph, func(run *etree.Element) (added []*etree.Element) {
		anchor := attribute(run, linksTo)
		if anchor == "" {
			link = nil
			return keep(run)
		}
		if attribute(link, "w:anchor") != anchor {
			link = etree.NewElement("w:hyperlink")
			link.CreateAttr("w:anchor", anchor)
			added = keep(link)
		}
		link.AddChild(run)
		return added
	})
	for _, run := range descendants(paragraph, "w:r") {
		run.RemoveAttr(linksTo)
	}
}
