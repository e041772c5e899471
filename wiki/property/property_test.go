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
		weight, found := Read([]byte(text)).Weight()
		if got := fmt.Sprint(weight, " ", found, " ", Language([]byte(text))); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestReadFindsAllProperties(t *testing.T) {
	for page, want := range map[string]string{
		"\nowner: ann\ntags: [plan]\n\n":                         "owner=ann; tags=plan",
		"a: \"one\ntwo\"\nb: [x,\ny]\n":                          "a=one two; b=x|y",
		"  a: 1\n  b: @ann\n":                                    "a=1; b=@ann",
		"  a: 1\ndraft: true\n":                                  "a=1; draft=true",
		"{a: 1, b: 2}\n":                                         "a=1; b=2",
		"a: 1\nb:x\nc:\u00a0y\n":                                 "a=1; b=x; c=y",
		"draft: true\nsome words\nb: 2\n":                        "draft=true; …=some words; b=2",
		"+++\ndraft = true\nsome words\n+++\n":                   "draft=true; …=some words",
		"+++\na = \"\"\"\n[x]\nb = 1\"\"\"\ndraft = true\n+++\n": "a=[x]\nb = 1; draft=true",
		"+++\na = [\n[1]\n]\ndraft = true\n+++\n":                "a=[\n[1]\n]; draft=true",
		"+++\n\"负责人\" = \"张伟\"\n[extra]\nb = 1\n+++\n":           "负责人=张伟; [extra]=b = 1",
	} {
		var all []string
		for _, p := range Read(fenced(page)).All {
			all = append(all, p.Name+"="+strings.Join(p.Values, "|"))
		}
		if got := strings.Join(all, "; "); got != want {
			t.Errorf("%q: got %q, want %q", page, got, want)
		}
	}
}

func FuzzProperties(f *testing.F) {
	f.Add("---\norder: 2\nlang: de\n---\n")
	f.Fuzz(func(t *testing.T, text string) {
		if weight, _ := Read([]byte(text)).Weight(); math.IsNaN(weight) || strings.ContainsAny(Language([]byte(text)), `<>" `) {
			t.Errorf("%q has a value that cannot be used", text)
		}
	})
}
