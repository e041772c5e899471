package mediawiki

import (
	"slices"
	"strconv"
	"testing"

	"github.com/erwik/erwik/wiki/importer/oldwiki/oldwikitest"
)

func TestEveryInlineInEveryContainer(t *testing.T) {
	words := []oldwikitest.Inline{
		{Markup: "@", Text: "@"},
		{Markup: `@ -- "a"... &amp; $5`, Text: `@ -- "a"... & $5`},
		{Markup: "<nowiki>@ *a* _b_ `c` [d](e) <f> a|b $1$ #g ==h== \\i</nowiki>", Text: "@ *a* _b_ `c` [d](e) <f> a|b $1$ #g ==h== \\i"},
		{Markup: "{{Same|@}}", Text: "@"},
		{Markup: "{{Absent|@}}", Text: "@"},
		{Markup: "<math>|@ - y|</math>", Element: "math", Text: "$|@ - y|$"},
		{Markup: `<math>\|@\|_2 < a^*</math>`, Element: "math", Text: `$\|@\|_2 < a^*$`},
		{Markup: "<math>@ = n % net\n+ 5%</math>", Element: "math", Text: `$@ = n + 5\%$`},
		{Markup: "a<math>@</math>2", Element: "math", Text: "$@$"},
		{Markup: `<math display="block">\frac{{@}}{2}</math>`, Element: "math", Text: `$$\frac{{@}}{2}$$`},
		{Markup: "<chem>@</chem>", Element: "math", Text: `$\ce{@}$`},
		{Markup: "x<sup>@</sup>", Element: "sup", Text: "@"},
		{Markup: "<s>@</s>", Element: "del", Text: "@"},
	}
	formats := []oldwikitest.Inline{
		{Markup: "''@''", Element: "em", Text: "@"},
		{Markup: "a<b>@</b>b", Text: "a@b"},
		{Markup: `<code>@ --force "a"</code>`, Element: "code", Text: `@ --force "a"`},
		{Markup: "<code><nowiki>@ *a* _b_ `c` [d](e) <f> a|b $1$ #g ==h== \\i</nowiki></code>", Element: "code", Text: "@ *a* _b_ `c` [d](e) <f> a|b $1$ #g ==h== \\i"},
		{Markup: "<code>make<br>make @</code>", Element: "code", Text: "make @"},
		{Markup: "<syntaxhighlight inline>@ || {{b}}</syntaxhighlight>", Element: "code", Text: "@ || {{b}}"},
	}
	links := []oldwikitest.Inline{
		{Markup: "<s>http://example.org/@</s>", Element: "del", Text: "http://example.org/@"},
		{Markup: "[[Rules|@]]", Element: "a", Text: "@"},
		{Markup: "[[Rules#Fees|<i>@</i>]]", Element: "a", Text: "@"},
		{Markup: "[[Special:MyLanguage/Rules|@]]", Element: "a", Text: "@"},
		{Markup: "[https://example.org/?a=b @]", Element: "a", Text: "@"},
		{Markup: `<span id="x">@</span>`, Text: "@"},
	}
	notes := []oldwikitest.Inline{
		{Markup: "a<ref>@</ref>(b)", Text: "(b)"},
	}
	blocks := []string{
		"§",
		"== § ==",
		"* §",
		"# a\n#* §",
		"*** §",
		"; § : meaning",
		"; term : §",
		":: §",
		"<blockquote>a\n\n§</blockquote>",
		"<ol><li>§</li></ol>",
		"<div>§</div>",
		"'''a § b'''",
		"<poem>\na\n §\n</poem>",
		"{|\n! a !! b\n|-\n| c || §\n|}",
		"{|\n|+ §\n! a !! b\n|}",
		"{|\n! § !! b\n|}",
		"{|\n| a\n|\n* §\n|}",
		"{|\n| colspan=2 | a\n|-\n| b || §\n|}",
		"{|\n! a\n|\n{|\n| b || §\n|}\n|}",
		"<table><tr><td>a</td><td>§</td></tr></table>",
		"[[File:A.png|thumb|§ b]]",
		"<gallery>\nA.png|§\n</gallery>",
		"{{Same|1=§}}",
		"{{Absent|a=§}}",
		"a {{Absent|a=§}}",
		"{{Cell|1=§}}",
	}
	crossings := slices.Concat(
		oldwikitest.Cross(1, blocks, slices.Concat(words, formats, links, notes)),
		oldwikitest.Cross(2, []string{"a<ref>§</ref>"}, slices.Concat(words, formats, links)),
		oldwikitest.Cross(3, []string{"[[Rules|§]]", "[https://example.org §]"}, slices.Concat(words, formats)),
		oldwikitest.Cross(4, []string{"a\n b §", "<tt>a §</tt>"}, slices.Concat(words, links, notes)),
	)
	pairs := []string{"Rules", "== Fees ==", "Template:Same", "{{{1}}}", "Template:Cell", "{|\n| a || {{{1}}}\n|}"}
	for i, c := range crossings {
		pairs = append(pairs, strconv.Itoa(i), c.Source)
	}
	w := wikiOf(t, pairs...)
	w.CheckCrossings(t, crossings)
}
