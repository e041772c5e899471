package inventory

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/mdtext"
)

// What the report counts.
const (
	lostMentions = "targets of mentions, whose names stay"
	keptAsText   = "forms of inline footnotes and of further task states, which stay text"
)

var (
	// sizedPicture matches ![words](a.png =500x), as in Azure DevOps, and Outline's ![words](a.png "left-50 =500x300").
	sizedPicture = lazyregexp.New(`(!\[[^\[\]\n|]*)(\]\([^\s]+) +(?:"(?:(?:left|right)-50|full-width)? ?)?=(\d{1,4})x\d{0,4}"?\)`)
	mention      = lazyregexp.New(`@\[([^\[\]\n]+)\]\(mention://[^\s()]+\)`)
	// emptyParagraphs matches how Outline writes them.
	emptyParagraphs = lazyregexp.New(`\n\n(?:\\\n+)*\\\n(?:\n|$)`)
	unreadForm      = lazyregexp.New(`[\pL.,] ?\^\[\pL+ [^\]\n]+\]|^\s*[-*] \[[/?!>-]\] `)
	// dialectSigns are much cheaper to find than those.
	dialectSigns = []string{"![", "mention://", "mermaidjs", "\n\\\n", "^[", "- [", "* ["}
)

// Translate rewrites what other editors add to Markdown and the wiki would show as source. It leaves code alone, and
// counts what is lost. A mention keeps only its name, since "@Ann Lee" could notify another Ann.
func (inv *Inventory) Translate(file, text string) string {
	if !slices.ContainsFunc(dialectSigns, func(sign string) bool { return strings.Contains(text, sign) }) {
		return text
	}
	counts := map[string]int{}
	text = mdtext.MapProse(text, func(line string) string {
		widthAndRest := "$1" + mdtext.LabelBar(line, 0) + "$3$2)"
		return mdtext.MapOutsideCode(line, func(words string) string {
			counts[lostMentions] += len(mention.FindAllString(words, -1))
			counts[keptAsText] += len(unreadForm.FindAllString(words, -1))
			return sizedPicture.ReplaceAllString(mention.ReplaceAllString(words, "$1"), widthAndRest)
		})
	})
	for reason, n := range counts {
		if n > 0 {
			inv.Report.Drop(reason, file, n)
		}
	}
	text = mdtext.MapPassages(text, func(prose string) string { return emptyParagraphs.ReplaceAllString(prose, "\n\n") })
	return mdtext.RenameLanguage(text, "mermaidjs", "mermaid")
}
