package numeral

import (
	"strings"
	"testing"
)

func TestSystems(t *testing.T) {
	numbers := []int{-1, 1, 2, 14, 28, 105, 4000}
	for want, write := range map[string]func(int) string{
		"-1 a b n ab da ewv":         func(n int) string { return Alphabetic(n, Latin) },
		"-1 a b n bb aaaaa 4000":     func(n int) string { return Symbolic(n, Latin) },
		"-1 ① ② 14 28 105 4000":      func(n int) string { return Fixed(n, "①②") },
		"-1 １ ２ １４ ２８ １０５ ４０００":      func(n int) string { return Digits(n, "０１２３４５６７８９") },
		"-1 i ii xiv xxviii cv 4000": Roman,
		"-1 一 二 十四 二十八 一百零五 4000":    Han,
	} {
		var written []string
		for _, n := range numbers {
			written = append(written, write(n))
		}
		if got := strings.Join(written, " "); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
