package dokuwiki

import (
	"bytes"
	"compress/gzip"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
	"github.com/erwik/erwik/wiki/importer/oldwiki/oldwikitest"
	"github.com/erwik/erwik/wiki/page"
)

// folderOf returns files from pairs of a name and a text, which is compressed if the name says so.
func folderOf(pairs ...string) fstest.MapFS {
	files := fstest.MapFS{}
	for pair := range slices.Chunk(pairs, 2) {
		content := []byte(pair[1])
		if strings.HasSuffix(pair[0], ".gz") {
			var b bytes.Buffer
			z := gzip.NewWriter(&b)
			io.WriteString(z, pair[1])
			z.Close()
			content = b.Bytes()
		}
		files[pair[0]] = &fstest.MapFile{Data: content}
	}
	return files
}

func read(t *testing.T, files fstest.MapFS, conf ...string) *oldwikitest.Wiki {
	t.Helper()
	w := oldwikitest.New(t, "")
	if err := Read(t.Context(), files, ".", folderOf(conf...), w.Wiki, func(int, int) {}); err != nil {
		t.Fatal(err)
	}
	return w
}

func want(t *testing.T, got, want string) {
	t.Helper()
	if got, want = strings.TrimSpace(got), strings.TrimSpace(want); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestFind(t *testing.T) {
	for names, wanted := range map[string]string{
		"pages/a.txt meta/a.changes":                   ".",
		"doku.php data/pages/a/b.txt data/media/a.png": "data",
		"w/doku.php w/data/pages/a.txt w/data/attic/a": "w/data",
		"pages/a.md pages/b.txt media/a.png":           "",
		"conf/interwiki.conf data/pages/a.txt":         "data",
		"w/conf/local.php w/data/pages/a.txt":          "w/data",
		"conf/nginx.conf data/pages/a.txt":             "",
		"conf/local.php data/pages/a.md":               "",
		"pages/a.txt":                                  "",
		"notes.md old/pages/a.txt old/meta/a.changes":  "",
	} {
		files := fstest.MapFS{}
		for name := range strings.FieldsSeq(names) {
			files[name] = &fstest.MapFile{}
		}
		if got, _ := Find(files); got != wanted {
			t.Errorf("%s: got %q, want %q", names, got, wanted)
		}
	}
}

// examples are markup in the namespace "club" and its Markdown, in which ´ stands for a backtick.
var examples = [][2]string{
	{"====== A //b ======\ntext\n===== C ==\n**bold** //slanted// ''code''", "# A //b\n\ntext\n\n## C\n\n**bold** *slanted* ´code´"},
	{"text\n   * one\\\\\n\t\t*two\n  * three\n  - four\nafter", "text\n\n- one\n  - two\n- three\n\n1. four\n\nafter"},
	{"[[Grüße & Möwen]] [[:Start|top]] [[..:start#A_b]]", "[Grüße & Möwen](/club/gruesse_moewen) [[start|top]] [[start#A b|A_b]]"},
	{"[[boats:]] [[.sub:New Page]] [[:中文]]", "[[boats/boats|boats]] [New Page](/club/sub/new_page) [[中文]]"},
	{"[[wp>Sea gull]] [[ann@example.org]] [[own>x|y]]", "[Sea gull](https://en.wikipedia.org/wiki/Sea_gull) [ann@example.org](mailto:ann@example.org) y ´own>x´"},
	{"See http://example.org/a__b, and //this//.", "See [http://example.org/a\\_\\_b](http://example.org/a__b), and *this*."},
	{"{{ Map.PNG?200x100 |The map}} {{:plan.pdf}} [[start|{{map.png}}]]", "![The map|200](/club/map.png) [plan.pdf](/plan.pdf) [![map.png](/club/map.png)](/club/start)"},
	{"a((see [[:start]])) %%**b**%% <nowiki>[[c]]</nowiki>", "a[^1] \\*\\*b\\*\\* \\[\\[c]]\n\n[^1]: see [[start]]"},
	{"run\n  if [[ a ]]\n    b\n<code bash x.sh>\n  * c\n</code>", "run\n\n´´´\nif [[ a ]]\n  b\n´´´\n\n´x.sh´\n\n´´´bash\n  * c\n´´´"},
	{"<box red|Hint>a** b **c</box>", "> Hint\n>\n> a **b** c"},
	{"__a__ **__b__** ''__c__''((__d__))", "<u>a</u> **<u>b</u>** ´c´[^1]\n\n[^1]: <u>d</u>"},
	{
		`''git push --force "a"'' ''see [[:start]]'' <ann@example.org>`,
		`´git push --force "a"´ ´see´ [[start]] [ann@example.org](mailto:ann@example.org)`,
	},
	{"a <del>b\n\n  * c\n  * d</del> e", "a ~~b~~\n\n- ~~c~~\n- ~~d~~ e"},
	{"<del>a\n\n<del>b</del>", "\\<del>a\n\n~~b~~"},
	{"^ A ^ B ^\n|c|{{tag>in_work}}|", "---\ntags: [\"in-work\"]\n---\n\n| A | B |\n|---|---|\n| c | in work |"},
	{"It is {{tag>a b}}.\n{{tag>c}} {{tag>a}}", "---\ntags: [\"a\", \"b\", \"c\"]\n---\n\nIt is a, b."},
	{"> one\n> two\n>> three", "> one\n>\n> two\n>\n> > three"},
	{"{{tag>boats sea}}{{page>other}} ~~NOTOC~~", "---\ntags: [\"boats\", \"sea\"]\n---\n\n´{{page>other}}´"},
	{"text\n^ A ^ B ^\n| [[:start|s]] | **b** | \n", "text\n\n| A | B |\n|---|---|\n| [[start\\|s]] | **b** |"},
	{
		"| wide ||\n| a | b |\n| ::: | c |",
		"<table>\n<tr>\n<td colspan=\"2\">wide</td>\n</tr>\n" +
			"<tr>\n<td rowspan=\"2\">a</td>\n<td>b</td>\n</tr>\n<tr>\n<td>c</td>\n</tr>\n</table>",
	},
}

func TestHiddenWordsAreCounted(t *testing.T) {
	w := read(t, folderOf("pages/a.txt", "</WRAP>a <wrap hide>b</wrap>\n<WRAP left hide>\n  * <wrap em>c</wrap>\n\nd\n</WRAP>\ne"))
	want(t, w.Histories(t)["a"][0].Text, "a b\n\n- c\n\nd e")
	want(t, w.Lines(), "a drops 1 layouts of boxes\na drops 3 the hiding of words, so that pages show them")
}

func FuzzMarkup(f *testing.F) {
	for _, example := range examples {
		f.Add(example[0])
	}
	f.Add("- [a](b) `c`\n  ```d\n  e\n  ```\n| f |\n|---|")
	var sites []*site
	for syntax := range formatStarts {
		s := defaultSettings()
		s["syntax"] = syntax
		sites = append(sites, newSite(oldwikitest.New(f, "").Wiki, s))
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, site := range sites {
			if _, err := site.Visible(nil, text); err != nil {
				t.Error(err)
			}
			d := draft.New(func(markup string) (string, error) { return markup, nil })
			converted, err := d.Markdown(site.Convert(d, &oldwiki.Page{Title: "a:b"}, draft.Clean(text)))
			if err == nil && page.CheckText([]byte(converted)) != nil {
				t.Errorf("%q is no page", converted)
			}
		}
	})
}

func FuzzChanges(f *testing.F) {
	f.Add("100\t192.0.2.7\tC\ta\tann\tcreated\t\n200\t::1\tD\ta\n", "a.100.txt")
	f.Fuzz(func(t *testing.T, log, old string) {
		w := oldwikitest.New(t, "")
		files := folderOf("pages/a.txt", "now", "meta/a.changes", log, "attic/a.100.txt", old)
		if err := Read(t.Context(), files, ".", folderOf(), w.Wiki, func(int, int) {}); err != nil {
			return
		}
		revisions, err := w.Revisions(w.Pages[0])
		if err != nil || revisions[len(revisions)-1].Text.Size != int64(len("now")) || len(w.Pages[0].ID(revisions[0])) != 64 {
			t.Errorf("revisions %v, %v", revisions, err)
		}
	})
}
