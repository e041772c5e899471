// This file adapts the HTML in the Markdown of a generated site, such as one of MkDocs or Docusaurus.
//
// Such a site hands every tag to the browser, whereas the wiki shows the tags that it does not allow as text.
// The wiki's own renderer decides what is code, and code never changes.

package inventory

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/mdx"
	"github.com/erwik/erwik/wiki/importer/report"
)

const (
	hiddenElements  = "head|title|script|style|noscript|template" // a browser shows none of their content
	voidElements    = "meta|link|base"
	wrapperElements = "label|html|body|form|fieldset|legend|button|time|data|address|acronym|bdo|output"

	// mark encloses the number of a tag while the text is rendered. It is a character for private use.
	mark = "\uE000"
)

var (
	anyTag = lazyregexp.New(`<(/?)(` + hiddenElements + `|` + voidElements + `|` + wrapperElements + `|input|img|a)` +
		`(\s(?:"[^"<]*"|'[^'<]*'|\{[^<{}]*\}|[^<>"'` + "`" + `])*|/)?>`)
	markedNumber = lazyregexp.New(mark + `(\d+)` + mark)
	// pictureLabel follows a checkbox that a style sheet hides, and uses to enlarge the picture.
	pictureLabel = lazyregexp.New(`^<label for=[^<>]+>(!\[[^\]\n]*\]\([^)\n]*\)|<img[^<>]*>)</label>`)
)

type tag struct {
	name, attributes string
	start, end       int
	isEnd            bool
	partner          *tag // the other tag of its element, if it has one
}

func (t *tag) isOneOf(names string) bool { return strings.Contains("|"+names+"|", "|"+t.name+"|") }

// cleanSiteHTML removes the HTML that the readers of a site did not see, and counts the elements by name. It also makes
// plain HTML of pictures and links in JSX. A placeholder such as <label> stays. It fails only with the error of ctx.
func cleanSiteHTML(ctx context.Context, meter *report.LossMeter, text string) (cleaned string, dropped map[string]int, err error) {
	tags, err := outsideCode(ctx, meter, text, findTags(text))
	if err != nil {
		return "", nil, err
	}
	pair(tags)
	dropped = map[string]int{}
	var out strings.Builder
	at := 0
	for _, t := range tags {
		if t.start < at {
			continue
		}
		out.WriteString(text[at:t.start])
		at = t.end
		switch {
		case t.isOneOf("img|a"):
			out.WriteString(mdx.PlainAttributes(text[t.start:t.end]))
		case t.isOneOf(hiddenElements) && t.partner != nil && !t.isEnd:
			at = t.partner.end
			dropped[t.name]++
		case !t.isInvisible(text):
			out.WriteString(text[t.start:t.end])
		case !t.isEnd:
			dropped[t.name]++
		}
	}
	return out.String() + text[at:], dropped, nil
}

// isInvisible reports whether a page looks alike without the tag.
func (t *tag) isInvisible(text string) bool {
	if t.name == "input" {
		return strings.Contains(t.attributes, `type="hidden"`) || pictureLabel.MatchString(text[t.end:])
	}
	isPlaceholder := t.partner == nil && !strings.Contains(t.attributes, "=")
	return !isPlaceholder && !t.isOneOf(hiddenElements)
}

// findTags returns the tags that Clean may change, including those in code.
func findTags(text string) (tags []*tag) {
	for _, at := range anyTag.FindAllStringSubmatchIndex(text, -1) {
		t := &tag{name: text[at[4]:at[5]], attributes: text[at[5]:at[1]], start: at[0], end: at[1], isEnd: at[3] > at[2]}
		isPlain := t.isOneOf("img|a") && !strings.Contains(t.attributes, "={")
		if !isPlain && !strings.HasSuffix(text[:t.start], `\`) {
			tags = append(tags, t)
		}
	}
	return tags
}

// outsideCode renders the text with a number before each tag, and keeps the tags whose numbers appear in prose.
func outsideCode(ctx context.Context, meter *report.LossMeter, text string, tags []*tag) ([]*tag, error) {
	if len(tags) == 0 {
		return nil, nil
	}
	var marked strings.Builder
	at := 0
	for _, t := range tags {
		marked.WriteString(strings.ReplaceAll(text[at:t.start], mark, "x") + mark + strconv.Itoa(t.start) + mark)
		at = t.start
	}
	prose, err := meter.Prose(ctx, marked.String()+strings.ReplaceAll(text[at:], mark, "x"))
	shown := map[string]bool{}
	for _, found := range markedNumber.FindAllStringSubmatch(prose, -1) {
		shown[found[1]] = true
	}
	return slices.DeleteFunc(tags, func(t *tag) bool { return !shown[strconv.Itoa(t.start)] }), err
}

// pair joins each end tag with the nearest start tag, so that an earlier placeholder takes no words with it.
func pair(tags []*tag) {
	open := map[string]*tag{}
	for _, t := range tags {
		if !t.isEnd {
			open[t.name] = t
		} else if start := open[t.name]; start != nil {
			start.partner, t.partner = t, start
			delete(open, t.name)
		}
	}
}
