package node

import (
	"strconv"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// checkGuessesLeakNoWord is the part of [TestNoWordLeaks] about what a search says of itself: the words that it has
// changed and dropped, the passages in its addresses, and its counts. Closed pages and files change none of it.
func checkGuessesLeakNoWord(t *testing.T) {
	t.Parallel()
	operator := startPublic(t, Config{SearchDocuments: true})
	ann, bob := operator.addUser("ann", api.RoleEditor), operator.addUser("bob", api.RoleEditor)
	operator.restrict("Closed", "ann", "ann")
	ann.create("Office", "The location of the desk.")
	ann.want(201, "PUT", "/-/files/plan.txt", "The desk is oak.")
	ann.awaitDocuments()
	ann.await("search?q=location", `"path":"Office"`)

	queries := []string{"vacation", "vacation+desk", "desk+walrus", "desk+oak+walrus", "walris"}
	answers := func(c caller) (all string) {
		for _, query := range queries {
			all += c.want(200, "GET", "search?q="+query, "") + "\n"
			_, screen, _ := strings.Cut(c.want(200, "GET", "/-/search?q="+query, ""), "<h1>")
			screen, _, _ = strings.Cut(screen, "</main>")
			all += screen + "\n"
		}
		return all
	}
	outsiders := map[string]caller{"bob": bob, "a visitor": {t: t, node: operator.node}}
	before := map[string]string{}
	for who, c := range outsiders {
		before[who] = answers(c)
	}

	ann.create("Closed/Leave", "The vocation of the walrus at the desk.")
	ann.want(201, "PUT", "/-/files/Closed/long.docx", packedDocument(t, "The walrus has a desk. "+manyNumbers(), ""))
	ann.awaitDocuments()
	ann.await("search?q=vacation", "vocation")
	ann.want(200, "GET", "search?q=desk+oak+walrus", "", `"truncated":1,"guesses":{"total":2`)
	for who, c := range outsiders {
		if got := answers(c); got != before[who] {
			t.Errorf("%s gets\n%s\nwant, as without the closed folder,\n%s", who, got, before[who])
		}
	}
}

// manyNumbers returns more different words than search reads of a document.
func manyNumbers() string {
	var text strings.Builder
	for number := range 70_000 {
		text.WriteString(strconv.Itoa(number) + " ")
	}
	return text.String()
}
