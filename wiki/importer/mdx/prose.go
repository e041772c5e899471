package mdx

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/mdtext"
)

// notProse matches statements up to the next blank line, comments, and the tags of components.
var notProse = lazyregexp.New(`(?m)^(?:import|export) (?:.+\n?)+|(?s:\{/\*.*?\*/\})|` +
	`</?(?:[A-Z][\w.]*|iframe)(?:"[^"]*"|'[^']*'|\{(?:[^{}]|\{(?:[^{}]|\{[^{}]*\})*\})*\}|[^<>"'{])*>`)

// Prose returns the Markdown that stands between the scripts and tags of a page. It shares no code with [Convert], so
// that it can measure that.
func Prose(text string) string {
	var all, prose strings.Builder
	flush := func() {
		all.WriteString(notProse.ReplaceAllString(prose.String(), " "))
		prose.Reset()
	}
	var code mdtext.Fence
	for line := range strings.Lines(text) {
		line = strings.TrimLeft(line, " \t") // in MDX, an indent makes no code
		if code.Holds(line) {
			flush()
			all.WriteString(line)
		} else {
			prose.WriteString(line)
		}
	}
	flush()
	return all.String()
}
