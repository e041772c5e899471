package pattern

import (
	"errors"
	"net/url"
	"slices"
	"strings"
	"testing"
	"unicode"
)

func TestReplace(t *testing.T) {
	for _, c := range []struct{ text, in, want string }{
		{"hunter2\r\n", "a hunter2 b hunter2", "a [erased] b [erased]"},
		{"hunter2", "Hunter2", "Hunter2"},
		{"*pa_ss&1", `is \*pa\_ss&amp;1.`, "is [erased]."},
		{"p@ss/w", "db://u:p%40ss%2Fw@host", "db://u:[erased]@host"},
		{"a.c$d", "abc$d", "abc$d"},
		{"first line\r\nsecond", "first\u00a0line\n  second!", "[erased]!"},
		{"Ren\u00e9e", "Rene\u0301e", "[erased]"},
		{"密码", "这是密码。", "这是[erased]。"},
		{"one\ntwo", "one<br>two, one\\\ntwo, \"one\\ntwo\"\n> one\n> two", "[erased], [erased], \"[erased]\"\n> [erased]"},
		{"Some Name", "see [[Some Name]]", "see [erased]"},
		{"Jürgen Müller", "/J%C3%BCrgen%20M%c3%bcller ?q=J%FCrgen+M%FCller", "/[erased] ?q=[erased]"},
		{"Jürgen O'Neil", `J&uuml;rgen&nbsp;O&#39;Neil, &#x4a;\u00fcrgen O\'Neil`, "[erased], [erased]"},
		{"Jürgen", "1;J\xfcrgen;2", "1;[erased];2"},
		{"©abc", "éabc", "éabc"},
		{"key🔑", `key\ud83d\udd11 key%F0%9F%94%91`, "[erased] [erased]"},
		{`5%25\n`, `5%25\n 5%2525\\n`, "[erased] [erased]"},
		{"one +two", "one  +two", "[erased]"},
		{"Zora", "Zora: no\n\n> 1. Zora: no\n\nby Zora: no", "(erased): no\n\n> 1. (erased): no\n\nby [erased]: no"},
		{"Zora", "---\nby: Zora (sales)\nto: [Zora, b]\n---\nZora", "---\nby: (erased) (sales)\nto: [(erased), b]\n---\n[erased]"},
		{"Zora", "[[Staff|Zora]] [Zora](x) Zora(x) Zora[^1]", "[[Staff|(erased)]] [(erased)](x) (erased)(x) (erased)[^1]"},
		{"Zora", `[1]Zora C:\Zora **Zora**s **Zora** a=Zora`, `[1]erased C:\erased **erased**s **[erased]** a=[erased]`},
		{"Zora", "```mermaid\nZora ~~~ B[Zora]\n```\nZora", "```mermaid\nerased ~~~ B[erased]\n```\n[erased]"},
		{"]abc", "]abcabc", "[erased"},
	} {
		p, err := New(c.text)
		if got := string(p.Replace([]byte(c.in))); err != nil || got != c.want {
			t.Errorf("%q in %q: %q, %v", c.text, c.in, got, err)
		}
	}
}

func TestRefusals(t *testing.T) {
	for text, want := range map[string]error{" ab \n": ErrLength, "abc\xff": ErrLength, "erased": ErrMark} {
		if _, err := New(text); !errors.Is(err, want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestFindAcrossBlocks(t *testing.T) {
	p, _ := New("hunter2")
	for _, at := range []int{0, blockSize - MaxMatch - 3, blockSize - MaxMatch, blockSize - 3, 2*blockSize - 7, 2 * blockSize} {
		m, err := p.FindIn(strings.NewReader(strings.Repeat("\xff", at) + "hunter2"))
		if err != nil || m != (Match{At: int64(at), Length: 7}) {
			t.Errorf("at %d: %+v, %v", at, m, err)
		}
		count := 0
		err = p.OccurrencesIn(strings.NewReader(strings.Repeat(" ", at)+"hunter2"+strings.Repeat(" ", MaxMatch)), func(Occurrence, bool) { count++ })
		if err != nil || count != 1 {
			t.Errorf("at %d: %d occurrences, %v", at, count, err)
		}
	}
}

func TestWholeWords(t *testing.T) {
	for _, c := range []struct{ text, in, want string }{
		{"Mark", "Marketing, deMark, Mark2, Mark&eacute;, Mark's", "Marketing, deMark, Mark2, Mark&eacute;, [erased]'s"},
		{"Mark", `to%20Mark "a\nMark" 请Mark来`, `to%20[erased] "a\n[erased]" 请[erased]来`},
		{"Rene", "Rene\u0301", "Rene\u0301"},
		{"张伟", "请张伟来", "请[erased]来"},
		{"김민수", "김민수는", "[erased]는"},
	} {
		p, err := New(c.text)
		if got := string(p.With(Options{WholeWords: true}).Replace([]byte(c.in))); err != nil || got != c.want {
			t.Errorf("%q in %q: %q, %v", c.text, c.in, got, err)
		}
	}
}

func TestSurroundings(t *testing.T) {
	p, _ := New("Mark")
	var got []Occurrence
	p.Occurrences([]byte("our Marketing plan\nwe thank Mark, who left\nMark M%61rk\x1b[0m\n我们请Mark明天来"), func(o Occurrence) { got = append(got, o) })
	want := []Occurrence{{"•••eting", true}, {"thank •••, who", false}, {"•••", false}, {"•••", false}, {"们请•••明天", false}}
	if !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
}

func TestSkipBinary(t *testing.T) {
	p, _ := New("Mark")
	for content, want := range map[string]bool{"%PDF-1.7 Mark": false, "\xff\xd8\x00 Mark": false, "J\xfcrgen;Mark": true} {
		if m, err := p.With(Options{SkipBinary: true}).FindIn(strings.NewReader(content)); err != nil || m.Found() != want {
			t.Errorf("%q: %v, %v", content, m, err)
		}
	}
}

// TestEscapedMatch: another node must learn the text from a match, and no more than the text.
func TestEscapedMatch(t *testing.T) {
	for text, want := range map[string]bool{"Jürgen": true, "J%C3%BCrgen": false} {
		p, _ := New(text)
		if m := p.Find([]byte("J%C3%BCrgen")); !m.Found() || m.Escaped != want {
			t.Errorf("%s: %+v", text, m)
		}
	}
}

func FuzzPattern(f *testing.F) {
	f.Add(`p\a%20s&s`, "around")
	f.Add("a\u2028b\vc", "\\")
	f.Fuzz(func(t *testing.T, text, around string) {
		p, err := New(text)
		if err != nil {
			return
		}
		content := around + " " + text + " " + around
		if !p.Has(content) || strings.Contains(string(p.Replace([]byte(content))), strings.TrimSpace(text)) {
			t.Errorf("%q stays in %q", text, content)
		}
		if escaped := url.QueryEscape(text); !p.Has(escaped) {
			t.Errorf("%q is not found as %s", text, escaped)
		}
		p.Occurrences([]byte(around+text+around), func(o Occurrence) {
			if strings.ContainsFunc(o.Surrounding, unicode.IsControl) {
				t.Errorf("a terminal would obey %q", o.Surrounding)
			}
		})
	})
}
