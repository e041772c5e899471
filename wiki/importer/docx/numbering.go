package docx

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/beevik/etree"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// levels is how many a list has.
const levels = 9

// numbering has the lists of a document, by id.
type numbering map[string]*list

// list is what paragraphs name to get a number.
type list struct {
	levels   [levels]*etree.Element
	starts   [levels]int
	restarts [levels]bool // the list's first paragraph of this level begins anew
	counters *counters    // shared by all lists with the same abstract definition
}

// counters have the present number of each level.
type counters [levels]struct {
	number int
	begun  bool
}

func newNumbering(part *etree.Element, s styles) numbering {
	abstracts, ofList := map[string]*etree.Element{}, map[string]*etree.Element{}
	for _, abstract := range children(part, "w:abstractNum") {
		abstracts[attribute(abstract, "w:abstractNumId")] = abstract
	}
	for _, num := range children(part, "w:num") {
		ofList[attribute(num, "w:numId")] = abstracts[value(num, "w:abstractNumId")]
	}
	all, defined := numbering{}, map[*etree.Element]*list{}
	for _, num := range children(part, "w:num") {
		abstract := ofList[attribute(num, "w:numId")]
		if style := value(abstract, "w:numStyleLink"); style != "" {
			abstract = ofList[value(s[style], "w:pPr", "w:numPr", "w:numId")]
			set(num, "w:abstractNumId", attribute(abstract, "w:abstractNumId"))
		}
		if defined[abstract] == nil {
			defined[abstract] = newList(abstract)
		}
		all[attribute(num, "w:numId")] = defined[abstract].withOverrides(num)
	}
	return all
}

// plainLevels leaves pandoc nothing to interpret in the definitions of lists, such as a box for a bullet.
func plainLevels(part *etree.Element) {
	for _, level := range descendants(part, "w:lvl") {
		remove(level, "w:pPr")
		set(level, "w:lvlText", "-")
	}
}

func newList(abstract *etree.Element) *list {
	l := &list{counters: &counters{}}
	for _, level := range children(abstract, "w:lvl") {
		if depth, valid := depthOf(level); valid {
			l.levels[depth], l.starts[depth] = level.Copy(), number(level, "w:start")
		}
	}
	return l
}

func (l list) withOverrides(num *etree.Element) *list {
	for _, override := range children(num, "w:lvlOverride") {
		depth, valid := depthOf(override)
		if level := child(override, "w:lvl"); valid && level != nil {
			l.levels[depth] = level.Copy()
		}
		if start := child(override, "w:lvl", "w:start"); valid && start != nil {
			l.starts[depth] = number(start)
		}
		if start := child(override, "w:startOverride"); valid && start != nil {
			l.starts[depth], l.restarts[depth] = number(start), true
		}
	}
	return &l
}

func depthOf(level *etree.Element) (depth int, valid bool) {
	depth, err := strconv.Atoi(attribute(level, "w:ilvl"))
	return depth, err == nil && 0 <= depth && depth < levels
}

// advance counts a paragraph.
func (l *list) advance(depth int) {
	for at := range levels {
		counter := &l.counters[at]
		switch {
		case at > depth:
			after := child(l.levels[at], "w:lvlRestart") // counted from 1; 0 is never
			counter.begun = counter.begun && after != nil && depth >= number(after)
		case !counter.begun || at == depth && l.restarts[at]:
			counter.number, counter.begun = l.starts[at], true
		case at == depth:
			counter.number++
		}
	}
	l.restarts[depth] = false
}

var placeholder = lazyregexp.New(`%[1-9]`)

// label returns what Word writes before the paragraph that was counted last. It is empty for an ordinary bullet.
// exact is false if a number is not in the form that Word gives it.
func (l *list) label(depth int) (label string, exact bool) {
	level := l.levels[depth]
	pattern := value(level, "w:lvlText")
	if len(pattern) > maxValue {
		return "", false
	}
	if l.hasBullets(depth) {
		if sign := inUnicode(fontOf(level), pattern); strings.ContainsAny(sign, "☐☑☒✓✔✗") {
			return sign, true
		}
		return "", true
	}
	exact = true
	label = placeholder.ReplaceAllStringFunc(pattern, func(name string) string {
		at := int(name[1] - '1')
		format := formatOf(l.levels[at])
		if isOn(child(level, "w:isLgl")) && format != "decimalZero" {
			format = "decimal"
		}
		written, known := formatNumber(l.counters[at].number, format)
		exact = exact && known
		return written
	})
	return strings.TrimSpace(label), exact
}

func formatOf(level *etree.Element) string {
	return value(cmp.Or(child(level, "w:numFmt"), child(level, "AlternateContent", "Choice", "w:numFmt")))
}

func (l *list) hasBullets(depth int) bool { return formatOf(l.levels[depth]) == "bullet" }

// placeOf returns the list of a paragraph, and its level in that.
func (r *reducer) placeOf(paragraph *etree.Element) (id string, depth int) {
	own := child(paragraph, "w:pPr", "w:numPr")
	inherited := func(tag string) *etree.Element {
		return r.styles.inherited(styleOf(paragraph), "w:pPr", "w:numPr", tag)
	}
	id = value(cmp.Or(child(own, "w:numId"), inherited("w:numId")))
	level := cmp.Or(child(own, "w:ilvl"), inherited("w:ilvl"))
	if l := r.numbering[id]; l != nil && child(own, "w:ilvl") == nil && styleOf(paragraph) != "" {
		for at, definition := range l.levels {
			if value(definition, "w:pStyle") == styleOf(paragraph) {
				return id, at
			}
		}
	}
	return id, min(number(level), levels-1)
}

// numberParagraphs writes its number before each paragraph. Only items of lists keep theirs for pandoc, which nests them.
func (r *reducer) numberParagraphs(story *etree.Element) {
	for _, paragraph := range descendants(story, "w:p") {
		id, depth := r.placeOf(paragraph)
		l := r.numbering[id]
		counts := l != nil && l.levels[depth] != nil && isCounted(paragraph)
		hidden := isEmpty(paragraph) && r.styles.has(child(paragraph, "w:pPr"), styleOf(paragraph), "w:vanish")
		remove(child(paragraph, "w:pPr"), "w:numPr")
		remove(child(paragraph, "w:pPr"), "w:rPr")
		if !counts {
			continue
		}
		l.advance(depth)
		if hidden { // Word itself adds such paragraphs, to let a list begin at 2.1
			continue
		}
		label, exact := l.label(depth)
		if !exact {
			r.Dropped[unknownFormats]++
		}
		isItem := r.styles.heading(styleOf(paragraph)) == "" && (label != "" || l.hasBullets(depth))
		if isItem {
			remove(properties(paragraph), "w:ind")
			properties(paragraph).CreateElement("w:ind").CreateAttr("w:left", "0") // pandoc 2 quotes what a style indents
			place := properties(paragraph).CreateElement("w:numPr")
			set(place, "w:ilvl", strconv.Itoa(depth))
			set(place, "w:numId", id)
		}
		if isItem && !l.hasBullets(depth) {
			label = LabelStart + label + LabelEnd
		}
		if label != "" {
			paragraph.InsertChildAt(properties(paragraph).Index()+1, runLike(nil, text(label+" ")))
		}
	}
}

// isCounted reports whether a paragraph stays when all tracked changes are accepted, and is more than a section break.
func isCounted(paragraph *etree.Element) bool {
	mark := child(paragraph, "w:pPr")
	return child(mark, "w:rPr", "w:del") == nil && (child(mark, "w:sectPr") == nil || !isEmpty(paragraph))
}

func isEmpty(paragraph *etree.Element) bool { return len(descendants(paragraph, "r")) == 0 }
