package mathml

import (
	"cmp"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// delimiters has what may follow \left and \right, by its character.
var delimiters = map[string]string{
	"(": "(", ")": ")", "[": "[", "]": "]", "{": `\{`, "}": `\}`, "|": "|", "∣": "|", "‖": `\|`, "∥": `\|`,
	"⟨": `\langle`, "⟩": `\rangle`, "〈": `\langle`, "〉": `\rangle`, "⟦": "⟦", "⟧": "⟧",
	"⌊": `\lfloor`, "⌋": `\rfloor`, "⌈": `\lceil`, "⌉": `\rceil`,
}

// matrices are the environments for tables, by their delimiters.
var matrices = map[string]string{"()": "pmatrix", "[]": "bmatrix", `\{\}`: "Bmatrix", "||": "vmatrix", `\|\|`: "Vmatrix"}

// fenceOf returns the delimiter for an operator that grows with what it encloses, or "".
func fenceOf(n *node) string {
	if n.name != "mo" || n.attribute("stretchy") == "false" || n.attribute("minsize") != "" {
		return ""
	}
	if n.symbol() == "" && n.attribute("fence") == "true" {
		return "."
	}
	return delimiters[n.symbol()]
}

// row writes elements that follow one another.
func (w *writer) row(children []*node) {
	if w.fencedRow(children) {
		return
	}
	for i := 0; i < len(children); i++ {
		n, rest := children[i], children[i+1:]
		switch {
		case len(rest) >= 2 && rest[0].core().name == "mtable" && fenceOf(n) != "" && fenceOf(rest[1]) != "":
			w.fenced(fenceOf(n), rest[:1], fenceOf(rest[1]))
			i += 2
		case len(rest) > 0 && rest[0].symbol() == applyFunction:
			w.function(n)
			i++
			if len(rest) > 1 && rest[1].name == "mspace" && widthOf(rest[1]) < 0.2 { // TeX adds it again
				i++
			}
		default:
			w.element(n)
		}
	}
}

// function writes an element that is applied to the next one.
func (w *writer) function(n *node) {
	name := n.symbol()
	variant := cmp.Or(n.attribute("mathvariant"), "normal")
	if isName(name) && variant == "normal" && !slices.Contains(functions, name) {
		w.characters(name, `\operatorname`, false)
	} else {
		w.element(n)
	}
}

// fencedRow writes a row that begins or ends with a fence for all of it. It reports false for other rows.
func (w *writer) fencedRow(children []*node) bool {
	if len(children) < 2 {
		return false
	}
	first, inner, last := children[0].core(), children[1:len(children)-1], children[len(children)-1].core()
	left, right := fenceOf(first), fenceOf(last)
	isMarked := func(n *node) bool { return n.attribute("fence") == "true" }
	isFence := func(n *node) bool { return fenceOf(n) != "" }
	switch {
	case left != "" && right != "" && (isMarked(first) || !slices.ContainsFunc(inner, isFence)):
		w.fenced(left, inner, right)
	case left != "" && right == "" && (isMarked(first) || len(inner) == 0 && last.core().name == "mtable"):
		w.fenced(left, children[1:], ".")
	case left == "" && right != "" && (isMarked(last) || len(inner) == 0 && first.core().name == "mtable"):
		w.fenced(".", children[:len(children)-1], right)
	default:
		return false
	}
	return true
}

// fenced writes elements between two delimiters.
func (w *writer) fenced(left string, inner []*node, right string) {
	only, pair := group(inner).core(), left+right
	if only.name == "mfrac" && len(only.children) == 2 && hasNoLine(only) && pair == "()" {
		w.command(`\binom`, only.children...)
		return
	}
	if only.name == "mtable" {
		t := readTable(only)
		if matrices[pair] != "" && t.hasOnly("c") {
			w.environment(matrices[pair], "", t)
			return
		}
		if pair == `\{.` && t.hasOnly("l") && len(t.aligns) <= 2 {
			w.environment("cases", "", t)
			return
		}
	}
	w.write(`\left`, left)
	w.row(inner)
	w.write(`\right`, right)
}

// spelledOut returns the children of an mfenced between its fences and separators.
func spelledOut(n *node) []*node {
	setting := func(key, usual string) string {
		if slices.ContainsFunc(n.attributes, func(a html.Attribute) bool { return a.Key == key }) {
			return n.attribute(key)
		}
		return usual
	}
	operator := func(symbol, key, value string) *node {
		return &node{name: "mo", attributes: []html.Attribute{{Key: key, Val: value}}, children: []*node{{text: symbol}}}
	}
	separators := []rune(strings.Join(strings.Fields(setting("separators", ",")), ""))
	row := []*node{operator(setting("open", "("), "fence", "true")}
	for i, child := range n.children {
		if i > 0 && len(separators) > 0 {
			row = append(row, operator(string(separators[min(i, len(separators))-1]), "stretchy", "false"))
		}
		row = append(row, child)
	}
	return append(row, operator(setting("close", ")"), "fence", "true"))
}
