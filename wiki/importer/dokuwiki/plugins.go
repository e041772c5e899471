package dokuwiki

import (
	"html"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/draft"
)

// maxRow is how far before a <WRAP> the beginning of its row is sought, in bytes.
const maxRow = 4096

// wrap is an open <WRAP>.
type wrap struct {
	hides  bool
	inCell bool // it lets the cell hold several lines
	at     int  // in the scanner's copy
}

// openWrap returns the token for <WRAP>. Of its classes, only the one that hides has a meaning.
func (c *conversion) openWrap(s *draft.Scanner, classes []string) string {
	w := wrap{hides: slices.Contains(classes, "hide"), at: s.Len()}
	w.inCell = len(c.wraps) < draft.MaxDepth && isRow(s.Line(maxRow))
	c.wraps = append(c.wraps, w)
	if w.hides {
		return c.d.Inline(`<span style="`+draft.HiddenStyle+`">`, "")
	}
	c.d.Changes[lostBoxes]++
	return c.d.Text("")
}

// closeWrap returns the token for </WRAP>. In a cell, the token also stands for the lines since <WRAP>.
func (c *conversion) closeWrap(s *draft.Scanner) string {
	end := c.d.Text("")
	if len(c.wraps) == 0 {
		return end
	}
	w := c.wraps[len(c.wraps)-1]
	c.wraps = c.wraps[:len(c.wraps)-1]
	if w.hides {
		end = c.d.Inline("</span>", "")
	}
	if !w.inCell {
		return end
	}
	content := s.TakeBack(w.at) + end
	if !strings.Contains(content, "\n") {
		return content
	}
	return c.d.Block(c.body(content), content)
}

// unknownTag counts a pair of a plugin's tags, and returns a block of code if they stand around several lines.
// Most of those within one line only format its words. Their start tag is read on as text.
func (c *conversion) unknownTag(s *draft.Scanner, start string) string {
	if _, isFormat := formats[start]; isFormat {
		return start
	}
	pair, found := s.FindPair(start)
	if found {
		c.d.CountUnknown(pair.Name)
	}
	if found && isCode(pair) {
		s.Until(pair.End())
		return c.d.CodeBlock(pair.Name, pair.Code())
	}
	return "<" + c.tokens(start[1:])
}

func isCode(p draft.Pair) bool { return strings.Contains(p.Content, "\n") && p.IsCode() }

// maxBeside is how far to look for words on either side of a call, in bytes.
const maxBeside = 256

var (
	tagInCall = lazyregexp.New(`"[^"]+"|[^\s",]+`)
	wordless  = lazyregexp.New(`\{\{.*?\}\}|~~[A-Z].*?~~|<[^<>]*>|\\\\|\s`)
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
