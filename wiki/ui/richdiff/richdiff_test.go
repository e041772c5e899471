package richdiff

import (
	"fmt"
	"strings"
	"testing"
)

// FuzzAlign: the runs spell both texts.
func FuzzAlign(f *testing.F) {
	long := strings.Repeat("same words ", 20)
	f.Add("", "a")
	f.Add("a", "")
	f.Add("a "+long+"b "+long+"船舶", long+"c d "+long+"船")
	f.Fuzz(func(t *testing.T, before, after string) {
		spell := func(nodes []*node) (text string) {
			for _, n := range nodes {
				text += n.word
			}
			return text
		}
		var old, now string
		for _, r := range align(t.Context(), wordsOf(before), wordsOf(after)) {
			old += spell(r.same) + spell(r.removed)
			now += spell(r.same) + spell(r.added)
		}
		if old != before || now != after {
			t.Errorf("the runs spell %q and %q", old, now)
		}
	})
}

func TestUnchangedBlocksAreLeftOut(t *testing.T) {
	text := func(words string) Text {
		return Text{[]byte(words), []byte("<p>" + strings.ReplaceAll(words, " ", "\n<p>"))}
	}
	result, err := Compare(t.Context(), text("a b c d e f g"), text("a b X d e f Y"))
	got := strings.NewReplacer("<p>", "", "</p>", "", "\n", "").Replace(fmt.Sprint(result.Parts))
	if err != nil || result.Incomplete || got != "[b<del>c</del><ins>X</ins>d f<del>g</del><ins>Y</ins>]" {
		t.Errorf("got %+v, %v", result, err)
	}
}

func TestCellsKeepTheirColumns(t *testing.T) {
	toHTML := strings.NewReplacer(";", "<tr>", "|", "<td>", "^", "<td rowspan=2>")
	table := func(rows string) Text { return Text{[]byte(rows), []byte("<table>" + toHTML.Replace(rows))} }
	short := strings.NewReplacer("<table><tbody>", "(", "</tbody></table>", ")", "<tr>", ";", "</tr>", "", "<td>", "|", "</td>", "",
		"<del>", "-", "</del>", "", "<ins>", "+", "</ins>", "")
	for _, c := range []struct{ before, after, want string }{
		{";|Ann|duty||", ";|Ann||duty|", "[(;|Ann|-duty|+duty|)]"},
		{";|Bob||duty|", ";|Bob|duty||", "[(;|Bob|+duty|-duty|)]"},
		{";|a|b|c", ";|b|c|d", "[(;|-a+b|-b+c|-c+d)]"},
		{";|a;|1", ";|b|a;||1", "[(;|-a;|-1)(;|+b|+a;||+1)]"},
	} {
		result, err := Compare(t.Context(), table(c.before), table(c.after))
		if got := short.Replace(fmt.Sprint(result.Parts)); err != nil || got != c.want {
			t.Errorf("%s to %s: got %s, %v", c.before, c.after, got, err)
		}
	}
	if result, err := Compare(t.Context(), table(";^a|b;|c"), table(";^a|b;|d")); err != nil || !result.Incomplete {
		t.Errorf("with a cell of two rows: got %+v, %v", result, err)
	}
}
