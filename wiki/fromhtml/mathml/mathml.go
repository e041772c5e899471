// Package mathml finds the TeX of a formula in HTML. A browser removes the source of a formula when it is copied,
// so the package also writes TeX for presentation MathML, and for the elements with which MathJax draws it.
//
// The TeX is meant for Temml, which reads most symbols of Unicode as they are. Colors, sizes and fine spacing are
// not kept. Time and the length of the result are linear in the length of the source.
package mathml

import (
	"cmp"
	"regexp"
	"strings"
)

// The limits of one formula.
const (
	// maxDepth is how deeply elements may be nested.
	maxDepth = 200
	// maxNodes is the greatest number of elements and texts.
	maxNodes = 20_000
	// maxTeX is the greatest length of TeX that is written for elements, in bytes.
	maxTeX = 64 << 10
)

// Formula is what could be read of a formula.
type Formula struct {
	// TeX has no delimiters. It is empty if the formula has no content that can be read, or exceeds a limit.
	TeX string
	// Display tells that the formula stands on a line of its own.
	Display bool
	// Approximated counts the elements whose content is in the TeX, but not their form.
	Approximated int
	// Words counts the words of a formula without TeX.
	Words int
}

// IsRoot reports whether an element with this name, in lower case, holds a formula for [Read].
func IsRoot(tag string) bool {
	name := localName(tag)
	return name == "math" || name == "mjx-container"
}

// Read reads the HTML of one element for which [IsRoot] holds.
func Read(source string) Formula {
	root, words, whole := parse(source)
	math := root.find(func(n *node) bool { return n.name == "math" })
	formula := Formula{
		TeX:     sourceIn(root),
		Display: root.find(isDisplay) != nil,
	}
	if formula.TeX != "" {
		return formula
	}
	if math == nil {
		math = fromMathJax(root)
	}
	if math != nil && whole {
		var w writer
		w.row(math.children)
		if w.tex.Len() <= maxTeX {
			formula.TeX = strings.TrimLeft(w.tex.String(), " ")
			formula.Approximated = w.approximated
		}
	}
	if formula.TeX == "" {
		formula.Words = words
	}
	return formula
}

func isDisplay(n *node) bool {
	display := n.attribute("display")
	return IsRoot(n.name) && (display == "block" || display == "true" || n.attribute("mode") == "display")
}

var texEncoding = regexp.MustCompile(`(?i)^(application/x-|text/)?(la)?tex$`)

// sourceIn returns the TeX that the author of a formula wrote, or "".
func sourceIn(root *node) string {
	annotation := root.find(func(n *node) bool { return texEncoding.MatchString(n.attribute("encoding")) })
	if annotation != nil && strings.TrimSpace(annotation.content()) != "" {
		return annotation.content()
	}
	source := func(n *node) string {
		if n.name != "math" && n.name != "mjx-math" && n.attribute("data-mml-node") != "math" {
			return ""
		}
		return cmp.Or(n.attribute("data-tex"), n.attribute("data-latex"), n.attribute("data-math"), n.attribute("alttext"))
	}
	if math := root.find(func(n *node) bool { return source(n) != "" }); math != nil {
		return source(math)
	}
	return ""
}
