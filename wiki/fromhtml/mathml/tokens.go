package mathml

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// applyFunction is the invisible operator between a function and its argument.
const applyFunction = "\u2061"

// symbols has the characters that mean something else in TeX, or that Temml would take for text.
var symbols = map[rune]string{
	'\\': `\backslash`, '{': `\{`, '}': `\}`, '$': `\$`, '%': `\%`, '#': `\#`, '&': `\&`, '_': `\_`,
	'^': `\text{\textasciicircum}`, '~': `\text{\textasciitilde}`, '`': `\text{\char96}`, '\'': `\prime`,
	'′': `\prime`, '″': `\prime\prime`, '‴': `\prime\prime\prime`, '−': "-", '∣': `\mid`, '∥': `\parallel`, '‖': `\|`,
	'□': `\square`, '⋅': `\cdot`, '∗': "*", '〈': "⟨", '〉': "⟩", ' ': `\ `, '\u00a0': `\ `, '\u2009': `\,`,
}

// inText does the same within \text. A bar would end the cell of a table in Markdown.
var inText = map[rune]string{
	'\\': `\textbackslash{}`, '{': `\{`, '}': `\}`, '$': `\$`, '%': `\%`, '#': `\#`, '&': `\&`, '_': `\_`,
	'^': `\textasciicircum{}`, '~': `\textasciitilde{}`, '|': `\textbar{}`, '`': `\char96{}`,
}

// fonts and textFonts are the commands for the values of mathvariant.
var (
	fonts = map[string]string{
		"normal": `\mathrm`, "bold": `\mathbf`, "italic": `\mathit`, "bold-italic": `\boldsymbol`,
		"double-struck": `\mathbb`, "script": `\mathcal`, "bold-script": `\mathcal`, "fraktur": `\mathfrak`,
		"bold-fraktur": `\mathfrak`, "sans-serif": `\mathsf`, "bold-sans-serif": `\mathsf`,
		"sans-serif-italic": `\mathsfit`, "sans-serif-bold-italic": `\mathsfit`, "monospace": `\mathtt`,
	}
	textFonts = map[string]string{
		"bold": `\textbf`, "italic": `\textit`, "sans-serif": `\textsf`, "monospace": `\texttt`,
	}
)

// functions are the names that are commands, too.
var functions = strings.Fields(`arccos arcsin arctan arg cos cosh cot coth csc deg det dim exp gcd hom inf ker lg lim
	liminf limsup ln log max min Pr sec sin sinh sup tan tanh`)

// sizes are the commands for delimiters of a fixed size, by their minsize.
var sizes = map[string]string{
	"1.2em": `\big`, "1.8em": `\Big`, "1.623em": `\Big`, "2.4em": `\bigg`, "2.047em": `\bigg`,
	"3em": `\Bigg`, "2.470em": `\Bigg`,
}

func (w *writer) token(n *node) {
	variant := cmp.Or(n.attribute("mathvariant"), w.variant)
	content := n.symbol()
	switch {
	case slices.ContainsFunc(n.children, isStructure):
		w.mixed(n)
	case n.name == "mtext":
		w.text(n.content(), variant)
	case n.name == "ms":
		w.text(cmp.Or(n.attribute("lquote"), `"`)+n.content()+cmp.Or(n.attribute("rquote"), `"`), variant)
	case n.name == "mn":
		w.characters(strings.Trim(n.content(), blanks), fontUnless("normal", variant), true)
	case n.attribute("linebreak") == "newline":
		w.write(`\\ `)
		w.characters(content, "", false)
	case slices.Contains(functions, content) && (variant == "" || variant == "normal"):
		w.write(`\` + content)
	case n.name == "mo":
		w.operator(n, variant)
	case content == "∣", content == "∥": // KaTeX has them for bars that are no relations
		w.write(delimiters[content])
	case utf8.RuneCountInString(content) > 1:
		w.characters(content, cmp.Or(fonts[variant], fonts["normal"]), false)
	case variant == "normal" && !isSlanted(content):
		w.characters(content, "", false)
	default:
		w.characters(content, fontUnless("italic", variant), false)
	}
}

func isStructure(n *node) bool { return n.name != "" }

// mixed writes a token that has elements in it. Some programs give a whole formula the spacing of an operator so.
func (w *writer) mixed(n *node) {
	for _, child := range n.children {
		if isStructure(child) {
			w.element(child)
		} else {
			w.token(&node{name: n.name, children: []*node{{text: child.text}}})
		}
	}
}

// fontUnless returns the command for a variant, or "" for the usual one.
func fontUnless(usual, variant string) string {
	if variant == usual {
		return ""
	}
	return fonts[variant]
}

// isSlanted reports whether TeX sets a character in italics.
func isSlanted(character string) bool {
	r, _ := utf8.DecodeRuneInString(character)
	return r < utf8.RuneSelf && unicode.IsLetter(r) || 'α' <= r && r <= 'ω'
}

// isName reports whether a symbol is a word.
func isName(symbol string) bool {
	first, size := utf8.DecodeRuneInString(symbol)
	return unicode.IsLetter(first) && len(symbol) > size
}

func (w *writer) operator(n *node, variant string) {
	content, size := n.symbol(), sizes[n.attribute("minsize")]
	switch {
	case content == "mod":
		w.write(`\bmod`)
	case isName(content):
		w.characters(content, `\operatorname`, false)
	case size != "" && delimiters[content] != "":
		w.write(size, delimiters[content])
	case content == "|" && n.attribute("lspace") == "0.22em": // of Temml
		w.write(`\mid`)
	case delimiters[content] != "" && n.attribute("fence") == "true":
		w.write(delimiters[content])
	default:
		w.characters(content, fontUnless("normal", variant), false)
	}
}

// characters writes symbols as the argument of a command, which may be empty.
func (w *writer) characters(content, command string, isNumber bool) {
	content = strings.Map(visible, content)
	if content == "" {
		return
	}
	if command != "" {
		w.write(command, "{")
	}
	if stem, struck := strings.CutSuffix(content, "\u0338"); struck {
		w.write(`\not`)
		content = cmp.Or(stem, " ")
	}
	for _, r := range content {
		switch {
		case r == ',' && isNumber:
			w.write("{,}")
		case unicode.Is(unicode.Mn, r): // Temml refuses most marks
			w.write(`\char` + strconv.Itoa(int(r)) + "{}")
		default:
			w.write(cmp.Or(symbols[r], string(r)))
		}
	}
	if command != "" {
		w.write("}")
	}
}

// visible makes a space of a line break, and drops the characters that have no shape.
func visible(r rune) rune {
	switch {
	case r == '\u00a0', r == '\u2009':
		return r
	case unicode.IsSpace(r):
		return ' '
	case unicode.In(r, unicode.Cc, unicode.Cf, unicode.Variation_Selector), r == utf8.RuneError:
		return -1
	}
	return r
}

// text writes words so that TeX gives none of their characters a meaning.
func (w *writer) text(words, variant string) {
	words = strings.Map(visible, words)
	if strings.TrimSpace(words) == "" {
		w.characters(words, "", false)
		return
	}
	w.write(cmp.Or(textFonts[variant], `\text`), "{")
	var last rune
	for _, r := range words {
		if r == last && (r == '-' || r == '\'') { // two of them would be a dash or a quotation mark
			w.write("{}")
		}
		switch {
		case unicode.IsSpace(r):
			w.write(" ")
		case unicode.Is(unicode.Mn, r):
			w.write(`\char` + strconv.Itoa(int(r)) + "{}")
		default:
			w.write(cmp.Or(inText[r], string(r)))
		}
		last = r
	}
	w.write("}")
}

// space writes the nearest space that TeX has a name for.
func (w *writer) space(n *node) {
	switch width := widthOf(n); {
	case n.attribute("linebreak") == "newline":
		w.write(`\\ `)
	case width >= 1.5:
		w.write(`\qquad`)
	case width >= 0.7:
		w.write(`\quad`)
	case width >= 0.25:
		w.write(`\;`)
	case width >= 0.1:
		w.write(`\,`)
	}
}

// ems has the lengths of units.
var ems = map[string]float64{"em": 1, "ex": 0.43, "pt": 0.1, "px": 0.0625, "mu": 0.056}

// widthOf returns the width of a space in em.
func widthOf(space *node) float64 {
	width := space.attribute("width")
	if strings.HasSuffix(width, "mathspace") && !strings.HasPrefix(width, "negative") {
		return 0.2
	}
	number := strings.TrimRightFunc(width, unicode.IsLetter)
	value, err := strconv.ParseFloat(number, 64)
	if err != nil {
		return 0
	}
	return value * ems[width[len(number):]]
}
