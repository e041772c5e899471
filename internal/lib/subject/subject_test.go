package subject

import (
	"regexp"
	"strings"
	"testing"
)

func spell(length int, tokens ...string) (all []string) {
	for _, token := range tokens {
		if all = append(all, token); length > 1 && token != ">" {
			for _, rest := range spell(length-1, tokens...) {
				all = append(all, token+"."+rest)
			}
		}
	}
	return all
}

// TestAgainstSets compares all short patterns by the subjects that they match.
func TestAgainstSets(t *testing.T) {
	subjects, matches := spell(4, "a", "b", "c"), map[string][]bool{}
	for _, p := range spell(3, "a", "b", "*", ">") {
		re := regexp.MustCompile("^" + strings.NewReplacer(".", `\.`, "*", `\w`, ">", ".+").Replace(p) + "$")
		for _, s := range subjects {
			matches[p] = append(matches[p], re.MatchString(s))
		}
	}
	for p, inP := range matches {
		for q, inQ := range matches {
			covers, overlap := true, false
			for i := range subjects {
				covers, overlap = covers && (inP[i] || !inQ[i]), overlap || inP[i] && inQ[i]
			}
			if Covers(p, q) != covers || Overlap(p, q) != overlap {
				t.Errorf("%s and %s: want covers %v, overlap %v", p, q, covers, overlap)
			}
		}
	}
}

func TestRefusals(t *testing.T) {
	for _, s := range []string{"", "a.", "a..b", "a b", "a\r\nPUB", "a*", ">.a", "\xff", strings.Repeat("a", 256)} {
		if CheckPattern(s) == nil {
			t.Errorf("%q is accepted", s)
		}
	}
	if err := CheckLimits([]string{"a.*", "a.b.c", "b.>"}, []string{"b"}); err != nil {
		t.Errorf("valid limits: got %v, want no error", err)
	}
	if CheckLimits([]string{"a.>.b"}, nil) == nil {
		t.Error("limits with the pattern a.>.b: got no error, want one")
	}
}
