package draft

import (
	"encoding/hex"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// Verbatim returns a word for HTML that becomes exactly this Markdown.
func Verbatim(markdown string) string {
	hint := ""
	if strings.HasPrefix(markdown, "$") { // a price is escaped only if another dollar sign follows it
		hint = "$"
	}
	return verbatimStart + hint + hex.EncodeToString([]byte(markdown)) + verbatimEnd
}

// Restore replaces the words of [Verbatim] in Markdown. It keeps each from changing its meaning where it stands.
func Restore(markdown string) string {
	var b strings.Builder
	for line := range strings.Lines(markdown) {
		b.WriteString(restoreLine(line))
	}
	return Clean(b.String())
}

var (
	tableRow = lazyregexp.New(`^(?:[> ]|- |\d+\. )*\| .*\|\s*$`)
	// barsInFormula writes TeX for a cell, in which \| is a single bar.
	barsInFormula = strings.NewReplacer(`\\|`, `\\ \|`, `\\`, `\\`, `\|$`, `\Vert$`, `\|`, `\Vert `, `|`, `\|`)
)

func restoreLine(line string) string {
	if !strings.Contains(line, verbatimStart) {
		return line
	}
	inTable := tableRow.MatchString(line)
	var b strings.Builder
	at := 0
	for _, found := range verbatim.FindAllStringIndex(line, -1) {
		b.WriteString(line[at:found[0]])
		at = found[1]
		digits := strings.Trim(line[found[0]:at], verbatimStart+verbatimEnd+`\$`)
		decoded, _ := hex.DecodeString(digits) // a forged one may be cut short
		text := string(decoded)
		switch {
		case inTable && strings.HasPrefix(text, "$"):
			text = barsInFormula.Replace(text)
		case inTable:
			text = strings.ReplaceAll(text, "|", `\|`)
		}
		b.WriteString(apart(b.String(), text, line[at:]))
	}
	return b.String() + line[at:]
}

// separator shows nothing.
const separator = "<!-- -->"

var (
	// clearFormula matches those that the wiki recognizes within a word, as in H$_2$O.
	clearFormula = lazyregexp.New(`^\$+(?:[_^]\w|\\[a-zA-Z]{2,})\$+$`)
	variableSign = lazyregexp.New(`^[\w({/]`)
)

// apart separates Markdown from the neighbors with which it would form something else.
func apart(before, text, after string) string {
	last, next := before[max(0, len(before)-1):], after[:min(1, len(after))]
	var joinsLast, joinsNext bool
	switch {
	case strings.HasPrefix(text, "$"): // as a price or a variable
		unclear := !clearFormula.MatchString(text)
		joinsLast = last == "$" || unclear && variableSign.MatchString(last) && last != "("
		joinsNext = next == "$" || unclear && variableSign.MatchString(next)
	case strings.HasPrefix(text, "[^"): // as a link or a definition
		joinsNext = next == "(" || next == ":" && strings.Trim(before, "-> ") == ""
	case text == "[": // as a picture
		joinsLast = last == "!"
	}
	if joinsLast {
		text = separator + text
	}
	if joinsNext {
		text += separator
	}
	if backslashes := len(before) - len(strings.TrimRight(before, `\`)); backslashes%2 == 1 {
		text = `\` + text
	}
	return text
}
