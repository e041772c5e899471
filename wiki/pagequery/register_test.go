package pagequery

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/property"
)

// fixedNames has the pages Clients/Acme, Suppliers/Acme, and Projects/Marina, which was Old/Harbour. Bob Stone is bob.
type fixedNames struct{}

func (fixedNames) PageOf(target string, _ page.Name) string {
	return map[string]string{
		"Acme": "Clients/Acme", "Clients/Acme": "Clients/Acme", "Suppliers/Acme": "Suppliers/Acme",
		"Marina": "Projects/Marina", "Projects/Marina": "Projects/Marina", "Old/Harbour": "Projects/Marina",
	}[target]
}

func (fixedNames) OldNames(name string) ([]string, error) {
	return map[string][]string{"Projects/Marina": {"Old/Harbour"}}[name], nil
}

func (fixedNames) Owner(name string) (func([]string) bool, error) {
	return func(owners []string) bool { return name == "bob" && slices.Contains(owners, "Bob Stone") }, nil
}

var reader = Reader{Today: 20270104, Names: fixedNames{}}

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
		"where: start < 2027-01-04 25:00":  "no clear date",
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
	const times = "2027-01-04T09:00; 2027-01-04T18:00; 4 Jan 2027 2:15 PM; 2027-01-04; 2027-01-05"
	const linked = "[[Acme]]; [[Clients/Acme|Big]]; [[Suppliers/Acme]]; [[Marina]]; [[Missing]]"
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
		{"2 weeks; 1 day; 10 days; 7", "where: x < 8 days", "1 day; 7", ""},
		{"2 weeks; 1 day; 3 sprints", "where: x >= 14 days", "2 weeks", "3 sprints"},
		{"512 MB; 2 GB; 1 TB", "where: x > 1000 MB", "2 GB; 1 TB", ""},
		{"512 MB; 2 GB", "where: x > 100", "", "512 MB; 2 GB"},
		{"512 GB; 2 GB", "where: x > 100", "512 GB", ""},
		{"1100 m; 900 m", "where: x = 1.1 km", "1100 m", ""},
		{"12; 12a; 14", "where: x = 12", "12", ""},
		{"12; 12a; 14", "where: x != 12", "12a; 14", ""},
		{"12; 12a; 12b", "where: x = 12A", "12a", ""},
		{"12; 12d; 14", "where: x = 12", "12", ""},
		{"12; 12a; 14b", "where: x > 12", "14b", "12a"},
		{"5V; 12V", "where: x = 12", "12V", ""},
		{"89490000000000000011; 89490000000000000022", "where: x = 89490000000000000022", "89490000000000000022", ""},
		{"9007199254740992; 9007199254740993", "where: x > 9007199254740992", "9007199254740993", ""},
		{"1.1k; 1101", "where: x = 1100", "1.1k", ""},
		{"3.1; 3.10; 3.9.2", "where: x = 3.1", "3.1", ""},
		{"3.1; 3.10; v3.9.2; 4.0; next", "where: [x > 3.9, x <= 4.0.0]", "3.10; v3.9.2; 4.0", "next"},
		{"10.20.30; 1.2.3; 1.9", "where: x = 10.20.30", "10.20.30", ""},
		{"1/15/2027; 2/3/2027", "where: x = 2027-02-03", "2/3/2027", ""},
		{"15/1/2027; 2/3/2027", "where: x = 2027-03-02", "2/3/2027", ""},
		{"1/15/2027; 15/1/2027; 2/3/2027", "where: x > 2027-02-01", "", "2/3/2027"},
		{times, "where: x > 2027-01-04 12:00", "2027-01-04T18:00; 4 Jan 2027 2:15 PM; 2027-01-05", "2027-01-04"},
		{times, "where: x = 2027-01-04 14:15", "4 Jan 2027 2:15 PM", "2027-01-04"},
		{times, "where: x = today", "2027-01-04T09:00; 2027-01-04T18:00; 4 Jan 2027 2:15 PM; 2027-01-04", ""},
		{"2027-01-04T12:30+01:00; 2027-01-04T12:30Z", "where: x > 2027-01-04T12:00Z", "2027-01-04T12:30Z", ""},
		{"9:05 AM; 2:15 PM; 2027-01-04", "where: x > 12:00", "2:15 PM", "2027-01-04"},
		{linked, "where: x = [[Clients/Acme]]", "[[Acme]]; [[Clients/Acme|Big]]", ""},
		{linked, "where: x = acme", "[[Acme]]; [[Clients/Acme|Big]]; [[Suppliers/Acme]]", ""},
		{linked, "where: x = Big", "[[Clients/Acme|Big]]", ""},
		{linked, "where: x = [[Old/Harbour]]", "[[Marina]]", ""},
		{linked, "where: x = [[Harbour]]", "[[Marina]]", ""},
		{linked, "where: x = Harbour", "[[Marina]]", ""},
		{linked, "where: x = [[missing]]", "[[Missing]]", ""},
		{linked, "where: x != [[Acme]]", "[[Suppliers/Acme]]; [[Marina]]; [[Missing]]", ""},
		{linked, "sort: x", "[[Acme]]; [[Clients/Acme|Big]]; [[Marina]]; [[Missing]]; [[Suppliers/Acme]]", ""},
		{`[[Acme]], [[Marina]]; "[[Marina]] [[Acme]]"; [[Marina]]`, "where: x = [[Acme]]", `[[Acme]], [[Marina]]; "[[Marina]] [[Acme]]"`, ""},
		{"8000元; 3万元; 50万元; 1.2亿元", "where: x > 100000", "50万元; 1.2亿元", ""},
		{"2周; 3天; 5小时", "where: x > 4天", "2周", ""},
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
		got, err := Select(pagesWith(strings.Split(c.values, "; ")...), filter, reader)
		if namesOf(got.Pages) != c.want || namesOf(got.Unclear) != c.unclear || err != nil || got.Unused != nil {
			t.Errorf("%s of %s: got %q, unclear %q, unused %q, %v; want %q, unclear %q",
				c.block, c.values, namesOf(got.Pages), namesOf(got.Unclear), got.Unused, err, c.want, c.unclear)
		}
	}
}

func mustSelect(t *testing.T, pages []property.Page, block string) Result {
	t.Helper()
	filter, err := ParseBlock(block)
	if err != nil {
		t.Fatal(err)
	}
	result, err := Select(pages, filter, reader)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func TestNamesKeepTheirMeaning(t *testing.T) {
	pages := api.Map([]string{
		"archived: true", "Archived: Yes", "archived: no", "owner: bob, cara", "owners: [Bob Stone]", "owner: bobby",
		"review: A fine film\nnext_review: 2020-01-01",
	}, func(data string) property.Page {
		return property.Page{Name: data, Summary: property.Read([]byte("---\n" + data + "\n---\n")).Summary()}
	})
	for _, tag := range []string{"2027", "2027/q1", "Project/harbour", "projects"} {
		pages = append(pages, property.Page{Name: tag, Tags: []string{tag}})
	}
	for block, want := range map[string]string{
		"where: archived = true":                     "archived: true; Archived: Yes",
		"where: [archived != yes, archived != \"\"]": "archived: no",
		"where: [archived = false, tags = 2027]":     "2027; 2027/q1",
		"where: tags = #project":                     "Project/harbour",
		"where: owner = @bob":                        "owner: bob, cara; owners: [Bob Stone]",
		"where: [owner != bob, owner != \"\"]":       "owner: bobby",
		"where: review < today":                      "review: A fine film\nnext_review: 2020-01-01",
	} {
		if got := namesOf(mustSelect(t, pages, block).Pages); got != want {
			t.Errorf("%s: got %q, want %q", block, got, want)
		}
	}
}

// TestOrders sorts the columns that the browser's tests sort, too. Each is given in ascending order.
func TestOrders(t *testing.T) {
	data, err := os.ReadFile("testdata/orders.json")
	if err != nil {
		t.Fatal(err)
	}
	var columns []string
	if err := json.Unmarshal(data, &columns); err != nil {
		t.Fatal(err)
	}
	for _, column := range columns {
		values := strings.Split(column, "|")
		want := strings.Join(values, "; ")
		slices.Reverse(values)
		if got := namesOf(mustSelect(t, pagesWith(values...), "sort: x").Pages); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestAClickGoesByPagesThatAreNotShown(t *testing.T) {
	result := mustSelect(t, pagesWith("1.10", "", "1.9", "1.10.1"), "where: x != 1.10.1")
	ascending, descending := result.Orders("x", len(result.Pages))
	if got, want := fmt.Sprint(ascending, descending), "[2 0 1] [0 2 1]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAResultSaysWhatItCouldNotDo(t *testing.T) {
	pages := pagesWith("2027-01-01", "3/4/2027", "soon")
	if got, want := namesOf(mustSelect(t, pages, "sort: x").Unsorted), "3/4/2027"; got != want {
		t.Errorf("unsorted: got %s, want %s", got, want)
	}
	if got, want := fmt.Sprint(mustSelect(t, pages, "where: [x = soon, x = overdue, y = 1]").Unmet), "[{x = overdue}]"; got != want {
		t.Errorf("unmet: got %s, want %s", got, want)
	}
}

func TestTooManyLinksAreRefused(t *testing.T) {
	pages := slices.Repeat(pagesWith("[[Plan]]"), maxLinks+1)
	for i := range pages {
		pages[i].Name = fmt.Sprint(i, "/Page")
	}
	_, err := Select(pages, Filter{Where: []api.Condition{{Name: "x", Operator: "=", Value: "Other"}}}, reader)
	if want := "more than 50000 different links"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %s", err, want)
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
	f.Add("where: x >= 2.0e0 km\nsort: x", "(1.5k)")
	f.Add("where: x < 2027-01-04T12:00+01:00\nsort: x", "1/2/2027 9:30 pm")
	f.Fuzz(func(t *testing.T, text, value string) {
		filter, err := ParseBlock(text)
		if err != nil {
			return
		}
		got, err := Select(pagesWith(value, "2"), filter, reader)
		if len(filter.Where) > maxConditions || len(got.Pages)+len(got.Unclear) > 2 || len(filter.Where) == 0 && len(got.Pages) != 2 {
			t.Errorf("%q gives %+v, %v", text, got, err)
		}
	})
}
