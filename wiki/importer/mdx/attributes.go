package mdx

import (
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

var (
	// constant matches a value that is a number, a string, or the address of a file as Docusaurus writes it.
	constant    = lazyregexp.New(`=\{\s*(?:(\d+)|(require\(|useBaseUrl\()?\s*["'` + "`]([^\"'`$<>]+)[\"'`" + `]\s*\)?(?:\.default)?)\s*\}`)
	styleObject = lazyregexp.New(`\s+style=\{\{[^{}]*\}\}`)
)

// PlainAttributes writes the constant values in a tag of JSX as HTML does. It removes the style, as the wiki would.
func PlainAttributes(tag string) string {
	return constant.ReplaceAllStringFunc(styleObject.ReplaceAllString(tag, ""), func(expression string) string {
		found := constant.FindStringSubmatch(expression)
		value := found[1] + found[3]
		if found[2] == "useBaseUrl(" && !strings.Contains(value, "://") {
			value = "/" + strings.TrimPrefix(value, "/")
		}
		return `="` + value + `"`
	})
}
