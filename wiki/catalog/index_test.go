package catalog

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/page"
)

// Each link to a missing page also asks for the page "index" below it.
func TestLookupSkipsSameNamesInOtherFolders(t *testing.T) {
	x := newIndex()
	for i := range 2 * maxSameEnd {
		x.add(newEntry(page.Name(fmt.Sprintf("docs/Topic %04d/index", i))))
	}
	for target, want := range map[string]string{
		"missing/index":         "",
		"topic 1999/index":      "docs/Topic 1999/index",
		"Docs/topic 1999/index": "docs/Topic 1999/index",
		"ocs/topic 1999/index":  "",
		"1999/index":            "",
	} {
		compared := 0
		got, _ := x.find(lookup{target: target, admits: func(string) bool {
			compared++
			return true
		}})
		if got != want || compared > 1 {
			t.Errorf("%q leads to %q after %d comparisons, want %q after at most one", target, got, compared, want)
		}
	}
	for _, e := range x.byName {
		x.remove(e)
	}
	if len(x.byEnd) > 0 {
		t.Errorf("an empty index has %d ends of names", len(x.byEnd))
	}
}

func TestIndexFindsNamesAsTheyComeAndGo(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(all ...string) string { return all[random.IntN(len(all))] }
	name := func() string {
		return pick("", "a/", "A/b/", "a/b/", "b/") + pick("One", "one", "b", "c", "d", "e", "f")
	}
	x := newIndex()
	for range 2000 {
		if names := slices.Sorted(maps.Keys(x.byName)); len(names) > 6 {
			x.remove(x.byName[pick(names...)])
		}
		if added := name(); !x.exists(added) {
			x.add(newEntry(page.Name(added)))
		}
		folded := strings.ToLower(name())
		var wantWhole, wantEnding []*entry
		for _, e := range slices.SortedFunc(maps.Values(x.byName), compare) {
			if e.folded == folded {
				wantWhole = append(wantWhole, e)
			}
			if lastPart(e.folded) == folded || endsWithParts(e.folded, lastTwoParts(folded)) {
				wantEnding = append(wantEnding, e)
			}
		}
		if whole, ending := x.named("", folded); !slices.Equal(whole, wantWhole) || !slices.Equal(ending, wantEnding) {
			t.Fatalf("for %q, got %d and %d entries, want %d and %d", folded, len(whole), len(ending), len(wantWhole), len(wantEnding))
		}
	}
}

func TestRememberedDestinationsFollowNames(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	pick := func(all ...string) string { return all[random.IntN(len(all))] }
	name := func() string { return pick("", "a/", "a/b/", "b/") + pick("One", "one", "b", "index", "x.png") }
	c := New(nil, nil)
	for range 60 {
		e := newEntry(page.Name(name()))
		e.aliases = []string{pick("One", "Other")}
		c.put(e)
		c.remove(c.byName[name()])
		c.put(newEntry(page.Name(page.FilesFolder + name())))
		for range 200 {
			target := pick(name(), "Other", "../One")
			l := link{text: target + pick("", "One"), label: int32(len(target)), wiki: random.IntN(2) == 0}
			from := c.indexedLinks(newEntry(page.Name(name())), nil)
			want, wantExists := l.reference().Find(from)
			if got, exists := l.reference().Find(c.remember(from)); got != want || exists != wantExists {
				t.Fatalf("%+v in %s leads to %q (%t), want %q (%t)", l, from.from, got, exists, want, wantExists)
			}
		}
	}
}

func TestLinkToFolderFindsItsIndexPage(t *testing.T) {
	x := newIndex()
	aliased := newEntry("Start")
	aliased.aliases = []string{"Old/Index"}
	twin := newEntry("a/Boats/index")
	for _, e := range []*entry{newEntry("docs/Boats/README"), newEntry("Top/_index"), newEntry("index"), aliased, twin} {
		x.add(e)
	}
	x.remove(twin)
	from := &links{finder: x, catalog: new(Catalog), from: "Home"}
	for target, want := range map[string]string{
		"boats": "docs/Boats/README", "Docs/Boats": "docs/Boats/README", "top": "Top/_index", "old": "Start", "docs": "docs",
	} {
		if got, _ := from.Resolve(target, true); got != want {
			t.Errorf("%s leads to %s, want %s", target, got, want)
		}
	}
}
