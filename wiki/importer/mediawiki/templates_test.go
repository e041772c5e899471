package mediawiki

import (
	"fmt"
	"slices"
	"strconv"
	"testing"

	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/oldwiki/oldwikitest"
)

// wikiOf reads a dump with pairs of a title and a text.
func wikiOf(t *testing.T, pairs ...string) *oldwikitest.Wiki {
	t.Helper()
	var pages []string
	for pair := range slices.Chunk(pairs, 2) {
		pages = append(pages, pageOf(pair[0], revisionOf(1, pair[1])))
	}
	w, _ := read(t, dumpOf(pages...))
	return w
}

func TestTemplates(t *testing.T) {
	pairs := []string{
		"Template:Note", "'''{{{kind|Note}}}:''' {{{1}}}<noinclude>Use {{#if:a|b}}.",
		"Template:Hint", "#REDIRECT [[Template:Note]]",
		"Template:Only", "a<onlyinclude>b<includeonly>c</includeonly></onlyinclude>d<onlyinclude>e</onlyinclude>",
		"Template:Call", "{{{{{1}}}|{{{text|{{{2|none}}}}}}}}",
		"Template:Row", "{{!}}-\n{{!}} {{{1}}} {{!}}{{!}} {{PAGENAME}}",
		"Template:List", "* a<includeonly>[[Category:Lists]]</includeonly>",
		"Template:Loop", "a {{Loop}}",
		"Template:Lua", "{{#invoke:Box|main}}",
		"Rules", "Wear a vest.",
		"Part", "a<noinclude>b</noinclude>",
	}
	calls := [][2]string{
		{"{|\n{{Row|a}}\n{{Row|b}}\n|}", "| a | 0 |\n|---|---|\n| b | 0 |"},
		{"{{note|Read the [[Rules|rules]].}}", "**Note:** Read the [[Rules|rules]]."},
		{"{{Hint<!-- | -->\n| kind = Tip\n| 1 = a=b\n}}", "**Tip:** a=b"},
		{"{{Note|{{Template:Note|<nowiki>}}</nowiki>}}}}", "**Note:** **Note:** }}"},
		{"{{Note|a\n== B ==\nc}}", "**Note:** a\n\n## B\n\nc"},
		{"{{Only}}", "bce"},
		{"{{Call|Note|a}} {{Call|Note}}", "**Note:** a **Note:** none"},
		{"b {{List}}", "---\ntags: [\"Lists\"]\n---\n\nb\n\n- a"},
		{"{{Loop}}", `a \[Loop]`},
		{"{{Lua|[[Rules]]|empty=|list=\n* a\n* b}}", "> [!note]+ Lua\n>\n> [[Rules]]\n>\n> **list:**\n>\n> - a\n> - b"},
		{"{{:Rules}}", "![[/Rules]]"},
		{"{{:Part}} {{:Rules}}", "a Wear a vest."},
		{"{|\n| a\n|\n{{:Rules}}\n|}", "| a | Wear a vest. |\n|---|---|"},
		{"a\n t = {{x=1, y=2}} {{z}}", "a\n\n```\nt = {{x=1, y=2}} {{z}}\n```"},
	}
	for i, call := range calls {
		pairs = append(pairs, strconv.Itoa(i), call[0])
	}
	pages := wikiOf(t, pairs...).Histories(t)
	for i, call := range calls {
		want(t, pages[strconv.Itoa(i)][0].Text, call[1])
	}
}

func TestLimitsOfTemplates(t *testing.T) {
	pairs := []string{"Wide", "a {{W0|b}}", "Deep", "a {{D0}}", "Forked", "a {{F0}}"}
	for i := range maxCallDepth + 1 {
		pairs = append(pairs, fmt.Sprint("Template:W", i), fmt.Sprintf("{{W%d|{{{1}}}{{{1}}}{{{1}}}}}", i+1))
		pairs = append(pairs, fmt.Sprint("Template:F", i), fmt.Sprintf("{{#ifeq:{{F%d}}{{F%[1]d}}|%9999[1]d}}", i+1))
		pairs = append(pairs, fmt.Sprint("Template:D", i), fmt.Sprintf("{{D%d}}", i+1))
	}
	pages := wikiOf(t, pairs...).Histories(t)
	want(t, pages["Wide"][0].Text, `a \[W0: b]`)
	want(t, pages["Forked"][0].Text, `a \[F0]`)
	want(t, pages["Deep"][0].Text, fmt.Sprintf(`a \[D%d]`, maxCallDepth))
}

func TestLinksToSections(t *testing.T) {
	w := wikiOf(t,
		"Rules", "== ''Größe'' (m) ==\n== A ==\n== A ==\n<span id=\"Pay.here\">x</span> {{anchor|b}}\n{|\n|- id=row\n| a\n|\n== Cell ==\n|}",
		"A", "[[Rules#Gr.C3.B6.C3.9Fe_.28m.29|a]] [[Rules#Gr%C3%B6ße (m)|b]] [[Rules#A_2|c]] [[Rules#Pay.here|d]] "+
			"[[Rules#b|e]] [[Rules#row|f]] [[Rules#Cell|g]] [[Rules#Gone|h]]")
	want(t, w.Histories(t)["A"][0].Text, "[[Rules#Größe (m)|a]] [[Rules#Größe (m)|b]] [[Rules#a-1|c]] [[Rules#payhere|d]] "+
		"[[Rules#b|e]] [[Rules#row|f]] [[Rules#cell|g]] [[Rules#Gone|h]]")
	want(t, w.Lines(), "A drops 1 "+draft.DeadSections)
}
