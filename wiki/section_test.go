package wiki_test

import "testing"

func TestSearchAroundPage(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Team/Hiring", "a\n")
	w.put("Team/Hiring/Offer", "b\n")
	for _, name := range []string{"Team/Hiring", "Team/Hiring/Offer"} {
		w.awaitBody("/-/search?around="+name, `name="in" value="Team/Hiring"`)
	}
}

func TestRenameListsLinksToSubpages(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Team", "a\n")
	w.put("Team/Hiring/Offer", "b\n")
	w.put("News", "See [[Team/Hiring/Offer]].\n")
	for _, name := range []string{"Team", "Team/Hiring"} {
		w.awaitBody("/"+name+"?rename", `<a class="t" href="/News">`)
	}
}

func TestSectionIncludesItsTopPage(t *testing.T) {
	w := newWorld(t, nil)
	for _, name := range []string{"Teamwork", "Team/Hiring", "Team"} {
		w.put(name, "walrus\n")
	}
	w.awaitBody(v1+"search?q=walrus+in:Team", `"path":"Team"`, `"path":"Team/Hiring"`, `"total":2`)
}
