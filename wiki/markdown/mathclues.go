package markdown

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/yuin/goldmark/util"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// A dollar sign also marks prices and variables, and \[ is also an escaped bracket. TeX commands, ^ and _ speak
// for a formula; words and paths speak against one.

// clues is what a text that may be a formula contains. Words and dollar signs in braces do not count, since
// \text{…} may hold any.
type clues struct {
	command  bool // such as \pi
	script   bool // ^ or _ as TeX uses them
	operand  bool // a letter or digit
	operator bool
	equation bool
	dollar   bool
	words    int
	phrase   int // the most words in a row
}

func (c clues) isTeX() bool { return c.command || c.script }

func cluesOf(content []byte) (c clues) {
	depth, phrase := 0, 0
	for len(content) > 0 {
		char, size := utf8.DecodeRune(content)
		switch {
		case char == '\\':
			name := letters(content[1:])
			c.command = c.command || len(name) > 1 && name[0] < utf8.RuneSelf
			c.operand = c.operand || len(name) > 0
			size, phrase = min(len(content), 1+max(1, len(name))), 0
		case unicode.IsLetter(char):
			name := letters(content)
			size, c.operand = len(name), true
			if depth == 0 {
				c.words += countWords(name)
				phrase += countWords(name)
				c.phrase = max(c.phrase, phrase)
			}
		case char == '{':
			depth++
		case char == '}':
			depth--
		case char == '$':
			c.dollar = c.dollar || depth == 0
		case char == '^', char == '_':
			c.script = c.script || char == '^' || isSubscript(content[1:])
			phrase = 0
		case strings.ContainsRune("=+-*/<>", char):
			c.operator, c.equation, phrase = true, c.equation || char == '=', 0
		case unicode.IsDigit(char):
			c.operand = true
		}
		content = content[size:]
	}
	return c
}

// letters returns the run of letters, either ASCII or others, with which a text begins.
func letters(text []byte) []byte {
	isASCII := len(text) > 0 && text[0] < utf8.RuneSelf
	end := bytes.IndexFunc(text, func(r rune) bool { return !unicode.IsLetter(r) || (r < utf8.RuneSelf) != isASCII })
	if end < 0 {
		return text
	}
	return text[:end]
}

// countWords returns how many words of a language a run of letters is. Variables and names of functions are none.
func countWords(run []byte) int {
	first, _ := utf8.DecodeRune(run)
	length := utf8.RuneCount(run)
	if unicode.In(first, unicode.Han, unicode.Hiragana, unicode.Katakana) {
		return (length + 1) / 3
	}
	switch string(run) {
	case "as", "at", "be", "by", "if", "in", "is", "it", "of", "on", "or", "to", "vs", "we":
		return 1
	case "sin", "cos", "tan", "log", "exp", "max", "min", "mod", "det", "lim", "gcd":
		return 0
	}
	return min(length/3, 1)
}

// isSubscript tells x_1 and x_{ij} from a_name, by what follows the underscore.
func isSubscript(after []byte) bool {
	if len(after) == 0 {
		return false
	}
	return after[0] == '{' || after[0] == '\\' || util.IsNumeric(after[0]) || len(letters(after)) == 1
}

// isInlineFormula judges the content between two single dollar signs, with what stands before and after them.
func isInlineFormula(before rune, content, after []byte) bool {
	c := cluesOf(content)
	first, last := content[0], content[len(content)-1]
	switch {
	case c.command && c.words == 0:
		return true
	case util.IsSpace(first), util.IsSpace(last):
		return false
	case isNamePart(after) && strings.IndexByte(`/:=,.-_@+&;?#<>("`, last) >= 0: // $user@$host, $5-$10
		return false
	case c.script && c.words == 0:
		return true
	case before < utf8.RuneSelf && util.IsAlphaNumeric(byte(before)): // US$5, 5$/10$
		return false
	case isProse(c, content):
		return false
	}
	return !continuesVariable(content, after)
}

// isWrappedFormula judges the content between two single dollar signs in different lines.
func isWrappedFormula(content []byte) bool {
	c := cluesOf(content)
	return c.command && (c.words == 0 || content[0] == '\\')
}

// isNamePart reports whether a text after a dollar sign could be a variable or an amount.
func isNamePart(after []byte) bool {
	return len(after) > 0 && (util.IsAlphaNumeric(after[0]) || after[0] == '(' || after[0] == '{' || after[0] == '_')
}

// isProse recognizes the words between two prices, as in "$5 or, with a case, 10$".
func isProse(c clues, content []byte) bool {
	if c.isTeX() || c.equation || !bytes.ContainsRune(content, ' ') {
		return false
	}
	isInParentheses := bytes.Count(content, []byte("(")) > bytes.Count(content, []byte(")")) // $10 (US$)
	return c.phrase > 2 || (c.words > 0 || isInParentheses) && util.IsNumeric(content[0]) && !c.operator
}

// continuesVariable reports whether the second dollar sign begins a variable or an amount, as in $host$uri.
func continuesVariable(content, after []byte) bool {
	if len(after) == 0 {
		return false
	}
	switch next := after[0]; {
	case util.IsNumeric(next), next == '{', 'A' <= next && next <= 'Z':
		return true
	case next == '/':
		return util.IsNumeric(content[len(content)-1])
	case next == '(':
		return content[0] == '(' && variableName.Match(content)
	case 'a' <= next && next <= 'z':
		return variableName.Match(content) && !wordEnding.Match(after)
	}
	return false
}

var (
	variableName = lazyregexp.New(`^(\w{2,}|\{\w+\}|\(\w{2,}\))$`)
	wordEnding   = lazyregexp.New(`^(th|st|nd|rd|e?s)\b`)
	// texParentheses matches a formula in \(…\) that has a command or an exponent.
	texParentheses = lazyregexp.New(`\\\([^\n]{0,100}?(\\[a-zA-Z]{2}|\w\^|_\{)[^\n]{0,100}?\\\)`)
)

// enclosed is a text between [delimiters].
type enclosed struct {
	delimiters
	content      []byte
	opensLine    bool // nothing stands before it in its line
	hasBlankLine bool
}

// isFormula judges an enclosed text. The source is that of the page, or nil.
func (s *renderState) isFormula(e enclosed, source []byte) bool {
	s.budget.spend(costStep * len(e.content))
	c := cluesOf(e.content)
	switch {
	case util.IsBlank(e.content):
		return false
	case e.hasBlankLine && (c.dollar || c.phrase > 3): // the text between two formulas
		return false
	case strings.HasPrefix(e.open, environmentStart): // unless a sentence names both delimiters
		return c.isTeX() || c.equation || c.words == 0
	case e.open == "$$":
		return isDollarFormula(e, c)
	case c.dollar, c.words > 0 && bytes.Contains(e.content, []byte(`:\`)): // \[ $x$ \], C:\Users
		return false
	case c.command:
		return true
	case !c.operand, c.phrase > 1, e.content[0] == '^': // an escaped footnote, or a class of characters
		return false
	case c.script && (c.words == 0 || c.equation), e.isAlone():
		return true
	}
	isPadded := util.IsSpace(e.content[0]) && util.IsSpace(e.content[len(e.content)-1])
	if c.words > 0 || e.open == `\[` && !c.equation {
		return false
	}
	isTerm := bytes.ContainsRune(e.content, '(') || c.operator && bytes.ContainsRune(e.content, ' ')
	return isPadded || isTerm || c.equation || s.usesTeXParentheses(source)
}

// isAlone reports whether both delimiters have lines of their own.
func (e enclosed) isAlone() bool {
	trimmed := bytes.Trim(e.content, " \t\r")
	return e.opensLine && len(trimmed) > 0 && trimmed[0] == '\n' && trimmed[len(trimmed)-1] == '\n'
}

// isDollarFormula tells a formula between two $$ from the text between two price marks or process IDs.
func isDollarFormula(e enclosed, c clues) bool {
	first, last := e.content[0], e.content[len(e.content)-1]
	switch {
	case c.isTeX(), e.isAlone():
		return true
	case !c.operand, c.dollar, strings.IndexByte(")],;:/", first) >= 0:
		return false
	case c.equation:
		return c.phrase < 3 || !util.IsSpace(first)
	case bytes.Contains(e.content, []byte("\n")):
		closesLine := bytes.HasSuffix(bytes.TrimRight(e.content, " \t"), []byte("\n"))
		return c.words == 0 && (e.opensLine || closesLine)
	}
	return c.words == 0 || !util.IsSpace(first) && !util.IsSpace(last)
}

// usesTeXParentheses reports whether a page has a clear formula in \(…\). Then \(x\) is one, too.
func (s *renderState) usesTeXParentheses(source []byte) bool {
	if s.texParentheses == nil {
		s.budget.spend(costStep * len(source))
		s.texParentheses = new(texParentheses.Match(source))
	}
	return *s.texParentheses
}
