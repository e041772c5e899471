//go:build foreign

package dokuwiki

import (
	"fmt"
	"slices"
	"testing"

	"github.com/erwik/erwik/wiki/importer/oldwiki/oldwikitest"
)

func TestEveryInlineInEveryContainer(t *testing.T) {
	words := []oldwikitest.Inline{
		{Markup: "@", Text: "@"},
		{Markup: `@ -- "a"... & $5 $x$`, Text: `@ -- "a"... & $5 $x$`},
		{Markup: "<nowiki>@ *a* _b_ `c` [d](e) <f> a|b $1$ #g ==h== \\i</nowiki>", Text: "@ *a* _b_ `c` [d](e) <f> a|b $1$ #g ==h== \\i"},
		{Markup: "%%@ ^ **a**%%", Text: "@ ^ **a**"},
		{Markup: "[[rules|@]]", Element: "a", Text: "@"},
		{Markup: "[[rules#fees|@ & co]]", Element: "a", Text: "@ & co"},
		{Markup: "[[https://example.org|@]]", Element: "a", Text: "@"},
		{Markup: "https://example.org/a__b__c", Text: "https://example.org/a__b__c"},
		{Markup: "{{plan.pdf|@}}", Element: "a", Text: "@"},
		{Markup: "{{anchor:here:@}}", Text: "@"},
		{Markup: "x<sup>@</sup>", Element: "sup", Text: "@"},
		{Markup: "x<sub>@</sub>", Element: "sub", Text: "@"},
		{Markup: "<del>@</del>", Element: "del", Text: "@"},
		{Markup: "<color red>@</color>", Text: "@"},
	}
	formats := []oldwikitest.Inline{
		{Markup: "''@ | a^b''", Element: "code", Text: "@ | a^b"},
		{Markup: "//@//", Element: "em", Text: "@"},
		{Markup: "a**@**b", Element: "strong", Text: "@"},
		{Markup: `''@ --force "a"''`, Element: "code", Text: `@ --force "a"`},
		{Markup: "''%%@ *a* _b_ `c` [d](e) <f> a|b $1$ #g ==h== \\i%%''", Element: "code", Text: "@ *a* _b_ `c` [d](e) <f> a|b $1$ #g ==h== \\i"},
		{Markup: `''make\\ make @''`, Element: "code", Text: "make @"},
		{Markup: "<code>@ | b ^ c</code>", Text: "@ | b ^ c"},
	}
	notes := []oldwikitest.Inline{
		{Markup: "a((@))(b)", Text: "(b)"},
	}
	blocks := []string{
		"§",
		"a\n§\nb",
		"  * §",
		"  - a\n    * §",
		"> §",
		"> a\n>> §",
		"^ § ^ b ^",
		"^ a ^ b ^\n| c | § |",
		"| a ||\n| b | § |",
		"<note>§</note>",
		"<WRAP>\n§\n</WRAP>",
	}
	crossings := slices.Concat(
		oldwikitest.Cross(1, blocks, slices.Concat(words, formats, notes)),
		oldwikitest.Cross(2, []string{"a((§ b))"}, slices.Concat(words, formats)),
		oldwikitest.Cross(3, []string{"''a §''", "**a § b**", "__a § b__"}, slices.Concat(words, notes)),
	)
	pairs := []string{"pages/rules.txt", "== Fees =="}
	for i, c := range crossings {
		pairs = append(pairs, fmt.Sprintf("pages/%d.txt", i), c.Source)
	}
	for _, syntax := range []string{"dw", "dw+md"} {
		t.Run(syntax, func(t *testing.T) {
			read(t, folderOf(pairs...), "local.php", php("syntax", syntax)).CheckCrossings(t, crossings)
		})
	}
}
