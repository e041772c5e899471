package docx

import (
	"slices"
	"strconv"
	"strings"

	"github.com/beevik/etree"
)

// The functions that read an element take nil for one that is absent.

func is(e *etree.Element, tag string) bool {
	space, local, prefixed := strings.Cut(tag, ":")
	return e != nil && (prefixed && e.Space == space && e.Tag == local || !prefixed && e.Tag == tag)
}

// child returns the first element at a path of tags, or nil.
func child(e *etree.Element, path ...string) *etree.Element {
	for _, tag := range path {
		if e == nil {
			return nil
		}
		e = e.SelectElement(tag)
	}
	return e
}

func children(e *etree.Element, tag string) []*etree.Element {
	if e == nil {
		return nil
	}
	return e.SelectElements(tag)
}

// descendants returns the elements with a tag below e, in the order of the text.
func descendants(e *etree.Element, tag string) (found []*etree.Element) {
	walk(e, func(inner *etree.Element) bool {
		if is(inner, tag) {
			found = append(found, inner)
		}
		return true
	})
	return found
}

// walk visits the elements below e in the order of the text. It enters those for which visit returns true.
func walk(e *etree.Element, visit func(*etree.Element) bool) {
	if e == nil {
		return
	}
	for _, token := range e.Child {
		if inner, ok := token.(*etree.Element); ok && visit(inner) {
			walk(inner, visit)
		}
	}
}

func attribute(e *etree.Element, key string) string {
	if e == nil {
		return ""
	}
	return e.SelectAttrValue(key, "")
}

// value returns the value of the property at a path, or "".
func value(e *etree.Element, path ...string) string { return attribute(child(e, path...), "w:val") }

// number is value for a number that is not negative. Anything else gives 0.
func number(e *etree.Element, path ...string) int {
	n, err := strconv.ParseUint(value(e, path...), 10, 30)
	if err != nil {
		return 0
	}
	return int(n)
}

// isOn reports whether a property is present, and not switched off.
func isOn(property *etree.Element) bool {
	return property != nil && !slices.Contains([]string{"0", "false", "off"}, value(property))
}

// rule returns the elements that take the place of one. They may come from within it.
type rule func(*etree.Element) []*etree.Element

func keep(elements ...*etree.Element) []*etree.Element { return elements }

// rewrite applies a rule to all elements below e, to inner ones first.
func rewrite(e *etree.Element, replace rule) {
	rewriteChildren(e, func(inner *etree.Element) []*etree.Element {
		rewrite(inner, replace)
		return replace(inner)
	})
}

// rewriteChildren applies a rule to the children of e. Meanwhile they have no parent.
func rewriteChildren(e *etree.Element, replace rule) {
	for _, old := range takeChildren(e) {
		for _, replacement := range replace(old) {
			e.AddChild(replacement)
		}
	}
}

// takeChildren empties an element that holds elements. One by one from the front, that would take quadratic time.
func takeChildren(e *etree.Element) []*etree.Element {
	if e == nil {
		return nil
	}
	taken := e.ChildElements()
	for len(taken) > 0 && len(e.Child) > 0 {
		e.RemoveChildAt(len(e.Child) - 1)
	}
	return taken
}

// remove removes the children with a tag.
func remove(e *etree.Element, tag string) {
	rewriteChildren(e, func(inner *etree.Element) []*etree.Element {
		if is(inner, tag) {
			return nil
		}
		return keep(inner)
	})
}

// properties returns the properties of a run or paragraph, and adds them if it has none.
func properties(e *etree.Element) *etree.Element {
	tag := "w:" + e.Tag + "Pr"
	if child(e, tag) == nil {
		e.InsertChildAt(0, etree.NewElement(tag))
	}
	return child(e, tag)
}

// set replaces a property.
func set(parent *etree.Element, tag, value string) {
	remove(parent, tag)
	parent.CreateElement(tag).CreateAttr("w:val", value)
}

// runLike returns a run with some content, and the properties of another run, which may be nil.
func runLike(model, content *etree.Element) *etree.Element {
	run := etree.NewElement("w:r")
	for _, tag := range runProperties {
		if property := child(model, "w:rPr", tag); property != nil {
			copied := properties(run).CreateElement(tag)
			for _, key := range []string{"w:val", "w:ascii"} {
				if v := attribute(property, key); v != "" && len(v) <= maxValue {
					copied.CreateAttr(key, v)
				}
			}
		}
	}
	run.AddChild(content)
	return run
}

// runProperties are those that matter for a page. Copies of all might be far larger than the document.
var runProperties = []string{
	"w:rStyle", "w:rFonts", "w:b", "w:bCs", "w:i", "w:iCs", "w:strike", "w:dstrike", "w:vanish", "w:vertAlign", "w:rtl", "w:cs",
}

// maxValue is the longest name or pattern that is repeated in the text, in bytes.
const maxValue = 255

func text(words string) *etree.Element {
	t := etree.NewElement("w:t")
	t.CreateAttr("xml:space", "preserve")
	t.SetText(words)
	return t
}
