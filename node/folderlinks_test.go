package node

import (
	"fmt"
	"testing"
)

func TestFolderRenameRewritesLinksAndTables(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	table := func(in string) string { return "```pages\n" + in + "\nsort: name\n```\n" }
	cases := []struct{ name, renamed, before, after string }{
		{"", "", "[[Work/Projects]] [[Work/Projects/Sub|x]] [a](Work/Projects/) [[Work]]", "[[Current]] [[Current/Sub|x]] [a](Current) [[Work]]"},
		{"", "", table("in: Work/Projects"), table("in: Current")},
		{"", "", table(`IN:  "/Work/Projects/Sub/*"`), table(`IN:  "/Current/Sub/*"`)},
		{"", "", table("in: [[Work/Projects]]"), table("in: [[Current]]")},
		{"", "", table("in:\n- Work/Projects/Empty"), table("in:\n- Current/Empty")},
		{"", "", "---\na: b\n---\n> ```pages\n> in: Work/Projects\n> ```\n", "---\na: b\n---\n> ```pages\n> in: Current\n> ```\n"},
		{"", "", table("in: Work/Projects2") + "```\nin: Work/Projects\n```", table("in: Work/Projects2") + "```\nin: Work/Projects\n```"},
		{"Work/Short", "", table("in: Projects") + table("in: ../Projects"), table("in: Current") + table("in: Current")},
		{"Work/Projects/In", "Current/In", table("in: Sub") + table("in: ..") + "[up](.)", table("in: Sub") + table("in: ..") + "[up](.)"},
		{"Work/Projects/Out", "Current/Out", table("in: ../../Team") + "[t](../Team)", table("in: Work/Team") + "[t](../Work/Team)"},
	}
	for _, name := range []string{"Work/Projects/A", "Work/Projects/Sub/B", "Work/Projects2/C", "Work/Team/D"} {
		o.hana.enter(name, "text")
	}
	for i := range cases {
		if cases[i].name == "" {
			cases[i].name = fmt.Sprint("Page", i)
		}
		if cases[i].renamed == "" {
			cases[i].renamed = cases[i].name
		}
		o.hana.enter(cases[i].name, cases[i].before)
	}
	o.hana.want(201, "POST", "move", `{"from": "Work/Projects/", "to": "Current", "update_links": true}`)
	for _, c := range cases {
		o.hana.wantSource(c.renamed, c.after)
	}

	o.hana.want(201, "POST", "move", `{"from": "Current/", "to": "HR/Secret", "update_links": true, "confirm": true}`)
	for _, c := range cases[:2] {
		o.rita.wantSource(c.renamed, c.after)
	}
	o.hana.await("/Page1", `href="/HR/Secret/A"`)
}
