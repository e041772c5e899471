package report

import (
	"strings"
	"testing"
)

func TestMissing(t *testing.T) {
	for _, c := range []struct{ name, visible, markdown, want string }{
		{"a field", "Valid until 31 March.", "Valid until .", "31 March"},
		{"one of two", "no no", "no", "no"},
		{"a passage", "Pay the fee. Return the key.", "Return the key.", "Pay the fee"},
		{"joined words", "make make install", "`makexmake install`", "make make"},
		{"what Markdown hides", "a b c", "a %%b%% c", "b"},
		{"a tick", "☒ approved", "approved", "☒"},
		{"Japanese", "東京へ行く", "へ行く", "東 京"},
		{"formats within words", "H2O unreal", "H<sub>2</sub>O un**real**", ""},
		{"cells and title", "Title a b", "# Title\n\n|a|b|\n|-|-|", ""},
		{"a footnote", "oak is hard", "oak[^1]is\n\n[^1]: hard", ""},
		{"a formula", "the n th", "the $n^2$th", ""},
		{"links and pictures", "Rules fees gull", "[[Rules]] [[Rules#x|fees]] ![gull](/a.png)", ""},
		{"a picture beside words", "left right", "left![gull](/a.png)right ![](/b.png)", ""},
		{"tags", "Boats", "---\ntags: [Boats]\n---\n", ""},
		{"case and invisible signs", "SE\u00adGEL cafe\u0301", "Segel café", ""},
	} {
		missing, err := NewLossMeter().Missing(t.Context(), c.visible, c.markdown)
		if got := strings.Join(missing, " "); err != nil || got != c.want {
			t.Errorf("%s: got %q, %v; want %q", c.name, got, err, c.want)
		}
	}
}
