package inventory

import (
	"cmp"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/importer/report"
)

// cleaned has "" for a text that stays.
var cleaned = map[string]string{
	"<head>\n  <title>T</title>\n  <meta a=\"b\" />\n</head>\na": "\na",
	"<title> a <title>T</title>":                                 "<title> a ",
	"`<style>` a\n\n<style>\np {}\n</style>":                     "`<style>` a\n\n",
	"!!! note\n    <label for=a>名字</label>":                      "!!! note\n    名字",
	"<input type=checkbox><label for=a>![](a.png)</label>":       "![](a.png)",
	"<input type=checkbox><label for=a>Done</label>":             "<input type=checkbox>Done",
	"<img src={require('./a.png').default} width={30} />":        `<img src="./a.png" width="30" />`,
	"<img src={useBaseUrl('img/a.png')} style={{a: 'b'}} />":     `<img src="/img/a.png" />`,
	"<img src={unknown} />":                                      "",
	"<name>, <label>, <link>, <time of day>, \\<meta a=b>":       "",
	"```\n<meta a=b>\n```\n\n    <meta a=b>\n\n`a\n<meta a=b>`":  "",
	"---\ntitle: <meta a=b>\n---\n<pre><meta a=b></pre>":         "",
	"<script src=a> never ends":                                  "",
}

func TestClean(t *testing.T) {
	for text, want := range cleaned {
		if got, _, err := cleanSiteHTML(t.Context(), report.NewLossMeter(), text); err != nil || got != cmp.Or(want, text) {
			t.Errorf("%q becomes %q, %v", text, got, err)
		}
	}
}

func FuzzCleanLeavesCode(f *testing.F) {
	for text := range cleaned {
		f.Add(text)
	}
	meter := report.NewLossMeter()
	f.Fuzz(func(t *testing.T, text string) {
		const code = "```\n<head><meta a=b>\n```\n"
		got, _, err := cleanSiteHTML(t.Context(), meter, code+text)
		if err != nil || !strings.HasPrefix(got, code) {
			t.Errorf("got %q, %v", got, err)
		}
	})
}
