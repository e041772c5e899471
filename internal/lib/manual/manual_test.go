package manual

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func TestGuidesAndSections(t *testing.T) {
	files := fstest.MapFS{
		"README.md":       {Data: []byte("# Manual\n| I want to | read |\n| try it | [The lab](operate/mesh.md#the-lab) |\n## Use\n| page | topics |\n| [A mesh](operate/mesh.md) | joining |\n")},
		"operate/mesh.md": {Data: []byte("# Mesh\n## The `lab`\n```sh\n# no heading\n```\n### More\nSee [the unit](../../deploy/a.service#x).\n## Next\n")},
	}
	guide, _ := Read(files, Topic("docs/Mesh.md"))
	want := "## The `lab`\n```sh\n# no heading\n```\n### More\nSee the unit (`deploy/a.service` in erwik's source).\n"
	if got := Section(guide, "the-lab"); got != want {
		t.Errorf("the section is %q", got)
	}
	if got := Section(guide, "no-heading"); got != "" {
		t.Errorf("a comment in code begins the section %q", got)
	}
	if _, found := Read(files, "../mesh"); found {
		t.Error("a path is a topic")
	}
	if got := Contents(files); !reflect.DeepEqual(got, []Part{{"Use", []Guide{{"mesh", "A mesh", "joining"}}}}) {
		t.Errorf("the contents are %v", got)
	}
	if got := Tasks(files); !reflect.DeepEqual(got, []Task{{"try it", Path + "/mesh#the-lab"}}) {
		t.Errorf("the tasks are %v", got)
	}
	if got := Command(Path + "/mesh#the-lab"); got != "erwik help mesh.md#the-lab" {
		t.Errorf("the command is %q", got)
	}
}

func smallManual() fstest.MapFS {
	return fstest.MapFS{
		"README.md":        {Data: []byte("| forget it | [B](use/b.md#https) |\n## Use\n| [B](use/b.md) | x |\n| [A](reference/cli.md) | x |\n")},
		"use/b.md":         {Data: []byte("# Upgrading\n## HTTPS\n```sh\n# restic\n```\n## A lost `password`\nReset it.\n")},
		"reference/cli.md": {Data: []byte("# Limits\n## HTTP\n## E-mail\n## Passwords\n" + strings.Repeat("## Row\n", maxMatches+1))},
	}
}

func addressesOf(matches []Heading) string {
	var addresses []string
	for _, match := range matches {
		addresses = append(addresses, strings.TrimPrefix(match.Address, Path+"/"))
	}
	return strings.Join(addresses, " ")
}

func TestSearch(t *testing.T) {
	for query, want := range map[string]string{
		"upgrade":                     "b b#https b#a-lost-password",
		"https":                       "b#https",
		"PASSWORDS":                   "b#a-lost-password cli#passwords",
		"password limit other":        "cli#passwords",
		"password other":              "b#a-lost-password cli#passwords",
		"how do I reset my password?": "b#a-lost-password cli#passwords",
		"reset lost key":              "b#a-lost-password",
		"email":                       "cli#e-mail",
		"forget":                      "b#https",
		"word":                        "",
		"restic":                      "b#https",
		"the ?":                       "",
		strings.Repeat("https ", 100): "",
	} {
		matches, more := NewSearcher(smallManual()).Search(query)
		if got := addressesOf(matches); got != want || more {
			t.Errorf("%q finds %q (more: %v), want only %q", query, got, more, want)
		}
	}
	if matches, more := NewSearcher(smallManual()).Search("row"); len(matches) != maxMatches || !more {
		t.Errorf("got %d matches (more: %v), want %d and more", len(matches), more, maxMatches)
	}
}

func TestSearchPrefersHeadingsToTexts(t *testing.T) {
	files := smallManual()
	files["use/b.md"].Data = []byte("# Accounts\n## Stop\nClose the wiki, close it.\n## Links\nSee [there](#close-a-wiki).\n## Close a wiki\n")
	matches, _ := NewSearcher(files).Search("close a wiki")
	want := []Heading{
		{Title: "Accounts", Text: "Close a wiki", Address: Path + "/b#close-a-wiki"},
		{Title: "Accounts", Text: "Stop", Address: Path + "/b#stop"},
	}
	if !slices.Equal(matches, want) {
		t.Errorf("got %v, want %v", matches, want)
	}
}

func TestSearchRanks(t *testing.T) {
	files := smallManual()
	files["use/b.md"].Data = []byte("# B\n## Pictures\n## Images\n## Copies\n## Running\n## Lock a page\n## Rules\n### Locks\n")
	for query, want := range map[string]string{
		"image": "b#images b#pictures",   // the word itself before its synonym
		"lock":  "b#lock-a-page b#locks", // a task before a rule
		"copy":  "b#copies",
		"run":   "b#running",
	} {
		if matches, _ := NewSearcher(files).Search(query); addressesOf(matches) != want {
			t.Errorf("%q finds %q, want %q", query, addressesOf(matches), want)
		}
	}
}

// TestSearchAnswersQuestions: in the real manual, the first match is on the page with the answer.
func TestSearchAnswersQuestions(t *testing.T) {
	questions, err := os.ReadFile("testdata/questions.txt")
	if err != nil {
		t.Fatal(err)
	}
	searcher := NewSearcher(os.DirFS("../../../docs"))
	for line := range strings.Lines(string(questions)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		line, isKnownMiss := strings.CutPrefix(line, "? ")
		query, answers, _ := strings.Cut(line, ":")
		matches, _ := searcher.Search(query)
		first := addressesOf(matches[:min(len(matches), 1)])
		topic, _ := split(first)
		if slices.ContainsFunc(strings.Fields(answers), func(answer string) bool { return answer == first || answer == topic }) {
			continue
		}
		report := t.Errorf
		if isKnownMiss {
			report = t.Logf
		}
		report("%q finds %q first, want one of %q", query, first, strings.Fields(answers))
	}
}

func TestLinksToInternalsNameTheirFile(t *testing.T) {
	files := fstest.MapFS{"use/b.md": {Data: []byte("See [merges](../internals/merge.md#x).")}}
	if got, _ := Read(files, "b"); got != "See merges (`docs/internals/merge.md` in erwik's source)." {
		t.Errorf("the guide is %q", got)
	}
}

func TestText(t *testing.T) {
	files := smallManual()
	for anchor, want := range map[string]string{
		"http":    "## HTTP\n",
		"":        string(files["reference/cli.md"].Data),
		"unknown": "",
	} {
		if got := Text(files, "cli", anchor); got != want {
			t.Errorf("cli#%s is %q, want %q", anchor, got, want)
		}
	}
}
