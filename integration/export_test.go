package integration

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/testsize"
)

// An import would guess something about each of these, or a file system would mind it.
var (
	awkwardNames = []string{
		"_drafts", "Plan " + strings.Repeat("ab", 16), "what?", "a:b", `a\b`, "100%", "%2E", "%3F", "--", "-rf", "CON", "HEAD", "end.",
		"Größe", "größe", "会议记录", "a#b", "~lock", "index", "attachments", "x.markdown", "🙂 [1]", "Imported", "index.md", "index.png",
	}
	awkwardEndings = []string{".html", "_12.html", ".docx", ".mdx", ".MD", ".csv", ".zip", "~", ".tmp", ".swp", ".icloud", ".png"}
	awkwardTexts   = []string{
		"", "no line end", "import Tabs from './tabs'\n\n<Tabs/>\n", "![a](/.attachments/a.png =500x)\n", "<aside>\n💡 x\n</aside>\n",
		"<title>Load test</title><svg></svg>", "[[_drafts/x]] [a](../b.md)  \n\n\n", "a,b\n1,2\n",
	}
)

// randomWiki fills a node.
type randomWiki struct {
	*rand.Rand
	node  *harness.Node
	names map[string][]string // of the pages in each folder
}

func (w *randomWiki) pick(from []string) string { return from[w.IntN(len(from))] }

func (w *randomWiki) send(method, resource string, body []byte) {
	w.node.T.Helper()
	header := w.node.OperatorHeader()
	maps.Copy(header, harness.JSONBody)
	status, response, err := w.node.Do(method, "/-/api/v1/"+resource, header, strings.NewReader(string(body)))
	if err != nil || status/100 != 2 || harness.Contains(response, `"failed"`) {
		w.node.T.Fatalf("%s %s: %d %s, %v", method, resource, status, response, err)
	}
}

// add adds a page and a file, unless their name is taken.
func (w *randomWiki) add() {
	folder := w.pick([]string{"", w.pick(awkwardNames), w.pick(awkwardNames[:3]) + "/" + w.pick(awkwardNames[:3])})
	name := w.pick(awkwardNames)
	if slices.Contains(w.names[folder], name) {
		return
	}
	w.names[folder] = append(w.names[folder], name)
	item := api.ImportItem{
		Path: path.Join(folder, name), Text: w.pick(awkwardTexts),
		Author: w.pick([]string{"ann", "Zoë O'Neil", "李"}), Time: time.Unix(1e9+w.Int64N(5e8), 0),
	}
	body, err := json.Marshal(api.ImportRequest{ImportOptions: api.ImportOptions{Source: "test"}, Items: []api.ImportItem{item}})
	harness.NoError(w.node.T, err)
	w.send("POST", "import/items", body)
	query := url.Values{
		"source": {"test"}, "author": {item.Author}, "time": {item.Time.Format(time.RFC3339)},
		"sha256": {fmt.Sprintf("%x", sha256.Sum256([]byte(item.Text)))},
	}
	w.send("PUT", "import/files/"+url.PathEscape(item.Path+w.pick(awkwardEndings))+"?"+query.Encode(), []byte(item.Text))
}

func (w *randomWiki) arrange() {
	var request api.ArrangeRequest
	for folder, names := range w.names {
		request.Folders = append(request.Folders, api.FolderOrder{Folder: folder, Names: names})
	}
	body, err := json.Marshal(request)
	harness.NoError(w.node.T, err)
	w.send("PUT", "order", body)
}

// describeWiki returns a line for each page, file and order.
func describeWiki(n *harness.Node) (lines []string) {
	var pages api.List[api.PageItem]
	var files api.List[api.File]
	var orders api.List[api.FolderOrder]
	harness.NoError(n.T, n.Get("pages?order=name&limit=1000", &pages))
	harness.NoError(n.T, n.Get("files?limit=1000", &files))
	harness.NoError(n.T, n.Get("order", &orders))
	for _, listed := range pages.Items {
		var p api.Page
		harness.NoError(n.T, n.Get("pages/"+url.PathEscape(listed.Path), &p))
		lines = append(lines, fmt.Sprintf("page %q %q %s %v", p.Path, p.Text, p.Author, p.Time))
	}
	for _, f := range files.Items {
		lines = append(lines, fmt.Sprintf("file %q %s %s %v", f.Path, f.SHA256, f.Author, f.Time))
	}
	for _, o := range orders.Items {
		lines = append(lines, fmt.Sprintf("order %q", o))
	}
	return lines
}

// TestExportComesBackWhole exports random wikis twice to one folder, and imports that into a new wiki.
func TestExportComesBackWhole(t *testing.T) {
	t.Parallel()
	for seed := range testsize.Pick[uint64](t, 2, 4) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			first, second := harness.NewNode(t, "first").Start().AwaitReady(), harness.NewNode(t, "second").Start().AwaitReady()
			w := &randomWiki{Rand: rand.New(rand.NewPCG(seed, 0)), node: first, names: map[string][]string{}}
			for range 60 {
				w.add()
			}
			w.arrange()
			dir, at := t.TempDir(), "--node=http://"+first.Address
			first.Command("export", at, dir)
			first.Command("page", "rm", at, "--", w.names[""][0])
			first.Command("page", "mv", at, "--", w.names[""][1], "Renamed")
			first.Command("export", at, dir, fmt.Sprint("--prune=", seed%2 == 0))
			second.MustOperate("import", dir)

			want, got := describeWiki(first), describeWiki(second)
			if len(want) < 60 {
				t.Fatalf("the wiki has only %q", want)
			}
			for _, line := range slices.Concat(want, got) {
				if !slices.Contains(want, line) || !slices.Contains(got, line) {
					t.Errorf("only one wiki has %s", line)
				}
			}
		})
	}
}

// TestZipComesBackWhole imports the zip of a page into a new wiki.
func TestZipComesBackWhole(t *testing.T) {
	t.Parallel()
	first, second := harness.NewNode(t, "first").Start().AwaitReady(), harness.NewNode(t, "second").Start().AwaitReady()
	w := &randomWiki{node: first, names: map[string][]string{"Top": awkwardNames}}
	for _, name := range awkwardNames {
		w.send("PUT", "pages/Top/"+url.PathEscape(name), []byte(`{"text": "![[plan.png]]", "author": "ann"}`))
	}
	first.PutFile("Top/plan.png", []byte(strings.Repeat("several chunks", 100_000)))
	w.arrange()
	_, packed, err := first.Do("GET", "/-/export/Top", nil, nil)
	harness.NoError(t, err)
	file := filepath.Join(t.TempDir(), "Top.zip")
	harness.NoError(t, os.WriteFile(file, packed, 0o600))
	second.MustOperate("import", file)
	if want, got := describeWiki(first), describeWiki(second); !slices.Equal(got, want) {
		t.Errorf("imported:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestExportFailsForAConflict(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("Plan", "We meet on Monday.\n")
	n.Expect("PUT", "/-/api/v1/pages/Plan", `{"text": "We meet on Friday.\n", "keep_both": true}`, "200")
	dir := t.TempDir()
	n.WantOutput(1, `(?s)"Plan" is in conflict.*lacks the other versions of 1 conflict`, "export", dir)
	if text, err := os.ReadFile(filepath.Join(dir, "Plan.md")); !strings.HasPrefix(string(text), "We meet") {
		t.Errorf("the export has %q and %v, want one of the versions", text, err)
	}
}
