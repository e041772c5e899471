package mediawiki

import (
	"errors"
	"testing"

	"github.com/erwik/erwik/wiki/importer/draft"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
	"github.com/erwik/erwik/wiki/importer/oldwiki/oldwikitest"
	"github.com/erwik/erwik/wiki/page"
)

// examples are wikitext and its Markdown, in which ´ stands for a backtick.
var examples = [][2]string{
	{"== Title ==\n'''bold''' and ''slanted''\n* one\n** two\n# three", "## Title\n\n**bold** and *slanted*\n\n- one\n  - two\n\n1. three"},
	{"[[main page]], [[Main_Page#Some_part|''there'']], [[#Here]]", "[[Main page|main page]], [*there*](/Main%20Page#Some%20part), [[Example 1#Here|#Here]]"},
	{"[[/sub]] [[../Other]] [[Talk:A b|talk]]", "[/sub](/Example%202/sub) [../Other](/Other) [talk](/Talk/A%20b)"},
	{"Hi![[Nobody|you]]", `Hi\![you](/Nobody)`},
	{"[[No such page|Example 0]] [[Example 0|first]]", "[Example 0](/No%20such%20page) [[Example 0|first]]"},
	{"[https://example.org/a_b site] [[https://example.org x]]", `[site](https://example.org/a_b) \[[x](https://example.org)]`},
	{"[[wikipedia:Sea gull|gull]] [[Special:RecentChanges|news]]", "[gull](https://en.wikipedia.org/wiki/Sea_gull) news"},
	{"[[:Category:Old boats|boats]] [[Media:a.pdf|plan]]", "[boats](/-/tags?tag=Old-boats) [plan](/images/A.pdf)"},
	{"[[Image:a.png|20px|left|Fig. 1 of [[B]]]]", "![Fig. 1 of B|20](/images/A.png)"},
	{"<gallery>\nFile:a.png|First\nb.png\n</gallery>", "![First|300](/images/A.png)  \nFirst\n\n![B.png|300](/images/B.png)"},
	{"a {{Note|see [[B]]|x={{y}}}} {{{1}}} {{!}}", `a \[Note: see [[B]]; x = \[y]] \{\{\{1}}} |`},
	{"{{Box\n| a = 1\n}}\ntext", "> [!note]+ Box\n>\n> **a:** 1\n\ntext"},
	{"text\n if a &lt; b {{1}}\n   '''then''' [[ -f x ]]\nmore", "text\n\n´´´\nif a < b {{1}}\n  then [[ -f x ]]\n´´´\n\nmore"},
	{"<source lang=\"Lua\">\nt = {{a}} -- ''x'' &amp;\n</source>", "´´´lua\nt = {{a}} -- ''x'' &amp;\n´´´"},
	{"<code><pre>\na\n b\n</pre></code>", "´´´\na\n b\n´´´"},
	{"<nowiki>[[a]] ''b''</nowiki> <code>/home/<user>/*</code> <user> #tag", "\\[\\[a]] ''b'' ´/home/<user>/*´ \\<user> \\#tag"},
	{"<math>a_1 < b</math> costs $5", "$a_1 < b$ costs $5"},
	{"a<ref name=n>[[B]] ''c''</ref> d<ref name=n/><!-- hidden -->\n<references/>", "a[^1] d[^1]\n\n[^1]: [[B]] *c*"},
	{"==a <= b==\n===c==\n''open\nshut [irc://example.org/x chat]", "## a <= b\n\n## =c\n\n*open* shut chat (irc://example.org/x)"},
	{"; term : meaning\n; http://example.org/a", "**term**\n\n> meaning\n\n[**http://example.org/a**](http://example.org/a)"},
	{"# a\n<!-- b -->\n# c\n#: d", "1. a\n2. c\n\n   > d"},
	{"<poem>\none\n two\n\nthree\n</poem>", "one  \n\u00a0two\n\nthree"},
	{"[[Special:MyLanguage/Example 0|first]]", "[[Example 0|first]]"},
	{"a\n see [[Example 0]]\n b", "a\n\n´see´ [[Example 0]]  \n´b´"},
	{
		"<math>p = n % net\n + t</math> <math>5% + $2</math> <math>mass times speed</math>",
		`$p = n + t$ $5\% + \$2$ ${mass times speed}$`,
	},
	{"<math>a</math><math>b</math> H<math>_2</math>O", "$a$<!-- -->$b$ H$_2$O"},
	{"'''''a''''' or '''''b''' c''\nthe ''Gull'''s [DOI:1/2]\n----", "**<em>a</em>** or *<strong>b</strong> c* the <em>Gull'</em>s \\[DOI:1/2]\n\n* * *"},
	{"a<ref name=n>b</ref><ref name=n>b</ref><ref name=n>c</ref>", "a[^1][^1][^2]\n\n[^1]: b\n\n[^2]: c"},
	{"<center>a</center><center>b</center>", "a\n\nb"},
	{"<ol>\n<li>a</li>\n\n<li>b\n</ol>\n<blockquote>\n c\n\nd</blockquote>", "1. a\n2. b\n\n> c\n>\n> d"},
	{"<table><tr><th>a</th>\n\n<th>b</th></tr>\n\n <tr><td>c\n\nd<td>e</table>", "| a | b |\n|---|---|\n| c<br>d | e |"},
	{"<s>\n* a\n\nb\n</s>\nc", "- ~~a~~\n\n~~b~~ c"},
	{"a <del>b\n\nc</del> d", "a ~~b~~\n\n~~c~~ d"},
	{"* <STRIKE>a\n* [[B]]</strike>\n* c", "- ~~a~~\n- ~~[[B]]~~\n- c"},
	{"<span style='text-decoration:line-through'>a\n\n<span>b</span> c</span> d", "~~a~~\n\n~~b c~~ d"},
	{"<s>\n a\n</s>", "´´´\n~~a~~\n´´´"},
	{"<code>a <span style='text-decoration:line-through'>b</span></code>", "´a´ ~~´b´~~"},
	{
		"{|\n! a !! b\n|- style='text-decoration:line-through'\n| c || d\n|-\n| style='text-decoration: line-through' | e || f\n|}",
		"| a | b |\n|---|---|\n| ~~c~~ | ~~d~~ |\n| ~~e~~ | f |",
	},
	{"{| style='text-decoration:line-through'\n|+ a\n! b !! c\n|}", "~~a~~\n\n| ~~b~~ | ~~c~~ |\n|---|---|"},
	{"asked\n:answered\n::again", "asked\n\n> answered\n>\n> > again"},
	{
		"{| class=x\n|+ Boats\n! A !! B\n|- style=\"a\"\n| align=left | - [[C|d]] || <math>|x|</math> || extra\n|}",
		"Boats\n\n| A | B |  |\n|---|---|---|\n| - [d](/C) | $\\|x\\|$ | extra |",
	},
	{"{|\n| colspan=2 | wide\n|-\n| a || b", "<table>\n<tr>\n<td colspan=\"2\">wide</td>\n</tr>\n<tr>\n<td>a</td>\n<td>b</td>\n</tr>\n</table>"},
}

func TestHiddenWordsAreCounted(t *testing.T) {
	for _, text := range []string{
		"a <div style='display:none'>b c</div> d",
		"a <span style='display:none'>b\n* c</span> d",
		"<code>a <span style='display:none'>b c</span></code>",
		"{| style='display:none'\n| b || c\n|}",
		"{|\n! a !! d\n|- style='display:none'\n| b || c\n|}",
		"{|\n|+ style='display:none' | b\n|-\n| style='display:none' | c || d\n|}",
	} {
		w := wikiOf(t, "A", text)
		w.Histories(t)
		want(t, w.Lines(), "A drops 2 the hiding of words, so that pages show them")
	}
}

func FuzzWikitext(f *testing.F) {
	for _, example := range examples {
		f.Add(example[0])
	}
	f.Add("{{#switch:{{#if:{{{1|}}}|a}}|a|b={{Note|c}}|{{#ifeq:1|01|{{#invoke:M|f}}}}}}\n<bash x='>\n#\n</bash><b c=\">")
	f.Fuzz(func(t *testing.T, text string) {
		site := newSite(oldwikitest.New(t, "").Wiki)
		revision, err := site.wiki.Keep(oldwiki.Revision{}, text)
		if err := errors.Join(err, site.add(&dumpedPage{written: "Template:Note", revisions: []oldwiki.Revision{revision}})); err != nil {
			t.Fatal(err)
		}
		if _, err := site.Visible(&oldwiki.Page{Title: "A/B"}, draft.Clean(text)); err != nil && !errors.Is(err, draft.ErrNested) {
			t.Error(err)
		}
		d := draft.New(func(markup string) (string, error) { return markup, nil })
		converted, err := d.Markdown(site.Convert(d, &oldwiki.Page{Title: "A/B"}, draft.Clean(text)))
		if err == nil && page.CheckText([]byte(converted)) != nil {
			t.Errorf("%q is no page", converted)
		}
	})
}
