package pagequery

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/wiki/property"
)

// docs/reference/limits.md lists these limits of suggestions.
const (
	// MaxSampled is how many pages of a folder are asked.
	MaxSampled     = 2000
	maxUses        = 50
	maxValuesOfUse = 20
)

// tally counts the uses of one name.
type tally struct {
	use    api.PropertyUse
	values map[string]int
	dates  int // pages whose first value is one
}

// Uses returns the properties that the pages have, each with its commonest values, the commonest first. It leaves out
// technical ones.
func Uses(pages []property.Page) []api.PropertyUse {
	byName := map[string]*tally{}
	var all []*tally // in the order in which authors wrote them
	for _, p := range pages[:min(len(pages), MaxSampled)] {
		for name, values := range p.All() {
			key := property.FoldName(name)
			if byName[key] == nil {
				byName[key] = &tally{use: api.PropertyUse{Name: name}, values: map[string]int{}}
				if !(property.Property{Name: name, Values: values}).IsTechnical() {
					all = append(all, byName[key])
				}
			}
			byName[key].add(values)
		}
	}
	slices.SortStableFunc(all, func(a, b *tally) int { return b.use.Pages - a.use.Pages })
	return api.Map(all[:min(len(all), maxUses)], (*tally).result)
}

func (t *tally) add(values []string) {
	t.use.Pages++
	t.use.List = t.use.List || len(values) > 1
	if _, err := calendar.Parse(values[0]); err == nil {
		t.dates++
	}
	for _, value := range values {
		if !strings.HasSuffix(value, "…") { // it may have been shortened
			t.values[value]++
		}
	}
}

func (t *tally) result() api.PropertyUse {
	values := slices.SortedFunc(maps.Keys(t.values), func(a, b string) int {
		return cmp.Or(t.values[b]-t.values[a], strings.Compare(a, b))
	})
	use := t.use
	use.Values = append([]string{}, values[:min(len(values), maxValuesOfUse)]...)
	use.Dates = 2*t.dates > use.Pages
	return use
}
