package agent

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/mdblock"
	"github.com/erwik/erwik/internal/route"
)

const handbook = "---\ntags: a\n---\n# Boats\n\nWe **own** [two](Gull.md) boats.\n\n## Oars\n\n```\n# code\n```\n\n### Spares\n\nOne.\n\nSails\n---\nOne.\n"

// handbookBlocks stands in for the wiki's parser. Package node tests with the real one.
func handbookBlocks(string) mdblock.Blocks {
	return mdblock.Blocks{Headings: []mdblock.Heading{
		{Start: strings.Index(handbook, "# Boats"), Level: 1, Text: "Boats"},
		{Start: strings.Index(handbook, "## Oars"), Level: 2, Text: "Oars"},
		{Start: strings.Index(handbook, "### Spares"), Level: 3, Text: "Spares"},
		{Start: strings.Index(handbook, "Sails"), Level: 2, Text: "Sails"},
	}}
}

var head = strings.Repeat("a", 40)

// wikiWithHandbook has one page.
func wikiWithHandbook() *fakeWiki {
	page, _ := json.Marshal(map[string]any{"path": "Handbook", "text": handbook, "heads": []string{head}})
	return &fakeWiki{respond: func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet && !strings.HasSuffix(r.URL.Path, "/Handbook") {
			route.WriteProblem(w, api.Refuse(404, "no_page", "PUT it to create it", "no such page"))
		} else if r.Method == http.MethodGet {
			w.Write(page)
		} else {
			w.Write([]byte(apiResponse))
		}
	}}
}

func TestReadPart(t *testing.T) {
	for _, c := range [][2]string{
		{`"section":"## oars"`, "## Oars\n\n```\n# code\n```\n\n### Spares\n\nOne.\n\n"},
		{`"section":"Sails"`, "Sails\n---\nOne.\n"},
		{`"from_line":19,"to_line":99`, "---\nOne.\n"},
		{`"to_line":2`, "---\ntags: a\n"},
	} {
		text, _ := wikiWithHandbook().call(t, toolCall("read", `{"path":"Handbook.md",`+c[0]+`}`))
		var got pagePart
		err := json.Unmarshal([]byte(text), &got)
		if err != nil || got.Text != c[1] || got.Lines != 20 || len(got.Heads) != 1 || (len(got.Headings) == 4) != (got.FromLine == 1) {
			t.Errorf("%s: %s", c[0], text)
		}
	}
}

func TestEditOfPassage(t *testing.T) {
	wiki := wikiWithHandbook()
	text, failed := wiki.call(t, toolCall("edit", `{"path":"Handbook","replace":"**own** ","text":""}`))
	var saved struct {
		Text string
		Base []string
	}
	err := json.Unmarshal([]byte(wiki.body), &saved)
	if failed || err != nil || saved.Text != strings.Replace(handbook, "**own** ", "", 1) || strings.Join(saved.Base, "") != head {
		t.Errorf("%s: %s", text, wiki.body)
	}
}

func TestToolsThatWrite(t *testing.T) {
	for _, c := range [][3]string{
		{"edit", `{"path":"Fresh.md","text":"t","base":[]}`, "pages/Fresh"},
		{"comment", `{"path":"Handbook","text":"t","quote":"We own two boats."}`, "comments/Handbook"},
	} {
		wiki := wikiWithHandbook()
		text, failed := wiki.call(t, toolCall(c[0], c[1]))
		if failed || wiki.last.URL.Path != route.V1+c[2] {
			t.Errorf("%s: %s at %s", c[1], text, wiki.last.URL)
		}
	}
}

func TestMistakesChangeNothing(t *testing.T) {
	whole, _ := json.Marshal(handbook)
	for _, c := range [][3]string{
		{"edit", `{"path":"Handbook","text":" \n","base":["h1"]}`, "would be empty"},
		{"edit", `{"path":"Handbook","text":"","replace":` + string(whole) + `}`, "would be empty"},
		{"edit", `{"path":"Handbook","text":"t","replace":""}`, "it is empty"},
		{"edit", `{"path":"Handbook","text":"t","replace":"One."}`, "several times"},
		{"edit", `{"path":"Handbook","text":"t","replace":"Two."}`, "does not have"},
		{"comment", `{"path":"Handbook","text":"t","quote":"three boats"}`, "does not have"},
		{"read", `{"path":"Handbook","section":"code"}`, `"Spares" (line 14)`},
		{"read", `{"path":"Handbook","from_line":21}`, "1 to 20"},
		{"read", `{"path":"None"}`, "call edit"},
	} {
		wiki := wikiWithHandbook()
		text, failed := wiki.call(t, toolCall(c[0], c[1]))
		if !failed || !strings.Contains(text, c[2]) || wiki.last != nil && wiki.last.Method != http.MethodGet {
			t.Errorf("%s: %s", c[1], text)
		}
	}
}
