package property

import (
	"fmt"
	"math"
	"strings"
	"testing"
)

func TestWeightAndLanguage(t *testing.T) {
	for text, want := range map[string]string{
		"---\norder: 2\nlang: de\n---\n":                             "2 true de",
		"\uFEFF---\r\nWeight: \"-1.5\" \r\nlang: 'zh_CN'\r\n---\r\n": "-1.5 true zh-CN",
		"---\nnav_order: 3 # after the start\n---\n":                 "3 true ",
		"---\nsidebar_position: 0\n---":                              "0 true ",
		"+++\ntitle = \"A\"\nweight = 10\nlang = \"fr\"\n+++\n":      "10 true fr",
		"+++\ntitle = \"A\"\n[menu.main]\nweight = 10\n+++\n":        "0 false ",
		"---\nweight: 70 kg\norder: NaN\nlang: Klingonese\n---\n":    "0 false ",
		"---\nmenu:\n  weight: 1\n---\n":                             "0 false ",
		"---\norder: first\nweight: 4\n---\n":                        "4 true ",
		"order: 1\n":                                                 "0 false ",
	} {
		weight, found := Weight([]byte(text))
		if got := fmt.Sprint(weight, " ", found, " ", Language([]byte(text))); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func FuzzProperties(f *testing.F) {
	f.Add("---\norder: 2\nlang: de\n---\n")
	f.Fuzz(func(t *testing.T, text string) {
		if weight, _ := Weight([]byte(text)); math.IsNaN(weight) || strings.ContainsAny(Language([]byte(text)), `<>" `) {
			t.Errorf("%q has a value that cannot be used", text)
		}
	})
}
