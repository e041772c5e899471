package node

import (
	"strings"
	"testing"
)

func TestTitlesFilesAndTheManualTellNothingOfClosedPages(t *testing.T) {
	t.Parallel()
	operator, ann, bob := annAndBob(t)
	operator.restrict("/", "users", "users")
	operator.restrict("Closed", "ann", "ann")
	operator.create("Closed/p1", "---\ntitle: Merger plan\n---\nThe e-mail.")
	operator.want(201, "PUT", "/-/files/Closed/merger-costs.csv", "1")
	operator.create("Start", "[[Merger plan]]")
	for path, closed := range map[string]string{"/Start": `"/Closed/p1" class="wikilink"`, "/-/search?q=merger": "merger-costs", "/-/search?q=email": "Closed/p1"} {
		ann.await(path, closed)
		if strings.Contains(bob.want(200, "GET", path, ""), "Closed/") {
			t.Errorf("%s names something closed", path)
		}
	}
	guest := operator.inviteGuest("Closed/p1")
	guest.gets(200, "", "<h1>Merger plan</h1>")
	if guest.want(200, "GET", "/-/help/access", "") != ann.want(200, "GET", "/-/help/access", "") {
		t.Error("the manual depends on its reader")
	}
}
