package pagequery

import (
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/property"
)

// Result is the answer to a filter.
type Result struct {
	// Pages meet all conditions, and are sorted.
	Pages []property.Page
	// Unclear are left out only because one of their values cannot be compared.
	Unclear []property.Page
	// Unsorted are those of Pages that stand behind the dates, because theirs is unclear.
	Unsorted []property.Page
	// Cut have more properties than the catalog keeps, so they may be listed or left out wrongly.
	Cut []property.Page
	// Unused are the names in the filter for which no page has a value. They may be misspelt.
	Unused []string
	// Lacking counts, for each other name that is compared by < or >, the pages without a value. Of those, it is
	// unknown whether they belong into the list.
	Lacking []Lack
	// Unmet are the conditions that no page meets, if that is why there is none. Those on unused names are left out.
	Unmet []api.Condition

	columns columns
}

// Lack is a name, and how many pages have no value for it.
type Lack struct {
	Name  string
	Pages int
}

// Select applies the conditions and the order of a filter to the pages of its folder. It leaves the limit to the caller.
// A mistake in the filter is a refusal for the user.
func Select(pages []property.Page, f Filter, by Reader) (r Result, err error) {
	r.columns = columns{pages: pages, typed: map[string]*column{}}
	links := newLinks(by.Names)
	tests := make([]test, len(f.Where))
	for i, c := range f.Where {
		if tests[i], err = r.testOf(c, by); err != nil {
			return r, err
		}
		tests[i].links, tests[i].holder = links, by.Holder
	}
	for i := range pages {
		p, worst := &pages[i], holds
		for j := 0; j < len(tests) && worst != fails; j++ {
			worst = min(worst, tests[j].of(p))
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
		r.sort(f.Sort, f.Descending)
	}
	r.Unused, r.Lacking = unused(pages, f), lacking(pages, f)
	if len(r.Pages) == 0 && len(pages) > 0 {
		r.Unmet = unmet(pages, tests, r.Unused)
	}
	return r, links.err
}

// testOf prepares a condition for the pages of a result.
func (r *Result) testOf(c api.Condition, by Reader) (t test, err error) {
	of := &column{}
	if hasDigit(c.Value) || isRelativeDay(c.Value, by) { // words are the same in every type
		of = r.columns.named(c.Name)
	}
	t, err = newTest(c, of, by.Today)
	if err == nil && t.kind == aText && !t.isLink && property.IsOwnerName(c.Name) {
		t.isOwner, err = by.Names.Owner(t.plain)
	}
	return t, err
}

func isRelativeDay(value string, by Reader) bool {
	_, err := momentOf(value, by.Today)
	return err == nil
}

// unmet returns the conditions that none of the pages meets.
func unmet(pages []property.Page, tests []test, unused []string) (all []api.Condition) {
	for i := range tests {
		t := &tests[i]
		isMet := func(p property.Page) bool { return t.of(&p) == holds }
		if !slices.Contains(unused, t.Name) && !slices.ContainsFunc(pages, isMet) {
			all = append(all, t.Condition)
		}
	}
	return all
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
