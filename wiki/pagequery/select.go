package pagequery

import (
	"slices"

	"github.com/erwik/erwik/internal/lib/calendar"
	"github.com/erwik/erwik/wiki/property"
)

// Result is the answer to a filter.
type Result struct {
	// Pages meet all conditions, and are sorted.
	Pages []property.Page
	// Unclear are left out only because one of their values cannot be compared.
	Unclear []property.Page
	// Cut have more properties than the catalog keeps, so they may be listed or left out wrongly.
	Cut []property.Page
	// Unused are the names in the filter for which no page has a value. They may be misspelt.
	Unused []string
	// Lacking counts, for each other name that is compared by < or >, the pages without a value. Of those, it is
	// unknown whether they belong into the list.
	Lacking []Lack
}

// Lack is a name, and how many pages have no value for it.
type Lack struct {
	Name  string
	Pages int
}

// Select applies the conditions and the order of a filter to the pages of its folder. It leaves the limit to the caller.
// The error is a refusal for the user.
func Select(pages []property.Page, f Filter, today calendar.Date) (r Result, err error) {
	tests := make([]test, len(f.Where))
	for i, c := range f.Where {
		if tests[i], err = newTest(c, today); err != nil {
			return r, err
		}
		if t := &tests[i]; t.kind == aNumber {
			t.decimalMark = usualMark(pages, c.Name)
			if n, ok := parseNumber(c.Value, t.decimalMark); ok {
				t.number = n
			}
		}
	}
	for i := range pages {
		p, worst := &pages[i], holds
		for j := 0; j < len(tests) && worst != fails; j++ {
			worst = min(worst, tests[j].of(p.Values(tests[j].Name)))
		}
		switch worst {
		case holds:
			r.Pages = append(r.Pages, *p)
		case unknown:
			r.Unclear = append(r.Unclear, *p)
		case fails:
		}
		if p.IsCut {
			r.Cut = append(r.Cut, *p)
		}
	}
	if f.Sort != "" {
		r.Pages = sorted(r.Pages, f.Sort, f.Descending)
	}
	r.Unused, r.Lacking = unused(pages, f), lacking(pages, f)
	return r, nil
}

// unused returns the names in a filter that none of the pages has, if there are pages.
func unused(pages []property.Page, f Filter) (names []string) {
	wanted := append(slices.Clone(f.Show), f.Sort)
	for _, c := range f.Where {
		if !property.SameName(c.Name, property.ArchivedName) { // it is no mistake that nothing is archived
			wanted = append(wanted, c.Name)
		}
	}
	for _, name := range wanted {
		hasIt := func(p property.Page) bool { return len(p.Values(name)) > 0 }
		if name != "" && len(pages) > 0 && !slices.Contains(names, name) && !slices.ContainsFunc(pages, hasIt) {
			names = append(names, name)
		}
	}
	return names
}

// lacking returns the names that a filter compares by their order, and that some of the pages lack, but not all.
func lacking(pages []property.Page, f Filter) (all []Lack) {
	for _, c := range f.Where {
		isCounted := slices.ContainsFunc(all, func(l Lack) bool { return property.SameName(l.Name, c.Name) })
		if !isOrder(c.Operator) || isCounted {
			continue
		}
		lack := Lack{Name: c.Name}
		for i := range pages {
			if len(pages[i].Values(c.Name)) == 0 {
				lack.Pages++
			}
		}
		if lack.Pages > 0 && lack.Pages < len(pages) {
			all = append(all, lack)
		}
	}
	return all
}
