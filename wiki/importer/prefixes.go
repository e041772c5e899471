package importer

import (
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/clip"
)

// maxPrefixes is for how many prefixes a list is asked for. Each takes a round trip.
const maxPrefixes = 8

// fewPrefixes returns up to maxPrefixes sorted prefixes, so that each of all begins with exactly one of them. It halves
// their lengths until they are few enough; the last resort is "", which begins every name.
func fewPrefixes(all []string) []string {
	for length := 256; ; length /= 2 {
		all = api.Map(all, func(prefix string) string { return clip.To(prefix, length) })
		slices.Sort(all)
		var few []string
		for _, prefix := range all {
			if len(few) == 0 || !strings.HasPrefix(prefix, few[len(few)-1]) {
				few = append(few, prefix)
			}
		}
		if len(few) <= maxPrefixes {
			return few
		}
		all = few
	}
}
