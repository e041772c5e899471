package notion

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/mdtext"
)

// Notion writes stars wherever a format begins or ends, also where Markdown shows them as text.

const lostStars = "four stars before a word, which is how Notion writes a bold space"

var (
	// linkWithStars has the groups: stars before a link, its words, its address, and stars behind it.
	linkWithStars = lazyregexp.New(`(\**)\[([^\[\]]+)\](\((?:[^\s()]|\([^\s()]*\))*\))(\**)`)
	// boldSpace matches " ****word", up to the next stars.
	boldSpace = lazyregexp.New(` \*{4}[^*\s](?:[^*]*[^*\s])?\**`)
)

// mendStars returns text, the page of file, without the stars that readers would see. An author may have typed what
// looks like a bold space, as in "card ****1234", so the report counts those.
func (n *Export) mendStars(file, text string) string {
	spaces := 0
	dropBoldSpace := func(found string) string {
		if strings.HasSuffix(found, "****") { // a pair, which Markdown reads as bold
			return found
		}
		spaces++
		return strings.Replace(found, "****", "", 1)
	}
	text = mdtext.MapProse(text, func(line string) string {
		return mdtext.MapOutsideCode(line, func(words string) string {
			words = boldSpace.ReplaceAllStringFunc(words, dropBoldSpace)
			return linkWithStars.ReplaceAllStringFunc(words, uncrossLink)
		})
	})
	if spaces > 0 {
		n.inv.Report.Drop(lostStars, file, spaces)
	}
	return text
}

// uncrossLink mends link, a match of linkWithStars, if a format begins within its words and ends behind it, or the
// other way round: [**a](b)** becomes [**a**](b). A single star without a partner beside the link may be text, and stays.
func uncrossLink(link string) string {
	parts := linkWithStars.FindStringSubmatch(link)
	before, label, address, behind := parts[1], parts[2], parts[3], parts[4]
	words := strings.Trim(label, "*")
	if words == "" || strings.ContainsAny(words, `*\`) {
		return link
	}
	opening, closing, _ := strings.Cut(label, words)
	switch {
	case (opening == "") == (closing == ""):
		return link
	case opening == behind && closing == before:
		stars := opening + closing
		return "[" + stars + words + stars + "]" + address
	case opening+closing == "*":
		return link
	}
	return before + opening + "[" + words + "]" + address + closing + behind
}
