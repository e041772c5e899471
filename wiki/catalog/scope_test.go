package catalog_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/catalog"
	"github.com/erwik/erwik/wiki/page"
)

// scopedLists are the answers of a catalog that jump over hidden folders, or stop early.
type scopedLists struct {
	Wanted     []catalog.Wanted
	Orphans    []page.Name
	Suggested  []catalog.Suggestion
	Properties []string
	Tags       []catalog.Tag
	Tagged     []page.Name
}

// listsOf reads the lists in parts of some length.
func listsOf(c *catalog.Catalog, length int) (all scopedLists) {
	for hasMore := true; hasMore; {
		var part []catalog.Wanted
		part, hasMore = c.Wanted(len(all.Wanted), length)
		all.Wanted = append(all.Wanted, part...)
	}
	for after, isFirst := page.Name(""), true; isFirst || after != ""; isFirst = false {
		var part []page.Name
		part, after = c.Orphans(after, length)
		all.Orphans = append(all.Orphans, part...)
	}
	all.Suggested = c.Suggest("äpfel 1", 1000)
	all.Tags, _ = c.Tags("", 1000)
	all.Tagged = c.Tagged("crew")
	pages, _ := c.PropertiesIn("", false, 1000)
	for _, p := range pages {
		all.Properties = append(all.Properties, p.Name)
	}
	return all
}

// TestHiddenPagesChangeNoList: a reader gets the lists of a wiki that has only the pages which they may read.
func TestHiddenPagesChangeNoList(t *testing.T) {
	folders := []string{"A", "A/B", "A/B/C", "A/b2", "A.B", "Z"}
	for seed := range uint64(8) {
		random := rand.New(rand.NewPCG(seed, 3))
		borders := map[string]bool{"": random.IntN(2) == 0, "Missing": true, "A/B/p1": true}
		for _, folder := range folders {
			if random.IntN(2) == 0 {
				borders[folder] = random.IntN(2) == 0
			}
		}
		reads := authz.NewScope(borders)
		texts, visible := map[page.Name]string{}, map[page.Name]string{}
		anyPage := func() string { return fmt.Sprintf("%s/p%d", folders[random.IntN(len(folders))], random.IntN(8)) }
		for i := range 40 {
			name, linked := anyPage(), anyPage()
			text := fmt.Sprintf("# ÄPFEL %d\n\n[[/Missing/m%d]] [[/Missing/m%d]] #crew/t%d\n", i, random.IntN(4), random.IntN(12), i%3)
			if reads.Has(linked) {
				text += "[[/" + linked + "]]\n"
			}
			texts[page.Name(name)] = text
			if reads.Has(name) {
				visible[page.Name(name)] = text
			}
		}
		whole, pages := catalogOf(t, texts)
		alone, _ := catalogOf(t, visible)
		want := listsOf(alone, 1000)
		if len(want.Properties) != len(visible) {
			t.Fatalf("seed %d: got %d pages with properties, want %d", seed, len(want.Properties), len(visible))
		}
		for _, length := range []int{1, 3, 1000} {
			if got := listsOf(whole.Within(pages, reads, reads), length); !reflect.DeepEqual(got, want) {
				t.Errorf("seed %d, parts of %d:\ngot  %v\nwant %v", seed, length, got, want)
			}
		}
	}
}

// In the order of bytes, other names stand between the page of a folder and the pages below it.
func TestTagsCountAroundAClosedFolder(t *testing.T) {
	texts := map[page.Name]string{}
	for _, name := range []page.Name{"A", "HR", "HR 2", "HR.old/Pay", "HR/Open", "HR/Open/Jobs", "HR/Opened", "HR/Pay", "HR0", "Z"} {
		texts[name] = "#crew\n"
	}
	c, pages := catalogOf(t, texts)
	reads := authz.NewScope(map[string]bool{"HR": false, "HR/Open": true})
	got, _ := c.Within(pages, reads, reads).Tags("", 10)
	if want := []catalog.Tag{{Name: "crew", Pages: 7}}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestSpellings(t *testing.T) {
	c, pages := catalogOf(t, map[page.Name]string{"HR/Pay": "x", "Lone": "x", "A/Plan": "x", "B/Plan": "x", "Closed/Plan": "x"})
	if err := c.Load(t.Context()); err != nil {
		t.Fatal(err)
	}
	c.Reach(pages.Position())
	reads := authz.NewScope(map[string]bool{"Closed": false})
	c = c.Within(pages, reads, reads)
	for name, want := range map[string]string{"hr": "HR", "HR": "HR", "lone": "Lone", "b/plan": "B/Plan", "closed": "closed", "New": "New"} {
		if got, err := c.Belongings().Spelling(t.Context(), name); err != nil || got != want {
			t.Errorf("spelling of %s: got %q and %v, want %q", name, got, err, want)
		}
	}
	for name, want := range map[page.Name][]page.Name{"LONE": {"Lone"}, "a/plan": {"A/Plan"}, "closed/plan": nil, "hr": nil} {
		if got := c.InAnyCapitals(name); !reflect.DeepEqual(got, want) {
			t.Errorf("pages like %s: got %q, want %q", name, got, want)
		}
	}
}
