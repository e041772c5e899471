package fromhtml_test

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/fromhtml"
)

func TestShapes(t *testing.T) {
	row := func(cell string) string { return "<table><tr><td>a<td>" + cell + "</table>" }
	kept := func(cell string) string {
		return "<table>\n<tr>\n<td>a</td>\n<td>\n\n" + cell + "\n\n</td>\n</tr>\n</table>"
	}
	docs := func(level, words string) string {
		return `<ul class="c1 lst-kix_a1-` + level + `"><li>` + words + "</ul>"
	}
	for _, tt := range []struct{ name, html, want string }{
		{"box beside words", `<ul><li><span><span role=checkbox aria-checked=true></span></span><div><p>a</p></div></ul>`, "- [x] a"},
		{"box in a label", `<ul><li data-checked=false><label><input type=checkbox><span></span></label><div><p><b>a</b></div></ul>`, "- [ ] **a**"},
		{"box in a block", `<ul><li><div><input type=checkbox></div>a<ul><li><input type=checkbox><p>b</ul></ul>`, "- [ ] a\n  - [ ] b"},
		{"own warning", `<div class="callout warn"><b>Take <i>care</i></b><p>a</div>`, "> [!warning] Take *care*\n>\n> a"},
		{"own folded warning", `<details class="callout bad"><summary>T</summary><p>a</details>`, "> [!danger]- T\n>\n> a"},
		{"Outline", `<div class="notice-block tip"><div class=icon><svg></svg></div><div class=content><p>a</div></div>`, "> [!tip]\n>\n> a"},
		{"Docmost", `<div data-type=callout data-callout-type=danger><p>a</div>`, "> [!danger]\n>\n> a"},
		{"BookStack", `<p class="callout success"><b>a</b> b</p>`, "> [!success]\n>\n> **a** b"},
		{"Sphinx", `<div class="admonition note"><p class=admonition-title>Note<p>a</div>`, "> [!note]\n>\n> a"},
		{"no box", `<div class="author-info">a</div><div class=alert>b</div>`, "a\n\nb"},
		{"language around code", `<div data-language=mermaidjs><pre><code>pie</code></pre></div>`, "```mermaid\npie\n```"},
		{"class around code", `<div class="highlight-python"><div class=highlight><pre>a</pre></div></div>`, "```python\na\n```"},
		{"language of a text", `<div data-language=de><p>a</p><pre>b</pre></div>`, "a\n\n```\nb\n```"},
		{"highlight", `a <mark>b</mark>`, "a ==b=="},
		{"embedded page", `<div class=embed><a class="wikilink from" href=p.html>Plan</a><p>a</div>`, "![[Team/Plan]]"},
		{"indented code in a cell", row("<pre>b:\n\n  c | d</pre>"), kept("```\nb:\n\n  c | d\n```")},
		{"nested list in a cell", row("<ol><li>b<ul><li><input type=checkbox>c</ul></ol>"), kept("1. b\n   - [ ] c")},
		{"flat list in a cell", row("<ul><li>b<li>c</ul>"), "| a | • b<br>• c |\n|---|---|"},
		{"flat list beside a nested one", row("<ul><li>b</ul><td><ul><li>c<ul><li>d</ul></ul>"), kept("- b\n\n</td>\n<td>\n\n- c\n  - d")},
		{"flat list beside merged cells", row("<ul><li>b<li>c</ul><td colspan=2>d."), kept("- b\n- c\n\n</td>\n<td colspan=\"2\">\n\nd.")},
		{"levels of Google Docs", docs("0", "a") + docs("1", "b") + docs("2", "c") + docs("0", "d"), "- a\n  - b\n    - c\n- d"},
	} {
		d, err := fromhtml.Paste([]byte(tt.html))
		if err != nil {
			t.Fatal(err)
		}
		got, err := d.Markdown(names)
		if err != nil || strings.TrimSpace(got) != tt.want || len(d.Dropped) > 0 {
			t.Errorf("%s: got %q, want %q; dropped %v, %v", tt.name, got, tt.want, d.Dropped, err)
		}
	}
}

func TestColorsOfCellsAreCounted(t *testing.T) {
	for row, want := range map[string]int{
		`<tr><td data-highlight-colour="#ffebe6"><td class="highlight-red"><td class=x1>`:     3,
		`<tr bgcolor=green><td><td style="background: #FFF">`:                                 1,
		`<tr><td style="background-color: rgb(255, 0, 0)"><td bgcolor="#fcc">`:                2,
		`<tr><th bgcolor=red><td style="background: rgba(0, 0, 0, 0)"><td bgcolor=lightgrey>`: 0,
	} {
		d, err := fromhtml.Paste([]byte("<style>.x1 {background:yellow}</style><table>" + row))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := d.Markdown(names); err != nil || d.Dropped["colors of cells"] != want {
			t.Errorf("%s drops %v, want %d: %v", row, d.Dropped, want, err)
		}
	}
}

func TestAttachmentsMacro(t *testing.T) {
	d, err := fromhtml.Read([]byte(`<div class=wiki-content><table><tr class=attachment-row data-attachment-id=m>` +
		`<td><a class=filename href="/download/Map.pdf">Map</a></table></div>` +
		`<div class=pageSection><h2 id=attachments>Attachments</h2><a href=m.pdf>Map.pdf</a></div>`))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := d.Markdown(names); got != "[Map](/m.pdf)\n" {
		t.Errorf("got %q, %v", got, err)
	}
}
