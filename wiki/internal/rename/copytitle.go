package rename

import (
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/wiki/page"
)

var (
	// titleWords matches a first heading, behind a # or above a line of =. One of its groups has the words.
	titleWords = regexp.MustCompile(`^\s*(?:#[ \t]+(.+?)(?:[ \t]+#+)?|(.+?)\r?\n=+)[ \t\r]*(?:\n|$)`)
	markupSign = regexp.MustCompile("[\\\\`*_~=$%&#<{:\\[\\]]")
)

// titleOfCopy lets the title tell a copy from its original. What the new name adds to the old one is added to the
// title; any other name replaces it.
func titleOfCopy(text []byte, oldName, newName string) []byte {
	body := frontmatter.Length(text)
	at := titleWords.FindSubmatchIndex(text[body:])
	if at == nil {
		return text
	}
	start, end := body+max(at[2], at[4]), body+max(at[3], at[5])
	words, isAdded := strings.CutPrefix(newName, oldName)
	if isAdded {
		start = end
	}
	titled := slices.Concat(text[:start], markupSign.ReplaceAll([]byte(words), []byte(`\$0`)), text[end:])
	if len(titled) > page.MaxText {
		return text
	}
	return titled
}
