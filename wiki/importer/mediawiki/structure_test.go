package mediawiki

import (
	"strings"
	"testing"
)

func TestConditions(t *testing.T) {
	for source, wanted := range map[string]string{
		"{{#if: |a|b}} {{#IF: x | a=b }} {{#if:{{Gone}}|c}}":                         "b a=b c",
		"{{#ifeq:01|1.0|a|b}} {{#ifeq:x|X|a|b}} {{#ifeq:&amp;|&|a}}":                 "a b a",
		"{{#switch:b|a=1|b|c=2|3}} {{#switch:z|a=1|3}} {{#switch:z|#default=4|a=1}}": "2 3 4",
		"a{{#switch:z|a=1}} {{#switch:|=b|c}} {{#switch:{{lc:X}}|x=c}}":              "a b c",
		"{{#ifexist:A|a|b}} {{#ifexist:Z|a|b}} {{#ifeq:{{NAMESPACE}}|{{ns:0}}|c}}":   "a b c",
		"a {{#ifeq:{{#time:Y}}|2020|b|c}}":                                           `a \[#ifeq: \[#time: Y]; 2020; b; c]`,
		"{{Old|May}} {{Old}}":                                                        "Withdrawn in May. Withdrawn.",
		"{|\n! a !! b\n{{Row|c}}\n{{Row}}\n|}":                                       "| a | b |\n|---|---|\n| c | d |",
		"{{Mixed|a|who=Ann}}":                                                        `Ask a \[#invoke: M; f] \[Mixed: who = Ann]`,
	} {
		w := wikiOf(t, "A", source,
			"Template:Old", "Withdrawn{{#if:{{{1|}}}|&#32;in {{{1}}}}}.",
			"Template:Row", "{{#if:{{{1|}}}|\n{{!}}-\n{{!}} {{{1}}} {{!}}{{!}} d}}",
			"Template:Mixed", "Ask {{{1}}} {{#invoke:M|f}}")
		want(t, w.Histories(t)["A"][0].Text, wanted)
	}
}

func TestUnknownAndSloppyTags(t *testing.T) {
	for _, tt := range []struct{ source, text, counted string }{
		{"<bash>\n# a ''\n{{b}} <!-- c --> &amp;\n</bash>", "```bash\n# a ''\n{{b}} <!-- c --> &amp;\n```", "1 effects of the tag <bash>"},
		{"<Map zoom=2>\na\n</Map>", "```map\n<Map zoom=2>\na\n</Map>\n```", "1 effects of the tag <map>"},
		{"a <key>b</key> <name>", `a \<key>b\</key> \<name>`, "1 effects of the tag <key>"},
		{"<tabber>\n[[A]]\n</tabber>", `\<tabber> [[A]] \</tabber>`, "1 effects of the tag <tabber>"},
		{"<pre>\n<x>\na\n</x>\n</pre>", "```\n<x>\na\n</x>\n```", ""},
		{"<span style=\"color:red>a</span>\n\n<div class='x>b</div>\n\nc", "a\n\nb\n\nc", ""},
		{"<span style=\"text-decoration:line-through>a</span> b", "~~a~~ b", ""},
		{"<table><tr><td>\n  a</td>\n<td>b</td></tr></table>", "| a | b |\n|---|---|", ""},
		{"[//example.org/a b]", "[b](https://example.org/a)", ""},
		{"{|\n|- bgcolor=red\n| a\n| style=\"background:#fff\" | b\n|}", "| a | b |\n|---|---|", "1 colors of cells"},
	} {
		w := wikiOf(t, "A", tt.source)
		want(t, w.Histories(t)["A"][0].Text, tt.text)
		if lines := w.Lines(); !strings.Contains(lines, tt.counted) || strings.Contains(lines, "loses") {
			t.Errorf("%q: %s", tt.source, lines)
		}
	}
}
