package web

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// pastedLists maps a list to its people, each as login or address=display name, or as "?" if the entry is refused.
var pastedLists = map[string]string{
	"bob, ann\r\n\r\nEva Müller":                "bob= | ann= | =Eva Müller",
	"bob, Ann Lee (ann); 李明（li）":                "bob= | ann=Ann Lee | li=李明",
	"Jo Park\tjo@x.org":                         "jo@x.org=Jo Park",
	"jo@x.org\tjo":                              "jo@x.org=jo",
	"Jo Park jo@x.org":                          "jo@x.org=Jo Park",
	"Jo Park <jo@x.org\u200b>":                  "jo@x.org=Jo Park",
	"\ufeff\u202ajo@x.org\u202c":                "jo@x.org=",
	"Jo Park <jo\u200d@x.org>":                  "?",
	"علی\u200cرضا <a@x.org>":                    "a@x.org=علی\u200cرضا",
	"- Jo Park <jo@x.org>\n•\tSam Oh <s@x.org>": "jo@x.org=Jo Park | s@x.org=Sam Oh",
	"1. Jo Park\n2) sam":                        "=Jo Park | sam=",
	"To: Jo <jo@x.org>; l@x.org\nCc: m@x.org":   "jo@x.org=Jo | l@x.org= | m@x.org=",
	"An Li <a@x.org>":                           "a@x.org=An Li",
	"jo@x.org (Jo)":                             "jo@x.org=Jo",
	"Sam Oh,sam@x.org":                          "sam@x.org=Sam Oh",
	`"Oh, Sam";"sam@x.org"`:                     "sam@x.org=Oh, Sam",
	"l@x.org m@x.org, n@x.org":                  "l@x.org= | m@x.org= | n@x.org=",
	"Meier, Hans <h@x.org>":                     "h@x.org=Meier, Hans",
	"Meier, Hans <h@x.org>; l@x.org":            "h@x.org=Meier, Hans | l@x.org=",
	"Oh, Sam <s@x.org>; de Wit, Jan <j@x.org>;": "s@x.org=Oh, Sam | j@x.org=de Wit, Jan",
	`"Oh, Sam" <s@x.org>, 'Li, Bo' <b@x.org>`:   "s@x.org=Oh, Sam | b@x.org=Li, Bo",
	"'l@x.org' <l@x.org>":                       "l@x.org=",
	"Name,E-Mail\nJo\tPark":                     "? | ?",
	"Oh,Sam,sam@x.org":                          "?",
	"Sam Oh;<sam@x.org>":                        "?",
	"meier, hans <h@x.org>":                     "?",
	"Sam Oh,sam@":                               "?",
	"ann, bob@x.org":                            "?",
	"Eva Roth, Jo Park <jo@x.org>":              "?",
	"Jo <jo@x.org> Sam <sam@x.org>":             "?",
	"jo@x..org":                                 "?",
	"Staff report\n2026\nstaff\nJo\tjo@x.org":   "? | ? | ? | jo@x.org=Jo",
	"Staff report\nJo <jo@x.org>":               "? | jo@x.org=Jo",
	"email\njo@x.org":                           "? | jo@x.org=",
	"bob\njo@x.org\nAnn Lee (ann)\nl@x.org":     "bob= | jo@x.org= | ann=Ann Lee | l@x.org=",
	"Eva Roth\nSam Oh\njo@x.org":                "=Eva Roth | =Sam Oh | jo@x.org=",
	"Name\nAl One\nBea Two":                     "? | =Al One | =Bea Two",
	"Jo Park (jp) <jo@x.org>":                   "jpjo@x.org=Jo Park",
	"Jo\tjo@x.org\nAnn Lee (ann)":               "jo@x.org=Jo | ann=Ann Lee",
	"Jo Park <jo@x.org":                         "?",
}

func TestPastedLists(t *testing.T) {
	describe := func(p invitee) string {
		if p.check() != nil {
			return "?"
		}
		return p.Login + p.Email + "=" + p.DisplayName
	}
	for list, want := range pastedLists {
		if got := strings.Join(api.Map(inviteesIn(list), describe), " | "); got != want {
			t.Errorf("%q: got %q, want %q", list, got, want)
		}
	}
}

func FuzzPastedLists(f *testing.F) {
	for list := range pastedLists {
		f.Add(list)
	}
	f.Fuzz(func(t *testing.T, list string) {
		kept := 0
		for _, p := range inviteesIn(list) {
			kept += strings.Count(p.entry, "@")
			if strings.Contains(p.DisplayName+p.Login, "@") {
				t.Errorf("%q: got %+v, want no address in a public name", list, p)
			}
		}
		if want := strings.Count(list, "@"); kept != want {
			t.Errorf("%q: got %d addresses in the entries, want %d", list, kept, want)
		}
	})
}
