package inventory

import (
	"context"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/report"
)

var (
	// shownTag matches an end tag, or a start tag that is no placeholder: it is empty or has a value.
	shownTag = lazyregexp.New(`</([a-zA-Z][\w.-]{0,39})>|<([a-zA-Z][\w.-]{0,39})(?:\s[\w\s:-]*=|\s*/>)`)
	// withoutEscapes removes the brackets that the site showed, too.
	withoutEscapes = strings.NewReplacer(`\<`, "", "&lt;", "")
)

// ShownAsText counts, by name, the elements whose tags the wiki shows outside code. It fails only with the error of ctx.
func ShownAsText(ctx context.Context, meter *report.LossMeter, text string) (map[string]int, error) {
	counts, ends := map[string]int{}, map[string]int{}
	if !shownTag.MatchString(text) {
		return counts, nil
	}
	prose, err := meter.Prose(ctx, withoutEscapes.Replace(text))
	for _, found := range shownTag.FindAllStringSubmatch(prose, -1) {
		if found[1] != "" {
			ends[found[1]]++
		} else {
			counts[found[2]]++
		}
	}
	for name, n := range ends {
		counts[name] = max(counts[name], n)
	}
	return counts, err
}
