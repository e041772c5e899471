package mathml

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// accent has the commands for a mark on one character, and on more.
type accent struct{ narrow, wide string }

// The accents, by all characters that programs use for them.
var (
	accentsAbove = map[string]accent{
		"^ˆ\u0302": {`\hat`, `\widehat`}, "~˜\u0303": {`\tilde`, `\widetilde`}, "ˇ\u030c": {`\check`, `\widecheck`},
		"¯ˉ‾―–_\u0304\u0305": {`\bar`, `\overline`}, "→\u20d7": {`\vec`, `\overrightarrow`},
		"←\u20d6": {wide: `\overleftarrow`}, "↔\u20e1": {wide: `\overleftrightarrow`}, "⏞︷": {wide: `\overbrace`},
		"˙\u0307": {wide: `\dot`}, "¨\u0308": {wide: `\ddot`}, "\u20db": {wide: `\dddot`}, "˘\u0306": {wide: `\breve`},
		"´ˊ\u0301": {wide: `\acute`}, "`ˋ\u0300": {wide: `\grave`}, "˚\u030a": {wide: `\mathring`},
	}
	accentsBelow = map[string]accent{
		"¯ˉ‾―–_\u0332": {wide: `\underline`}, "⏟︸": {wide: `\underbrace`}, "~˜": {wide: `\utilde`},
		"→": {wide: `\underrightarrow`}, "←": {wide: `\underleftarrow`},
	}
)

// arrows are the commands for arrows that grow with their labels.
var arrows = map[string]string{
	"→": `\xrightarrow`, "←": `\xleftarrow`, "↔": `\xleftrightarrow`, "⇒": `\xRightarrow`, "⇐": `\xLeftarrow`,
	"⇔": `\xLeftrightarrow`, "↦": `\xmapsto`,
}

// largeOperators are the symbols that take limits.
const largeOperators = "∑∏∐⋀⋁⋂⋃⨀⨁⨂⨄⨆∫∬∭∮"

func isOneCharacter(s string) bool { return utf8.RuneCountInString(s) == 1 }

// parts returns the children of an element with scripts. One that it lacks is nil.
func parts(n *node) (base, below, above *node) {
	switch n.name {
	case "msub", "munder":
		return n.children[0], n.children[1], nil
	case "msup", "mover":
		return n.children[0], nil, n.children[1]
	}
	return n.children[0], n.children[1], n.children[2]
}

func (w *writer) scripts(n *node) {
	base, below, above := parts(n)
	w.base(base)
	w.attach(below, above)
}

// withoutApply returns the core of a base. KaTeX puts the invisible operator of a function into it.
func withoutApply(base *node) *node {
	core := base.core()
	if core.name == "mrow" && len(core.children) == 2 && core.children[1].symbol() == applyFunction {
		return core.children[0]
	}
	return core
}

// base writes an element so that a script belongs to all of it.
func (w *writer) base(n *node) {
	core := withoutApply(n)
	content := ""
	if core.isToken() && !slices.ContainsFunc(core.children, isStructure) {
		content = strings.TrimSpace(strings.Map(visible, core.content()))
	}
	if content != "" && core.attribute("linebreak") == "" {
		w.element(n)
	} else {
		w.command("", n)
	}
}

// attach writes scripts, which may be nil.
func (w *writer) attach(below, above *node) {
	if below != nil {
		w.write("_")
		w.argument(below)
	}
	if above == nil {
		return
	}
	if count := primes(above.core()); count > 0 {
		w.write(strings.Repeat("'", count))
		return
	}
	w.write("^")
	w.argument(above)
}

// primes returns the number of primes in an element that has nothing else, or 0.
func primes(n *node) (count int) {
	tokens := []*node{n}
	if n.name == "mrow" {
		tokens = n.children
	}
	for _, token := range tokens {
		strokes := map[string]int{"'": 1, "′": 1, "′′": 2, "″": 2, "‴": 3}[token.symbol()]
		if strokes == 0 {
			return 0
		}
		count += strokes
	}
	return count
}

// argument writes an element in braces, unless it is one plain letter or digit.
func (w *writer) argument(n *node) {
	core := n.core()
	if (core.name == "mi" || core.name == "mn") && core.attribute("mathvariant") == "" && w.variant == "" {
		content := core.content()
		if len(content) == 1 && (isSlanted(content) || "0" <= content && content <= "9") {
			w.write(content)
			return
		}
	}
	w.command("", n)
}

// stack writes what stands below and above an element.
func (w *writer) stack(n *node) {
	base, below, above := parts(n)
	core := withoutApply(base)
	symbol := core.symbol()
	switch {
	case below == nil && accentOf(accentsAbove, base, above) != "":
		w.command(accentOf(accentsAbove, base, above), base)
	case above == nil && accentOf(accentsBelow, base, below) != "":
		w.command(accentOf(accentsBelow, base, below), base)
	case slices.Contains(functions, symbol), isOneCharacter(symbol) && strings.Contains(largeOperators, symbol),
		isBrace(core):
		w.element(core)
		w.attach(below, above)
	case isName(symbol):
		w.characters(symbol, `\operatorname*`, false)
		w.attach(below, above)
	case arrows[symbol] != "" && core.attribute("stretchy") != "false":
		w.write(arrows[symbol])
		if below != nil {
			w.command("[", below)
			w.write("]")
		}
		if above == nil {
			above = group(nil)
		}
		w.command("", above)
	case below == nil && isBlank(above), above == nil && isBlank(below):
		w.element(base)
	case below == nil:
		w.command(`\overset`, above, base)
	case above == nil:
		w.command(`\underset`, below, base)
	default:
		w.command(`\overset`, above, &node{name: "munder", children: []*node{base, below}})
	}
}

func isBlank(n *node) bool { return n.name == "mspace" }

// accentOf returns the command that puts a mark on a base, or "".
func accentOf(accents map[string]accent, base, mark *node) string {
	mark = mark.core()
	symbol := mark.symbol()
	if !isOneCharacter(symbol) {
		return ""
	}
	for characters, commands := range accents {
		if !strings.Contains(characters, symbol) {
			continue
		}
		isWide := mark.attribute("stretchy") == "true" || symbol == "―" || symbol == "–" || !isOneCharacter(base.core().symbol())
		if commands.narrow == "" || isWide && mark.attribute("stretchy") != "false" {
			return commands.wide
		}
		return commands.narrow
	}
	return ""
}

// isBrace reports whether n has a brace above or below it, which takes a label as a script.
func isBrace(n *node) bool {
	if n.name != "mover" && n.name != "munder" || len(n.children) != 2 {
		return false
	}
	return slices.Contains([]string{"⏞", "︷", "⏟", "︸"}, n.children[1].core().symbol())
}

// multiscripts writes a base with pairs of scripts before and behind it.
func (w *writer) multiscripts(n *node) {
	if len(n.children) == 0 {
		return
	}
	behind := n.children[1:]
	var before []*node
	if at := slices.IndexFunc(behind, func(n *node) bool { return n.name == "mprescripts" }); at >= 0 {
		behind, before = behind[:at], behind[at+1:]
	}
	for pair := range slices.Chunk(before, 2) {
		w.write("{}")
		w.attachPair(pair)
	}
	w.base(n.children[0])
	separator := ""
	for pair := range slices.Chunk(behind, 2) {
		w.write(separator)
		w.attachPair(pair)
		separator = "{}"
	}
}

func (w *writer) attachPair(pair []*node) {
	var scripts [2]*node
	for i, script := range pair {
		if script.name != "none" {
			scripts[i] = script
		}
	}
	w.attach(scripts[0], scripts[1])
}
