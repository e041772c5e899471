package draft

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// The styles that say that words do not count.
const (
	struckStyle = "text-decoration:line-through;"
	HiddenStyle = "display:none;"
)

var (
	striking = lazyregexp.New(`(?i)text-decoration(?:-line)?\s*:[^;]*line-through`)
	hiding   = lazyregexp.New(`(?i)\b(?:display\s*:\s*none|visibility\s*:\s*hidden)`)
)

// Style returns CSS that strikes or hides words if the attributes of an element do so, or "".
func Style(attributes string) (css string) {
	if striking.MatchString(attributes) {
		css += struckStyle
	}
	if hiding.MatchString(attributes) {
		css += HiddenStyle
	}
	return css
}

var (
	tagOrText = lazyregexp.New(`(?s)<!--.*?(?:-->|$)|<[^<>]*>|[^<]+|<`)
	blockTag  = lazyregexp.New(`(?i)^</?(?:blockquote|caption|center|div|d[dlt]|h[1-6r]|li|[ou]l|p|pre|table|t[dhr]|tbody|tfoot|thead)[\s/>]`)
	namedTag  = lazyregexp.New(`^<(/?)(\w+)`)
	strikeTag = lazyregexp.New(`(?i)<(?:s|strike|del)[\s>]`)
)

// reach counts the open elements that strike and that hide, or is what a tag adds to these counts.
type reach struct{ struck, hidden int }

func reachOf(source string) (r reach) {
	if strikeTag.MatchString(source) || striking.MatchString(source) {
		r.struck = 1
	}
	if hiding.MatchString(source) {
		r.hidden = 1
	}
	return r
}

// enclose strikes or hides HTML without blocks.
func (r reach) enclose(source string) string {
	if strings.TrimSpace(source) == "" {
		return source
	}
	if r.struck > 0 {
		source = "<del>" + source + "</del>"
	}
	if r.hidden > 0 {
		source = `<span style="` + HiddenStyle + `">` + source + "</span>"
	}
	return source
}

// repeatInBlocks repeats an inline element that strikes or hides in each block up to its end tag. In a wiki, it may
// begin in one paragraph or item and end in another. In HTML, it would end with the first.
func repeatInBlocks(source string) string {
	if reachOf(source) == (reach{}) {
		return source
	}
	parts := tagOrText.FindAllString(source, -1)
	changes := crossingTags(parts)
	var out, run strings.Builder
	var open reach
	for i, part := range parts {
		change, crosses := changes[i]
		if !crosses && !blockTag.MatchString(part) {
			run.WriteString(part)
			continue
		}
		out.WriteString(open.enclose(run.String()))
		run.Reset()
		open.struck += change.struck
		open.hidden += change.hidden
		if !crosses {
			out.WriteString(part)
		}
	}
	return out.String() + run.String()
}

// crossingTags returns, by index, the pairs of tags that strike or hide and have the tag of a block between them.
func crossingTags(parts []string) map[int]reach {
	changes := map[int]reach{}
	open := map[string][]int{} // by name
	lastBlock := -1
	for i, part := range parts {
		found := namedTag.FindStringSubmatch(part)
		if found == nil {
			continue
		}
		name := strings.ToLower(found[2])
		switch starts := open[name]; {
		case blockTag.MatchString(part):
			lastBlock = i
		case found[1] == "":
			open[name] = append(starts, i)
		case len(starts) > 0:
			start := starts[len(starts)-1]
			open[name] = starts[:len(starts)-1]
			if r := reachOf(parts[start]); start < lastBlock && r != (reach{}) {
				changes[start] = r
				changes[i] = reach{-r.struck, -r.hidden}
			}
		}
	}
	return changes
}
