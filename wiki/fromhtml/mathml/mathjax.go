package mathml

import (
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"
)

// fromMathJax returns the MathML that MathJax 3 has drawn with elements of its own, or nil. Only these are copied
// from a page that does not let readers select its MathML.
func fromMathJax(root *node) *node {
	math := root.find(func(n *node) bool { return n.name == "mjx-math" })
	if math == nil {
		return nil
	}
	return group(undrawAll(nil, math, false))
}

// drawnElements are the elements of MathML for which MathJax has one with the prefix "mjx-".
var drawnElements = strings.Fields(`mi mn mo mtext ms mspace mrow mstyle mpadded mphantom merror semantics maction
	mfrac msqrt mroot msub msup msubsup munder mover munderover mmultiscripts mtable mtr mlabeledtr mtd menclose`)

// undrawAll appends the MathML of the children of n. isLimits tells that n is a part of an munderover.
func undrawAll(elements []*node, n *node, isLimits bool) []*node {
	for _, child := range n.children {
		name := strings.TrimPrefix(child.name, "mjx-")
		isPart := isLimits && n.name == "mjx-box" // the base and the lower limit are drawn as an munder
		switch {
		case name == "surd":
		case name == "texatom":
			elements = append(elements, group(undrawAll(nil, child, false)))
		case name == "":
			elements = append(elements, child)
		case slices.Contains(drawnElements, name) && !isPart:
			elements = append(elements, undraw(name, child))
		case name == "box" && n.name != "mjx-munderover", name == "num", name == "den":
			elements = append(elements, group(undrawAll(nil, child, false)))
		default:
			elements = undrawAll(elements, child, n.name == "mjx-munderover")
		}
	}
	return elements
}

// undraw returns an element of MathML, with its children in their order.
func undraw(name string, drawn *node) *node {
	n := &node{name: name}
	if n.isToken() {
		return undrawToken(name, drawn)
	}
	n.children = undrawAll(nil, drawn, false)
	c := n.children
	hasScripts := slices.ContainsFunc(drawn.children, func(n *node) bool { return n.name == "mjx-script" })
	switch {
	case name == "mroot" && len(c) == 2, name == "mover" && len(c) == 2 && !hasScripts:
		c[0], c[1] = c[1], c[0]
	case (name == "msubsup" || name == "munderover") && len(c) == 3 && hasScripts:
		c[1], c[2] = c[2], c[1]
	case name == "munderover" && len(c) == 3:
		c[0], c[1], c[2] = c[1], c[2], c[0]
	case name == "mfrac" && !hasLine(drawn):
		n.set("linethickness", "0")
	case name == "mspace" && strings.Contains(drawn.attribute("style"), "width:"):
		_, width, _ := strings.Cut(drawn.attribute("style"), "width:")
		width, _, _ = strings.Cut(width, ";")
		n.set("width", width)
	case name == "mtd":
		n.attributes = drawn.attributes
	case name == "mmultiscripts", name == "menclose", name == "mtable" && hasLabels(drawn):
		n.name = "mjx-" + name // the writer approximates it
	}
	return n
}

func hasLabels(table *node) bool {
	return slices.ContainsFunc(table.children, func(n *node) bool { return n.name == "mjx-labels" })
}

// hasLine reports whether a fraction is drawn with a line. MathJax marks the others as "atop".
func hasLine(fraction *node) bool {
	return !slices.ContainsFunc(fraction.children, func(n *node) bool { return n.attribute("atop") == "true" })
}

func (n *node) set(key, value string) {
	n.attributes = append(n.attributes, html.Attribute{Key: key, Val: value})
}

// undrawToken reads the characters that a style sheet draws for classes such as mjx-c1D465.
func undrawToken(name string, drawn *node) *node {
	var content strings.Builder
	stretchy := false
	drawn.find(func(n *node) bool {
		content.WriteString(n.text)
		stretchy = stretchy || strings.HasPrefix(n.name, "mjx-stretchy")
		for class := range strings.FieldsSeq(n.attribute("class")) {
			stretchy = stretchy || strings.HasPrefix(class, "TEX-S")
			digits, isCharacter := strings.CutPrefix(class, "mjx-c")
			code, err := strconv.ParseInt(digits, 16, 32)
			if isCharacter && err == nil && (n.name != "mjx-c" || len(n.children) == 0) {
				content.WriteRune(upright(rune(code)))
			}
		}
		return false
	})
	n := &node{name: name, children: []*node{{text: content.String()}}}
	if !stretchy && delimiters[content.String()] != "" {
		n.set("stretchy", "false")
	}
	if name == "mo" && content.Len() == 0 { // \left. or \right.
		n.set("fence", "true")
	}
	switch {
	case drawn.hasClass("mjx-cal"), drawn.hasClass("mjx-sc"):
		n.set("mathvariant", "script")
	case drawn.hasClass("mjx-i") || drawn.hasClass("mjx-mit"):
		if !isOneCharacter(content.String()) || name != "mi" {
			n.set("mathvariant", "italic")
		}
	case drawn.hasClass("mjx-n") && name == "mi":
		n.set("mathvariant", "normal")
	}
	return n
}

// upright returns the usual character for an italic one, since TeX slants letters itself.
func upright(r rune) rune {
	switch {
	case '𝐴' <= r && r <= '𝑍':
		return r - '𝐴' + 'A'
	case '𝑎' <= r && r <= '𝑧':
		return r - '𝑎' + 'a'
	case '𝛼' <= r && r <= '𝜔':
		return r - '𝛼' + 'α'
	case '𝜕' <= r && r <= '𝜛':
		return []rune("∂ϵϑϰϕϱϖ")[r-'𝜕']
	case r == 'ℎ':
		return 'h'
	}
	return r
}
