package markdown

import (
	"slices"
	"strings"
	"testing"
)

const script = "~~~js\nrun\n~~~\n"

var pages = []struct {
	name, text string
	want       []string
}{
	{"plain", script, []string{"run\n"}},
	{"HTML comment", "<!-- old:\n~~~js\nold\n\n~~~\n-->\n" + script, []string{"run\n"}},
	{"comment within HTML", "<div>\n<!--\n~~~js\nold\n~~~\n-->\n</div>\n\n" + script, []string{"run\n"}},
	{"comment of Obsidian", "%%\n~~~js\nold\n~~~\n%%\n" + script, []string{"run\n"}},
	{"comment that ends on the fence", "<!--\n~~~js\nold\n~~~ -->\n\n" + script, []string{"run\n"}},
	{"comment that begins on the fence", "<!-- ~~~js\nold\n~~~\n-->\n\n" + script, []string{"run\n"}},
	{"front matter", "---\nuse: |\n  ~~~js\n  old\n  ~~~\n---\n" + script, []string{"run\n"}},
	{"quoted example above", "> ~~~js\n> example\n> ~~~\n\n" + script, []string{"run\n", "example\n"}},
	{"example that begins a list item", "1. ~~~js\n   example\n   ~~~\n\n" + script, []string{"run\n", "example\n"}},
	{"example within code", "````md\n" + script + "````\n", nil},
	{"callout", "> [!note]\n> ~~~js\n> a\n>\n>   b\n> ~~~", []string{"a\n\n  b\n"}},
	{"indented box", "!!! note\n    ~~~js\n    run\n    ~~~\n", []string{"run\n"}},
	{"list with tabs", "- a\n\t- ~~~js\n\t  run\n\t  ~~~\n", []string{"run\n"}},
	{"Windows", "\ufeff---\r\na: b\r\n---\r\n> ~~~js\r\n> 运行\r\n> ~~~\r\n", []string{"运行\r\n"}},
	{"not closed", "> ~~~js\n> run\n\n~~~js\nrun\n", nil},
	{"directly below a tag", "<details>\n~~~js\na\n\nb\n~~~\n</details>\n", []string{"a\n\nb\n"}},
	{"list item that is not indented throughout", "- a\n  ~~~js\nrun\n  ~~~\n", []string{"run\n"}},
	{"too complex to format", script + strings.Repeat(">", 200) + " deep\n", []string{"run\n"}},
}

func scriptsOf(text string) (all []string) {
	for _, code := range FindCodeBlocks(text, "js") {
		all = append(all, CodeBlockText(code))
	}
	return all
}

func TestFind(t *testing.T) {
	for _, page := range pages {
		if got := scriptsOf(page.text); !slices.Equal(got, page.want) {
			t.Errorf("%s: got the blocks %q, want %q", page.name, got, page.want)
		}
	}
}

func TestEditsKeepThePrefix(t *testing.T) {
	for text, want := range map[string]string{
		"> ~~~js\n> a\n> ~~~\n":          "> ~~~js\n> a\n> new\n> ~~~\n",
		"> 1. ~~~js\n>    ~~~":           "> 1. ~~~js\n>    new\n>    ~~~",
		"- x\n  ~~~js\n  a\n  ~~~\n":     "- x\n  ~~~js\n  a\n  new\n  ~~~\n",
		"> ~~~js\n> ~~~\n\n~~~js\n~~~\n": "> ~~~js\n> ~~~\n\n~~~js\nnew\n~~~\n",
	} {
		got := AppendCodeLine(text, FindCodeBlocks(text, "js")[0], "new")
		if got != want {
			t.Errorf("%q with a line: got %q, want %q", text, got, want)
		}
		isNew := func(line string) bool { return strings.TrimSpace(line) == "new" }
		if back := DeleteCodeLines(got, FindCodeBlocks(got, "js"), isNew); back != text {
			t.Errorf("%q without that line: got %q, want %q", got, back, text)
		}
	}
}

// FuzzFind: the lines of all blocks are whole lines of the text, and none belongs to two blocks.
func FuzzFind(f *testing.F) {
	for _, page := range pages {
		f.Add(page.text + "\n# a\n\n-\t#\n\nb\n=\n")
	}
	f.Fuzz(func(t *testing.T, text string) {
		blocks := FindCodeBlocks(text, "js")
		want := strings.Count(text, "\n") - strings.Count(CodeBlockText(blocks...), "\n")
		kept := DeleteCodeLines(text, blocks, func(string) bool { return true })
		if got := strings.Count(kept, "\n"); got != want {
			t.Errorf("%q without its code is %q: got %d lines, want %d", text, kept, got, want)
		}
	})
}
