package directory

import (
	"slices"
	"testing"
)

func alike(a, b string) bool {
	return slices.ContainsFunc(LikenessKeys(a), func(key string) bool { return slices.Contains(LikenessKeys(b), key) })
}

func TestAlike(t *testing.T) {
	for login, names := range map[string][]string{
		"ann":   {"Ann", "ANN", "\u0430nn", "\u0391\u039d\u039d", "ａｎｎ", "𝐚𝐧𝐧", "a\u200dnn", "ann\ufe0f", "@ann", "ann.", "ann~3k2j4h", "~ann"},
		"alice": {"AIice", "a1ice", "ALİCE", "alıce"},
		"bill":  {"\u0412ILL"},
		"tom":   {"torn", "T0M"},
		"иван":  {"ИВАН", "ИBAH"},
	} {
		for _, name := range names {
			if !alike(login, name) {
				t.Errorf("%+q passes for %s", name, login)
			}
		}
	}
	for login, name := range map[string]string{"ann": "Ann Müller", "anna": "Ann", "joann": "Jo Ann", "李明": "李朋", "muller": "Müller"} {
		if alike(login, name) {
			t.Errorf("%s is taken for %s", name, login)
		}
	}
}

func TestHidden(t *testing.T) {
	for _, r := range "\x00\n\u00ad\u034f\u061c\u200b\u200f\u202e\u2066\u2800\u3164\ue000\ufeff\U000e0061" {
		if !HiddenCharacter(r) {
			t.Errorf("%U counts as visible", r)
		}
	}
	for _, r := range "Müller 李 می\u200cخ क्\u200dष O'Neil" {
		if HiddenCharacter(r) {
			t.Errorf("%U counts as hidden", r)
		}
	}
}
