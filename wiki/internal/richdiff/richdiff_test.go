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
