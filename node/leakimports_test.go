package node

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"html"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/wiki/importer"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

const (
	notionID    = "0123456789abcdef0123456789abcdef"
	leakPicture = "GIF89a\x01\x00\x01\x00 word2x"
	leakList    = "ann,word3x\n"
)

var (
	leakPictureURL  = "data:image/gif;base64," + base64.StdEncoding.EncodeToString([]byte(leakPicture))
	leakPictureName = fmt.Sprintf("%.10x.gif", sha256.Sum256([]byte(leakPicture)))
)

// leakSource is a source with one page, which has a word in its text, in a picture and in an attached file.
type leakSource struct {
	name   string
	files  map[string]string
	top    string // the file to import, or "" for the folder
	page   string // "" is Pay
	isGit  bool
	want   []string // the names of its files in the wiki
	shared string   // the file that an open page uses too, or ""
}

func confluencePage(title, body, attachments string) string {
	return `<html><head><title>Ops : ` + title + `</title></head><body><div id="main-content" class="wiki-content group">` + body +
		`</div><div class="pageSection group"><h2 id="attachments">Attachments:</h2><div class="greybox">` + attachments + `</div></div>`
}

func mediaWikiDump(titlesAndTexts ...string) string {
	dump := "<mediawiki><siteinfo><sitename>Club</sitename></siteinfo>"
	for i := 0; i < len(titlesAndTexts); i += 2 {
		dump += fmt.Sprintf("<page><title>%s</title><revision><id>%d</id><timestamp>2020-01-01T12:00:00Z</timestamp>"+
			"<text>%s</text></revision></page>", titlesAndTexts[i], i+1, titlesAndTexts[i+1])
	}
	return dump + "</mediawiki>"
}

func leakSources() []leakSource {
	notes := map[string]string{"Pay.md": "word1x ![](img/a.gif) [[list.csv]]", "img/a.gif": leakPicture, "data/list.csv": leakList}
	return []leakSource{{
		name: "Markdown", files: notes, want: []string{"data/list.csv", "img/a.gif"},
	}, {
		name: "git", files: notes, isGit: true, want: []string{"data/list.csv", "img/a.gif"},
	}, {
		name: "MkDocs", top: "docs",
		files: map[string]string{
			"mkdocs.yml": "site_name: Ops\n", "docs/Pay.md": "word1x ![](a.gif) [list](list.csv)",
			"docs/a.gif": leakPicture, "docs/list.csv": leakList,
		},
		want: []string{"a.gif", "list.csv"},
	}, {
		name:  "MDX",
		files: map[string]string{"Pay.mdx": "word1x ![](./a.gif) [list](./list.csv)", "a.gif": leakPicture, "list.csv": leakList},
		want:  []string{"a.gif", "list.csv"},
	}, {
		name: "site",
		files: map[string]string{
			"pay.html":      `<title>Pay</title><p>word1x <img src="` + leakPictureURL + `"> <a href="data/list.csv">list</a><img src="both.gif">`,
			"open.html":     `<title>Open</title><p>Hello <img src="both.gif">`,
			"data/list.csv": leakList, "both.gif": leakPicture,
		},
		want: []string{"Pay/" + leakPictureName, "Pay/list.csv", "both.gif"}, shared: "both.gif",
	}, {
		name: "Confluence",
		files: map[string]string{
			"Pay_12.html": confluencePage("Pay", `<p>word1x <img src="attachments/12/1.gif">`,
				`<a href="attachments/12/1.gif">图 (1) #&amp;%.gif</a> <a href="attachments/12/2">Pay 1/2.md</a>`),
			"attachments/12/1.gif": leakPicture, "attachments/12/2": leakList, "attachments/12/3.csv": leakList,
		},
		want: []string{"Pay/3.csv", "Pay/Pay 1-2.md.txt", "Pay/图 (1) #&%.gif"},
	}, {
		name: "Notion",
		files: map[string]string{
			"Pay " + notionID + ".md": "# Pay\n\nword1x ![](a.gif) [list](Pay/list.csv)\n", "a.gif": leakPicture, "Pay/list.csv": leakList,
		},
		want: []string{"Pay/a.gif", "Pay/list.csv"},
	}, {
		name: "Notion in HTML",
		files: map[string]string{
			"Pay " + notionID + ".html": `<title>Pay</title><p>word1x <img src="Pay/a.gif">`,
			"Pay " + notionID + ".csv":  leakList, "Pay/a.gif": leakPicture,
		},
		want: []string{"Pay/Pay.csv", "Pay/a.gif"},
	}, {
		name: "MediaWiki", top: "dump.xml",
		files: map[string]string{
			"dump.xml":          mediaWikiDump("Pay", "word1x [[File:A.gif]] [[Media:List.csv]]", "File:A.gif", "A chart."),
			"images/0/0a/A.gif": leakPicture, "images/List.csv": leakList,
		},
		want: []string{"Pay/A.gif", "Pay/List.csv"},
	}, {
		name: "DokuWiki", page: "pay",
		files: map[string]string{"pages/pay.txt": "word1x {{a.gif}} {{list.csv}}", "media/a.gif": leakPicture, "media/list.csv": leakList},
		want:  []string{"a.gif", "list.csv"},
	}, {
		name: "Federated Wiki", top: "site.json",
		files: map[string]string{
			"site.json": `{"title": "Pay", "story": [{"id": "1", "type": "markdown", "text": "word1x [list](/assets/list.csv)"},
				{"id": "2", "type": "image", "url": "` + leakPictureURL + `"}]}`,
			"assets/list.csv": leakList,
		},
		want: []string{"Pay/" + leakPictureName, "Pay/list.csv"},
	}}
}

// writeSource adds files to the folder dir.
func writeSource(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, content := range files {
		name = filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(content), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

func (s leakSource) write(t *testing.T) (path string) {
	dir := t.TempDir()
	writeSource(t, dir, s.files)
	if s.isGit {
		git := exec.Command("sh", "-c", "git init -q && git add . && git -c user.name=ann -c user.email=a@example.org commit -qm Add")
		git.Dir = dir
		if out, err := git.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	return filepath.Join(dir, s.top)
}

// remote returns the node as an import reaches it with the rights of c.
func (c caller) remote() *importer.Remote {
	client := &apiclient.Client{URL: "http://" + c.node.Addr().String(), Key: strings.TrimPrefix(c.header.Get("Authorization"), "Bearer ")}
	return &importer.Remote{Operator: client, Editor: client}
}

func runImport(t *testing.T, node importer.Node, source, into string) *importer.Result {
	t.Helper()
	kind, err := importer.Detect(source)
	if err != nil {
		t.Fatal(err)
	}
	im, err := importer.Open(t.Context(), source, kind, importer.Options{Into: page.Name(into), Author: "ann", Progress: func(string, int, int) {}})
	if err != nil {
		t.Fatal(err)
	}
	defer im.Close()
	result, err := im.Predict(t.Context(), node)
	if err == nil {
		result, err = im.Run(t.Context(), node)
	}
	if err != nil || result.Failed > 0 {
		t.Fatalf("import into %q: %v, %+v", into, err, result)
	}
	return result
}

// namesIn lists the "pages" or "files" that c can read in folder, without the folder's name.
func (c caller) namesIn(kind, folder string) []string {
	c.t.Helper()
	type item struct{ Path string }
	list := decoded[api.List[item]](c.t, c.want(200, "GET", kind+"?prefix="+url.QueryEscape(folder+"/"), ""))
	return api.Map(list.Items, func(i item) string { return strings.TrimPrefix(i.Path, folder+"/") })
}

func (c caller) wantFiles(folder string, want ...string) {
	c.t.Helper()
	if got := c.namesIn("files", folder); !slices.Equal(got, want) {
		c.t.Errorf("%s has the files %q, want %q", folder, got, want)
	}
}

// checkImportsLeakNoWord imports each source three times: with its page closed before, closed afterwards, and closed
// afterwards without its files. A visitor gets no word, except from a file that has kept its path, and that the step which exposed it has named.
func checkImportsLeakNoWord(t *testing.T) {
	t.Parallel()
	first := startAsOperator(t, Config{})
	for _, source := range append(leakSources(), wordSources(t)...) {
		for _, when := range []string{"before", "after", "alone"} {
			into := source.name + " " + when
			t.Run(into, func(t *testing.T) {
				operator := caller{t, first.node, first.header}
				path, name := source.write(t), into+"/"+cmp.Or(source.page, "Pay")
				rule := fmt.Sprintf(`{"folder": %q, "read": ["admins"], "write": ["admins"], "attachments": %t}`, name, when != "alone")
				if when == "before" {
					operator.want(200, "PUT", "access/rules", rule)
				}
				warnings := runImport(t, operator.remote(), path, into).Warnings
				if when != "before" {
					warnings = decoded[api.Rule](t, operator.want(200, "PUT", "access/rules", rule)).Warnings
				}
				isUnexpected := func(w string) bool { return !strings.HasSuffix(w, ": "+into+"/"+source.shared) }
				if when != "after" {
					operator.wantFiles(into, source.want...)
				} else if got := operator.namesIn("files", into); len(got) != len(source.want) || slices.ContainsFunc(warnings, isUnexpected) {
					t.Errorf("got the files %q and the warnings %q, want %d below the page, and none but about %q", got, warnings, len(source.want), source.shared)
				}
				checkImported(operator, into, name, strings.Join(warnings, "\n"))
				if again := runImport(t, operator.remote(), path, into); again.Done+again.Files > 0 {
					t.Errorf("a second import gives %v, want no change", again.Outcomes)
				}
			})
		}
	}
}

var fileInPage = regexp.MustCompile(`(?:src|href)="(/-/files/[^"?]+)`)

func checkImported(operator caller, into, name, said string) {
	t := operator.t
	visitor := caller{t, operator.node, nil}
	for _, match := range fileInPage.FindAllStringSubmatch(operator.want(200, "GET", markdown.URL(name), "", "word1x"), -1) {
		operator.want(200, "GET", html.UnescapeString(match[1]), "")
	}
	for _, other := range operator.namesIn("pages", into) {
		if got := wordsAt(visitor, markdown.URL(into+"/"+other)); len(got) > 0 {
			t.Errorf("a visitor gets %s in the page %s, want no word", got, other)
		}
	}
	for _, file := range operator.namesIn("files", into) {
		file = into + "/" + file
		isOpen := visitor.send("GET", markdown.URL(page.FilesFolder+file), "").Code == 200
		if isBelow := strings.HasPrefix(file, name+"/"); isOpen == isBelow || isOpen != strings.Contains(said, file) {
			t.Errorf("a visitor gets %s: %t; want that only outside its page, and with a warning: %s", file, isOpen, said)
		}
	}
}
