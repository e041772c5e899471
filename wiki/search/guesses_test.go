package search

import (
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// guessesOf returns the report of a search among the public pages, and what each result lacks.
func guessesOf(t *testing.T, x *Index, query string) string {
	t.Helper()
	found, err := x.Search(t.Context(), Query{Text: query, Limit: 10, Visible: isPublic})
	if err != nil {
		t.Fatal(err)
	}
	report, _ := json.Marshal(found.Guesses)
	lacks := api.Map(found.Items, func(hit api.SearchHit) string { return fmt.Sprint(hit.Path, hit.Lacks) })
	slices.Sort(lacks)
	return strings.ReplaceAll(string(report), `"`, "") + " " + strings.Join(lacks, " ")
}

func TestGuessesAreNamed(t *testing.T) {
	x := indexOf(t, map[string]string{
		"A": "The location of a flat tyre.", "B": "Location, pump and flap.", "C": "A tyre, a pump and a valve.", "D": "数据库",
		"Secret/E": "vacation vocation zebra",
	})
	for query, want := range map[string]string{
		"tyres":            "null A[] C[]",
		"loc":              "null A[] B[]",
		"the flat of tyre": "{total:1,dropped:[flat]} A[] C[flat]",
		"tyre -flat":       "null C[]",
		"zebra":            "null ",
		"vacation pump":    "{total:1,changed:[{word:vacation,to:[Location]}]} B[vacation]",
		"vacation in:A":    "{total:1,changed:[{word:vacation,to:[location]}]} A[vacation]",
		"flat pump":        "{total:1,changed:[{word:flat,to:[flap]}]} B[flat]",
		"valve zebra":      "{total:1,dropped:[zebra]} C[zebra]",
		"数据库备份":            "{total:1,dropped:[数据库备份]} D[数据库备份]",
	} {
		if got := guessesOf(t, x, query); got != want {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
}

func TestGuessesNameNoWordThatOnlyTheIndexHas(t *testing.T) {
	x := indexOf(t, map[string]string{"A": "The password is walrus."})
	p, err := x.pages.Page(t.Context(), "A")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := x.pages.Save(t.Context(), page.Edit{Name: "A", Text: []byte("Ask Ann."), Base: []storage.Hash{p.Latest.Hash}}); err != nil {
		t.Fatal(err)
	}
	if got, want := guessesOf(t, x, "walris"), "{total:1,dropped:[walris]} A[walris]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestHitsLeadToTheirPassage(t *testing.T) {
	x := indexOf(t, map[string]string{
		"Mail rules": "---\nowner: Quentin\n---\nMail is kept.\n\n## Fraud\n\nReport *phishing*, R&D-spam too.",
		"One":        "Alone", "Zh": "你好。每周备份，谢谢。", "Long": strings.Repeat("x", 200) + "/walrus now",
	})
	for query, want := range map[string]string{
		"phishing": "/Mail%20rules#:~:text=Report-,phishing%2C,-R%26D%2Dspam&text=phishing%2C",
		"phishng":  "/Mail%20rules#:~:text=Report-,phishing%2C,-R%26D%2Dspam&text=phishing%2C",
		"fraud":    "/Mail%20rules#:~:text=kept%2E-,Fraud,-Report&text=Fraud",
		"mail":     "/Mail%20rules",
		"quentin":  "/Mail%20rules",
		"in:One":   "/One",
		"alone":    "/One#:~:text=Alone",
		"walrus":   "/Long#:~:text=walrus",
		"备份":       "/Zh#:~:text=" + url.QueryEscape("你好。") + "-," + url.QueryEscape("每周备份") + ",-" + url.QueryEscape("，谢谢") + "&text=" + url.QueryEscape("每周备份"),
	} {
		found, err := x.Search(t.Context(), Query{Text: query, Limit: 1})
		if err != nil || len(found.Items) != 1 || found.Items[0].URL != want {
			t.Errorf("%s: got %+v, %v; want %s", query, found.Items, err, want)
		}
	}
}
