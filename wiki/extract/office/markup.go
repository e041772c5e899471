package office

import "github.com/erwik/erwik/internal/lib/doctext"

// markup reads one part of Office Open XML. Documents, slides, drawings and comments
// all have paragraphs (p) of runs (r) with text (t).
type markup struct {
	*openXML
	ofRoot   visibility
	listed   []string              // the relations to sheets or slides, in their order
	referred map[string]visibility // of the elements that name a relation
	original original
}

func newMarkup(x *openXML) *markup {
	return &markup{openXML: x, referred: map[string]visibility{}}
}

func (m *markup) visitor() visitor { return visitor{start: m.start, end: m.end, text: m.text} }

func (m *markup) start(e *element) {
	m.decideVisibility(e)
	if e.visibility == ignored {
		return
	}
	m.readAttributes(e)
	switch e.name {
	case "altChunk": // a part of the text in another format, such as HTML
		m.out.Lose(doctext.Damaged)
	case "txbxContent", "br", "cr":
		m.write(e, "\n")
	case "tab", "ptab", "sym":
		m.write(e, " ")
	case "noBreakHyphen":
		m.write(e, "-")
	case "sheet":
		m.out.Note(e.attr("name"))
	case "docVar":
		m.out.Note(e.attr("val"))
	case "s": // a value in the cache of a pivot table
		m.out.Note(e.attr("v"))
	case "workbookPr":
		m.book.formats.from1904 = m.book.formats.from1904 || isTrue(e.attr("date1904"))
	case "Relationship":
		if e.attr("TargetMode") == "External" {
			m.out.Note(e.attr("Target"))
		}
	}
}

// decideVisibility applies what e says about itself, or as a property of its owner.
func (m *markup) decideVisibility(e *element) {
	owner := e.parent.parent
	switch e.name {
	case "Fallback": // a second copy, for older programs
		e.visibility = ignored
	case "posOffset", "align", "from", "to", "pctWidth", "pctHeight", "formatCode", "attrName", "tableStyleId":
		e.visibility = ignored
	case "del", "moveFrom", "delText", "instrText", "delInstrText":
		e.hideIf(true)
	case "rt", "rPh": // a pronunciation would split its word
		e.hideIf(true)
	case "numCache", "numLit": // a chart draws these figures, but does not print them
		e.hideIf(true)
	case "vanish":
		owner.hideIf(owner.name == "r" && !isFalse(e.attr("val")))
	case "rStyle", "pStyle":
		owner.hideIf((owner.name == "r" || owner.name == "p") && m.styles.hides(e.attr("val")))
	case "cNvPr":
		owner.hideIf(isTrue(e.attr("hidden")))
	case "docPr":
		e.parent.hideIf(isTrue(e.attr("hidden")))
	case "sheet":
		e.hideIf(e.attr("state") == "hidden" || e.attr("state") == "veryHidden")
	case "sld":
		e.hideIf(isFalse(e.attr("show")))
		m.ofRoot = e.visibility
	}
}

// readAttributes notes the attributes of e that people write, and those that name relations.
func (m *markup) readAttributes(e *element) {
	for _, a := range e.attributes {
		switch a.Name.Local {
		case "author", "displayName", "userId", "descr", "title", "alt", "tooltip", "instr", "string", "prompt", "displayText":
			m.out.Note(a.Value)
		case "name":
			if e.name == "cmAuthor" || e.name == "author" || e.name == "property" {
				m.out.Note(a.Value)
			}
		case "id", "dm":
			if a.Name.Space == "" { // the element's own number
				continue
			}
			m.referred[a.Value] = e.visibility
			if e.name == "sheet" || e.name == "sldId" {
				m.listed = append(m.listed, a.Value)
			}
		}
	}
}

func (m *markup) text(e *element, text string) {
	switch e.name {
	case "t", "delText":
		m.write(e, text)
		m.original.add(e, text)
	case "instrText", "delInstrText":
		m.write(e, text)
	case "v": // a label or figure of a chart
		m.write(e, text+"\n")
	default:
		if e.visibility != ignored {
			m.out.Note(text)
		}
	}
}

func (m *markup) end(e *element) {
	if e.name == "p" || e.name == "comment" {
		m.write(e, "\n")
		m.out.Note(m.original.take())
	}
}
