package dokuwiki

import (
	"html"
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/cmd/erwik/internal/importer/internal/draft"
)

// openWrap returns the token for <WRAP>. Of its classes, only the one that hides has a meaning.
func (c *conversion) openWrap(classes []string) string {
	hides := slices.Contains(classes, "hide")
	c.wraps = append(c.wraps, hides)
	if hides {
		return c.d.Inline(`<span style="`+draft.HiddenStyle+`">`, "")
	}
	c.d.Changes[lostBoxes]++
	return c.d.Text("")
}

// closeWrap returns the token for </WRAP>.
func (c *conversion) closeWrap() string {
	last := len(c.wraps) - 1
	hides := last >= 0 && c.wraps[last]
	c.wraps = c.wraps[:max(0, last)]
	if hides {
		return c.d.Inline("</span>", "")
	}
	return c.d.Text("")
}

// maxBeside is how far to look for words on either side of a call, in bytes.
const maxBeside = 256

var (
	tagInCall = regexp.MustCompile(`"[^"]+"|[^\s",]+`)
	wordless  = regexp.MustCompile(`\{\{.*?\}\}|~~[A-Z].*?~~|<[^<>]*>|\\\\|\s`)
)

// tagWords returns the HTML that a call of the plugin "tag", which was just taken, leaves in a cell or a sentence.
// Elsewhere, the page's own list of tags takes its place.
func (c *conversion) tagWords(s *draft.Scanner, call string) string {
	tags, isTag := strings.CutPrefix(strings.TrimSpace(call), "tag>")
	if !isTag {
		return ""
	}
	before := c.d.Plain(s.Line(maxBeside))
	after, _, _ := strings.Cut(s.Rest()[:min(len(s.Rest()), maxBeside)], "\n")
	if wordless.ReplaceAllString(before+after, "") == "" {
		return ""
	}
	words := strings.Join(tagInCall.FindAllString(tags, -1), ", ")
	return html.EscapeString(strings.NewReplacer(`"`, "", "_", " ").Replace(words))
}
