package draft

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// spacedWords matches a formula that the wiki could take for the prose between two prices.
var spacedWords = lazyregexp.New(`^(?:[^\\^=]*\pL\pL,? |\d[^\\^=]* )\pL\pL[^\\^=]*$`)

// Math returns a token for a formula in TeX. It is joined into one line, so it must have no comments.
func (d *Draft) Math(tex string, display bool) string {
	tex = strings.Join(strings.Fields(tex), " ")
	if tex == "" {
		return ""
	}
	written := tex
	if backslashes := len(tex) - len(strings.TrimRight(tex, `\`)); backslashes%2 == 1 {
		written += " {}" // the last command is a space, which must not escape the dollar sign
	}
	if spacedWords.MatchString(tex) {
		written = "{" + written + "}"
	}
	mark := "$"
	if display {
		mark = "$$"
	}
	return d.Inline(Verbatim(mark+written+mark), tex)
}
