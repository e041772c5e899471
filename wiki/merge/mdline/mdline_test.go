package mdline

import (
	"slices"
	"strings"
	"testing"
)

func TestCells(t *testing.T) {
	got := Cells(`| [[Ann|A.]] | a\|b |`)
	if want := []string{"", " [[Ann|A.]] ", ` a\|b `, ""}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOpeningFence(t *testing.T) {
	for line, want := range map[string]string{"````sh": "````", "1. ~~~": "~~~", "$$": "$$", "```a``` b": "", "``": ""} {
		if got := OpeningFence(line); got != want {
			t.Errorf("OpeningFence(%q) = %q, want %q", line, got, want)
		}
	}
}

func TestItemNumber(t *testing.T) {
	for line, want := range map[string]string{"12. a": "12", "3)": "3", "- 4. a": "", "1.5 kg": ""} {
		if got := ItemNumber(line); got != want {
			t.Errorf("ItemNumber(%q) = %q, want %q", line, got, want)
		}
	}
}

func FuzzLine(f *testing.F) {
	f.Add(`1. [x] | [[a|b]] | \`)
	f.Add("- ```go")
	f.Fuzz(func(t *testing.T, line string) {
		if got := strings.Join(Cells(line), "|"); got != line {
			t.Errorf("the cells of %q join to %q", line, got)
		}
		if content, _ := CutItemMark(line); !strings.HasSuffix(line, content) {
			t.Errorf("%q has the content %q", line, content)
		}
		if fence := OpeningFence(line); fence != "" && !ClosesFence(fence, fence) {
			t.Errorf("%q does not close itself", fence)
		}
	})
}
