package mdx

import "testing"

func TestUsesComponents(t *testing.T) {
	for text, want := range map[string]bool{
		"# A\n\nimport Video from 'player'\n\n<Video />\n":        true,
		"---\nid: a\n---\n\nimport { Note } from './Note'\n":      true,
		"---\nsidebar_label: A\n---\n<iframe src=a></iframe>\n":   true,
		"---\ntags: a\n---\n<iframe src=a></iframe>\n":            false,
		"import React from 'react'\n\nis how a file begins.\n":    false,
		"---\nid: a\n---\n```\nimport A from './A'\n<A />\n```\n": false,
	} {
		if got := UsesComponents(text); got != want {
			t.Errorf("%q: %t", text, got)
		}
	}
}

func TestConvertMDX(t *testing.T) {
	for _, c := range [][2]string{
		{"<!-- ignore -->\nimport A from './A'\n\ntext", "<!-- ignore -->\ntext"},
		{"<div>\n  <iframe src=\"https://example.org\" title=\"A\"></iframe>\n</div>", "<div>\n\n  [A](<https://example.org>)\n\n</div>"},
		{"{/* styles */}\nimport a from './a.css'\n\ntext", "<!-- styles -->\ntext"},
		{"It is in <Links.Kit text='the *kit' /> now.", `It is in the \*kit now.`},
		{"- <Term text={<b>Input Selectors</b>} />", "- Input Selectors"},
		{"See <A to='/b' text={`c`} />.", "See [c](</b>)."},
		{"<Card title='A' description='b c' />", "**A** b c\n"},
		{"<Links.Redux /> stores <B></B>.", `\[Links.Redux] stores \[B].`},
		{"It needs\n<A />\nand\n<B text='c' />\ntoo.", "It needs\n\\[A]\nand\nc\ntoo."},
		{"| <Yes /> |", `| \[Yes] |`},
		{"## A<New />\n<B />\n<div><C /><D /></div>", "## A\n\n<div></div>"},
		{"export const a = {\n\ntext", "export const a = {\n\ntext"},
		{"import duties are high. {/*/} <A b=\"", "import duties are high. {/*/} <A b=\""},
	} {
		if got, _ := Convert(c[0], func(string) string { return "" }); got != c[1] {
			t.Errorf("%q: %q", c[0], got)
		}
	}
}
