package pagequery

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/property"
)

const today = 20270104

var blocks = map[string]string{
	"": `{"in":"","where":null,"show":null,"sort":"","descending":false,"limit":0}`,
	"in: Policies\nwhere: [status != retired, review < today]\nshow: [owner, review]\nsort: review\nlimit: 5": `{"in":"Policies",` +
		`"where":[{"name":"status","operator":"!=","value":"retired"},{"name":"review","operator":"\u003c","value":"today"}],"show":["owner","review"],"sort":"review","descending":false,"limit":5}`,
	"# all\r\nIn: Plans, old\r\nshow: a, \"b, c\", Ann's\r\nsort: \"Due date\" DESC\r\n": `{"in":"Plans, old","where":null,"show":["a","b, c","Ann's"],"sort":"Due date","descending":true,"limit":0}`,
	"where:\n  - \"a == 1\"\n  - b = x, y\nsort: -a": `{"in":"","where":[{"name":"a","operator":"=","value":"1"},{"name":"b","operator":"=","value":"x, y"}],` +
		`"show":null,"sort":"a","descending":true,"limit":0}`,
	"where: [a = 1,200, b = May 3, 2027,\n  c = [[A, B]], \"d=\" = \"e, \\\"f\", 负责人 =]": `{"in":"","where":[{"name":"a","operator":"=","value":"1,200"},` +
		`{"name":"b","operator":"=","value":"May 3, 2027"},{"name":"c","operator":"=","value":"[[A, B]]"},{"name":"d=","operator":"=","value":"e, \"f"},` +
		`{"name":"负责人","operator":"=","value":""}],"show":null,"sort":"","descending":false,"limit":0}`,
}

func TestParseBlock(t *testing.T) {
	for text, want := range blocks {
		filter, err := ParseBlock(text)
		if got, _ := json.Marshal(filter); string(got) != want || err != nil {
			t.Errorf("%q:\ngot  %s, %v\nwant %s", text, got, err, want)
		}
	}
}

func TestMistakesAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		"from: Policies":                   `"from: Policies" is not understood`,
		"where: status = open, blocked":    `"blocked" is no condition`,
		"where: status = a or status = b":  "several comparisons",
		"where: cost => 5":                 "several comparisons",
		"where: [status = open":            "is not closed",
		"where: status < open":             "neither a number nor a date",
		"where: review < 3/4/2027":         "no clear date",
		"where: review < today + 3":        "no clear date",
		"sort: a, b":                       "takes one value",
		"in: A\nin: B":                     "stands twice",
		"limit: 1001":                      "no number from 1 to 1000",
		strings.Repeat("where: a=b\n", 11): "more than 10 conditions",
		strings.Repeat("show: a\n", 13):    "more than 12 columns",
		strings.Repeat("#\n", 5000):        "more than 8192 bytes",
	} {
		if _, err := ParseBlock(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.50q: got %v, want %s", text, err, want)
		}
	}
}

// pagesWith returns a page for each value of the property x, which is also its name.
func pagesWith(values ...string) []property.Page {
	return api.Map(values, func(value string) property.Page {
		return property.Page{Name: value, Title: value, Summary: property.Read([]byte("---\nx: " + value + "\n---\n")).Summary()}
	})
}

func namesOf(pages []property.Page) string {
	return strings.Join(api.Map(pages, func(p property.Page) string { return p.Name }), "; ")
}

func TestSelect(t *testing.T) {
	const dates = "2027-01-04; 3.1.2027; 5 Jan 2027; 3/4/2026; soon; "
	for _, c := range []struct{ values, block, want, unclear string }{
		{dates, "where: x < today", "3.1.2027", "3/4/2026; soon"},
		{dates, "where: x >= today", "2027-01-04; 5 Jan 2027", "3/4/2026; soon"},
		{dates, "where: x != today", "3.1.2027; 5 Jan 2027; soon; ", "3/4/2026"},
		{dates, "where: x = today + 1 day", "5 Jan 2027", "3/4/2026"},
		{dates, "where: [x > yesterday, x < Tomorrow]", "2027-01-04", "3/4/2026; soon"},
		{dates, "where: x = January 2027", "2027-01-04; 3.1.2027; 5 Jan 2027", "3/4/2026"},
		{dates, "where: x =", "", ""},
		{dates, "sort: x", "3.1.2027; 2027-01-04; 5 Jan 2027; 3/4/2026; soon; ", ""},
		{dates, "sort: x desc", "5 Jan 2027; 2027-01-04; 3.1.2027; soon; 3/4/2026; ", ""},
		{"10; 9; 1,200; -3; 2k; $1,000.50; 0.5", "sort: x", "-3; 0.5; 9; 10; $1,000.50; 1,200; 2k", ""},
		{"1.200; 950; 12,5; 1 100", "where: x > 1000", "1.200; 1 100", ""},
		{"1.200 €; 950 €; €1,300; 2 Mio. €; $5000", "where: x > 1000 EUR", "1.200 €; €1,300; 2 Mio. €", "$5000"},
		{"2 weeks; 1 day; 10 days; 7", "where: x < 8 days", "1 day; 7", "2 weeks"},
		{"15 %; 15; 150", "where: x = 15", "15 %; 15", ""},
		{`Open; "@open"; "[[open|it]]"; [shut, OPEN]; opened`, "where: X = open", `Open; "@open"; "[[open|it]]"; [shut, OPEN]`, ""},
		{"[a, b]; b; ", "where: x != a", "b; ", ""},
		{"[a, b]; b; ", `where: [x != "", x = b, x = a]`, "[a, b]", ""},
		{"ADR 10; adr 9; Äpfel; 3 ways", "sort: title", "3 ways; adr 9; ADR 10; Äpfel", ""},
	} {
		filter, err := ParseBlock(c.block)
		if err != nil {
			t.Fatal(err)
		}
		got, err := Select(pagesWith(strings.Split(c.values, "; ")...), filter, today)
		if namesOf(got.Pages) != c.want || namesOf(got.Unclear) != c.unclear || err != nil || got.Unused != nil {
			t.Errorf("%s of %s: got %q, unclear %q, unused %q, %v", c.block, c.values, namesOf(got.Pages), namesOf(got.Unclear), got.Unused, err)
		}
	}
}

func TestUsesSuggestTheCommonest(t *testing.T) {
	pages := api.Map([]string{"layout: a\nStatus: open\nreview: 2027-01-01\n", "status: done\n", "status: [done, late]\n"}, func(data string) property.Page {
		return property.Page{Summary: property.Read([]byte("---\n" + data + "---\n")).Summary()}
	})
	if got := fmt.Sprint(Uses(pages)); got != "[{Status 3 [done late open] false true} {review 1 [2027-01-01] true false}]" {
		t.Errorf("got %s", got)
	}
}

func FuzzBlock(f *testing.F) {
	for text := range blocks {
		f.Add(text, "1,200")
	}
	f.Fuzz(func(t *testing.T, text, value string) {
		filter, err := ParseBlock(text)
		if err != nil {
			return
		}
		got, err := Select(pagesWith(value, "2"), filter, today)
		if len(filter.Where) > maxConditions || len(got.Pages)+len(got.Unclear) > 2 || len(filter.Where) == 0 && len(got.Pages) != 2 {
			t.Errorf("%q gives %+v, %v", text, got, err)
		}
	})
}
