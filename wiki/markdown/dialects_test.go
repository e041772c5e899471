package markdown_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/wiki/markdown"
)

// wantHTML checks that each source renders to HTML with a part, apart from line ends and rel.
func wantHTML(t *testing.T, cases [][2]string) {
	t.Helper()
	r, simplify := markdown.New(), strings.NewReplacer("\n", "", ` rel="nofollow noreferrer"`, "")
	for _, c := range cases {
		doc, err := r.Render(t.Context(), []byte(c[0]), fakeLinks{})
		if err != nil {
			t.Fatal(err)
		}
		if got := simplify.Replace(string(doc.Whole())); !strings.Contains(got, c[1]) {
			t.Errorf("%q:\n got %s\nwant %s", c[0], got, c[1])
		}
		safe(t, c[0], doc.Whole())
	}
}

func TestAngleBracketsStayText(t *testing.T) {
	wantHTML(t, [][2]string{
		{"rm -rf /srv/<customer>/cache", "/srv/&lt;customer&gt;/cache"},
		{"OPS-<title>\n\n**later**", "OPS-&lt;title&gt;</p><p><strong>later"},
		{"<script>\n\n# Later", "<p>&lt;script&gt;</p><h1"},
		{"DROP TABLE <table>;\n\n<table><tr><td>x</table>", "DROP TABLE &lt;table&gt;;</p><table>"},
		{"cat <input> <code> <a> <img> <source>", "cat &lt;input&gt; &lt;code&gt; &lt;a&gt; &lt;img&gt; &lt;source&gt;"},
		{"if a<b and c>d, x<p or q>y", "a&lt;b and c&gt;d, x&lt;p or q&gt;y"},
		{"ssh <user@host> <host:port>", "ssh &lt;user@host&gt; &lt;host:port&gt;"},
		{"<div>a <name> <style> <b>b</b></div>", "<div>a &lt;name&gt; &lt;style&gt; <b>b</b></div>"},
		{"<div title=\"open\n\nlater", "&lt;div title=&#34;open<p>later"},
		{"<!-- open\n\nlater", "&lt;!-- open</p><p>later"},
		{"<?php echo 1 ?> <!DOCTYPE x>", "&lt;?php echo 1 ?&gt; &lt;!DOCTYPE x&gt;"},
		{"<center><FONT color=red>x</FONT><!-- y --></center>", "<center>x</center>"},
		{"> <p><img\n> src=net.png></p>", `<img src="/-/files/net.png">`},
	})
}

func TestAutolinksRespectMarkup(t *testing.T) {
	wantHTML(t, [][2]string{
		{"Clone `git@a.example:x.git` and `make`", "<code>git@a.example:x.git</code> and <code>make</code>"},
		{"git@a.example:x.git", "<p>git@a.example:x.git</p>"},
		{"to **ann@a.example** or _bob@a.example_", `<strong><a href="mailto:ann@a.example">ann@a.example</a></strong> or <em><a href="mailto:bob@a.example">`},
		{"https://a.example/`id` x", "https://a.example/</a><code>id</code>"},
		{"**https://a.example/x**/y", "/x</a></strong>/y"},
		{"*https://a.example/x*'s", "/x</a></em>"},
		{"_https://a.example/x_y_", "/x_y</a></em>"},
		{"==https://a.example/?a=b==", "?a=b</a></mark>"},
		{"*a* https://a.example/*/x", "https://a.example/*/x</a>"},
		{"$5 for `a$b`", "<code>a$b</code>"},
		{"[call](tel:+4930123) tel:+49-30-123.", `<a href="tel:+4930123">call</a> <a href="tel:+49-30-123">tel:+49-30-123</a>.`},
		{"ssh://ann@nas:22 <smb://nas/a> [f](ftp://nas/)", `<a href="ssh://ann@nas:22">ssh://ann@nas:22</a> <a href="smb://nas/a">smb://nas/a</a> <a href="ftp://nas/">f</a>`},
		{"[plan](file:///srv/plan.pdf)", "<p>plan (file:///srv/plan.pdf)</p>"},
	})
}

func TestTextIsKept(t *testing.T) {
	wantHTML(t, [][2]string{
		{"Kim&#8217;s\n\n|a|\n|-|\n| &#x2713; |", "Kim’s</p><table><thead><tr><th>a</th></tr></thead><tbody><tr><td>✓</td>"},
		{"- Minutes\n--\n", "<li>Minutes--</li>"},
		{"|a|b|\n|-|-|\n| ls | `ps | wc` |", "<td>ls</td><td><code>ps | wc</code></td>"},
	})
}

func TestDialects(t *testing.T) {
	wantHTML(t, [][2]string{
		{"!!! warning \"Hot *pan*\"\n\n    Do **not**.\n\nAfter", `<div class="callout warn"><b>Hot <em>pan</em></b><p>Do <strong>not</strong>.</p></div><p>After`},
		{"???+ tip inline end\n\tx", `<details class="callout good" open=""><summary>Tip</summary><p>x</p>`},
		{"- a\n\n    === \"C\"\n\n        ```\n        x\n\n        y\n        ```", `<div class="callout"><b>C</b><pre><code>xy</code></pre>`},
		{"!!! Do not touch", "<p>!!! Do not touch</p>"},
		{"::::note[One]\n:::danger Two\n```\n:::\n```\n:::\nb\n::::\nc", `<b>One</b><div class="callout bad"><b>Two</b><pre><code>:::</code></pre></div><p>b</p></div><p>c</p>`},
		{":::tip\na\n:::\nb", `<b>Tip</b><p>a</p></div><p>b</p>`},
		{"- #+BEGIN_NOTE\n  a\n  #+END_NOTE\n- b", `<b>Note</b><p>a</p></div></li><li>b`},
		{"[a](Home){:target=\"_blank\"}. ![b](net.png){ width=\"90\" onload=x }", `a</a>. <img src="/-/files/net.png?width=90" alt="b" width="90"></p>`},
		{"## Costs { #My.Id }\n[x](#My.Id)", `<h2 id="myid">Costs</h2><p><a href="#myid">`},
		{"a\n{: .lead }", "<p>a</p>"},
		{"up{job=\"x\"} {a=1} {.5} cp a{.txt} {:a 1}", "up{job=&#34;x&#34;} {a=1} {.5} cp a{.txt} {:a 1}"},
		{"# :tada: Done :+1::+1:", `<h1 id="tada-done-11">🎉 Done 👍👍</h1>`},
		{"ann:x:100:100 fe80::a: :nothing: `:tada:`", "ann:x:100:100 fe80::a: :nothing: <code>:tada:</code>"},
		{"[[start here|Home#Top]] [[Home|C#]] [[A|B]]", `<a href="/Home#top" class="wikilink">start here</a> <a href="/Home" class="wikilink">C#</a> <a href="/A" class="wikilink missing">B</a>`},
		{"[[site|https://a.example/]]", `<a href="https://a.example/">site</a>`},
		{"- a\n  collapsed:: true\n  owner:: [[Home]]\n  id:: 7\n  b std::x", `<li>a<br><strong>owner:</strong> <a href="/Home" class="wikilink">Home</a><br><strong>id:</strong> 7<br>b std::x</li>`},
	})
}

func TestLogseqPageProperties(t *testing.T) {
	o, err := markdown.New().Outline(t.Context(), []byte("title:: A, b\nalias:: Port, [[Old, wet dock]]\ntags:: #sea, [[big boats]]\n\n- alias:: no"))
	if err != nil || !slices.Equal(o.Properties.Aliases, []string{"A, b", "Port", "Old, wet dock"}) || !slices.Equal(o.Tags(), []string{"sea", "big boats"}) {
		t.Errorf("aliases %q, tags %q, %v", o.Properties.Aliases, o.Tags(), err)
	}
}

// TestEveryWordIsShown: prose with placeholders, addresses and half-finished markup loses no word. Each
// W becomes a word of its own.
func TestEveryWordIsShown(t *testing.T) {
	phrases := strings.Split("W|W|W,|<W>|</W>|<W W>|<W W=W>|/W/<W>/W|W<W|W>W|<W:W>|<W@W>|<title>|<script>|<style>|<textarea>|<iframe>|<object>|"+
		"<plaintext>|<xmp>|<noscript>|<table>|<table W>|<code>|<a W>|<input W>|<p W>|<!--|<?W|<![CDATA[W|<!W|<kbd>W</kbd>|W<br>W|`W`|`W|`W@W.example`|"+
		"*W*|**W|_W_|~~W~~|==W|W@W.example|https://W.example/W|www.W.example|ssh://W|$W|$W$|&W;|W&#39;W|#W|:W:|W::|{W}|{W=W}|[W]|[W|[[W]]|"+
		"[W](W:W)|(W)|\"W|W\\|50%|!!!|:::", "|")
	blocks := []string{"L", "L\nL", "# L", "- L\n- L\n--", "1. L\n   L", "> L\nL", "> [!note] L\n> L", "| W | W |\n|-|-|\n| L | L | L |", "<div>\nL\n</div>",
		"!!! note\n    L", ":::tip\nL\n:::", "```\nL\n```", "    L", "W:: L"}
	r := markdown.New()
	for seed := range testsize.Pick[uint64](t, 300, 3000) {
		rng := rand.New(rand.NewPCG(seed, 1))
		var source string
		for range 1 + rng.IntN(4) {
			source += blocks[rng.IntN(len(blocks))] + "\n\n"
		}
		for strings.Contains(source, "L") {
			var line []string
			for range 1 + rng.IntN(5) {
				line = append(line, phrases[rng.IntN(len(phrases))])
			}
			source = strings.Replace(source, "L", strings.Join(line, " "), 1)
		}
		var words []string
		for strings.Contains(source, "W") {
			words = append(words, fmt.Sprintf("w%dx", len(words)))
			source = strings.Replace(source, "W", words[len(words)-1], 1)
		}
		doc, err := r.Render(t.Context(), []byte(source), fakeLinks{})
		if err != nil {
			t.Fatal(err)
		}
		shown := strings.ToLower(visibleText(string(doc.Whole())))
		if lost := slices.DeleteFunc(words, func(word string) bool { return strings.Contains(shown, word) }); len(lost) > 0 {
			t.Fatalf("seed %d loses %q of\n%s\n%s", seed, lost, source, doc.Whole())
		}
		safe(t, source, doc.Whole())
	}
}

func visibleText(page string) string {
	var b strings.Builder
	for tokens := html.NewTokenizer(strings.NewReader(page)); tokens.Next() != html.ErrorToken; {
		b.Write(tokens.Text())
	}
	return b.String()
}
