package pattern

import (
	"errors"
	"strings"
	"testing"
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
	for _, at := range []int{0, blockSize - 3, 2*blockSize - 7, 2 * blockSize} {
		m, err := p.FindIn(strings.NewReader(strings.Repeat("\xff", at) + "hunter2"))
		if err != nil || m != (Match{int64(at), 7}) {
			t.Errorf("at %d: %+v, %v", at, m, err)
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
	})
}
