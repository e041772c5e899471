package office

import (
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/doctext"
)

// maxLinks bounds a chain of parts, such as workbook, sheet, drawing, chart.
const maxLinks = 8

// openXML reads Word, Excel and PowerPoint. It follows the relations from the main
// part to those that are shown with it. All other parts are hidden text.
type openXML struct {
	*document
	styles styles
	book   workbook
}

// relation leads from a part to the part target.
type relation struct{ id, kind, target string }

func readOpenXML(d *document) {
	x := &openXML{document: d, styles: styles{}}
	relations := x.relationsOf("")
	main := slices.IndexFunc(relations, func(r relation) bool { return r.kind == "officeDocument" })
	if main < 0 {
		d.out.Lose(doctext.Damaged)
		return
	}
	x.readPart(relations[main], shown, 0)
	x.book.noteUnused(d)
	for _, name := range d.unseenXML() {
		if !strings.Contains(name, "/theme/") && path.Base(name) != "calcChain.xml" { // long, and without text
			d.walk(name, hidden, newMarkup(x).visitor())
		}
	}
}

// relationsOf returns the relations of the part name, or of the archive for "".
// Those that lead outside become hidden text.
func (x *openXML) relationsOf(name string) (found []relation) {
	dir, base := path.Split(name)
	list := dir + "_rels/" + base + ".rels"
	if !x.has(list) {
		return nil
	}
	x.walk(list, ignored, visitor{start: func(e *element) {
		target := e.attr("Target")
		if target == "" || e.attr("TargetMode") == "External" {
			x.out.Note(target)
			return
		}
		if !path.IsAbs(target) {
			target = path.Join(dir, target)
		}
		found = append(found, relation{e.attr("Id"), path.Base(e.attr("Type")), target})
	}})
	return found
}

// readPart reads the target of to, and the parts that it shows. They are at most
// as visible as within. links counts the relations that have led here.
func (x *openXML) readPart(to relation, within visibility, links int) {
	if x.hasSeen(to.target) || links > maxLinks {
		return
	}
	relations := x.relationsOf(to.target)
	byID := map[string]relation{}
	for _, r := range relations {
		byID[r.id] = r
		x.readDefinitions(r)
	}
	m := newMarkup(x)
	if to.kind == "worksheet" {
		x.walk(to.target, within, (&sheet{markup: m}).visitor())
	} else {
		x.walk(to.target, within, m.visitor())
	}
	for _, id := range m.listed {
		x.readPart(byID[id], m.referred[id], links+1)
	}
	for _, r := range relations {
		switch r.kind {
		case "header", "footer", "footnotes", "endnotes", "notesSlide", "drawing", "chart", "chartUserShapes", "diagramData":
			x.readPart(r, max(within, m.ofRoot, m.referred[r.id]), links+1)
		}
	}
}

// readDefinitions reads the target of r if other parts cannot be understood without it.
func (x *openXML) readDefinitions(r relation) {
	if !x.has(r.target) || x.hasSeen(r.target) {
		return
	}
	switch r.kind {
	case "sharedStrings":
		x.book.readStrings(x.document, r.target)
	case "styles":
		current := &style{}
		x.walk(r.target, ignored, visitor{start: func(e *element) {
			switch e.name {
			case "style":
				current = &style{}
				x.styles[e.attr("styleId")] = current
			case "basedOn":
				current.parent = e.attr("val")
			case "vanish":
				current.hides = new(!isFalse(e.attr("val")))
			default:
				x.book.formats.define(e)
			}
		}})
	}
}
