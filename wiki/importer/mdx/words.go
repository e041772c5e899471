package mdx

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/mdtext"
)

var (
	// tagValue matches a property whose value is a string, or elements without expressions.
	tagValue = lazyregexp.New(`([\w-]+)=(?:\{\s*)?(?:"([^"]*)"|'([^']*)'|` + "`([^`{]*)`" + `|(<[^{}]*>)\s*\})`)
	// anyTag also matches one that goes on in the next line.
	anyTag     = lazyregexp.New(`<[^<>]*>?`)
	wordOrCell = lazyregexp.New(`[\pL\pN|]`)
	// unfinished matches a line of prose that ends within a sentence.
	unfinished = lazyregexp.New(`^\s*[^\s#:<].*[\pL,]\s*$`)
)

// properties returns the words in the properties of a tag, by name.
func properties(tag string) map[string]string {
	values := map[string]string{}
	for _, found := range tagValue.FindAllStringSubmatch(tag, -1) {
		value := found[2] + found[3] + found[4] + anyTag.ReplaceAllString(found[5], "")
		values[found[1]] = strings.Join(strings.Fields(value), " ")
	}
	return values
}

// textOf returns the Markdown for the properties that commonly stand for a component's content.
func textOf(values map[string]string) string {
	var words []string
	for _, name := range []string{"text", "children", "content", "caption", "description", "message"} {
		words = append(words, strings.Fields(values[name])...)
	}
	return mdtext.Escape(strings.Join(words, " "))
}

// inSentence reports whether the tag that was just taken stands in a sentence or a cell. A heading is neither, since
// further words would change its anchor.
func (m *mdxPage) inSentence() bool {
	written := m.out.Bytes()[max(0, m.out.Len()-maxTag):]
	lines := strings.Split("\n"+string(written), "\n")
	above, before := lines[len(lines)-2], lines[len(lines)-1]
	if strings.HasPrefix(before, "#") {
		return false
	}
	beside := anyTag.ReplaceAllString(before+m.near("\n"), "")
	return wordOrCell.MatchString(beside) || unfinished.MatchString(above)
}
