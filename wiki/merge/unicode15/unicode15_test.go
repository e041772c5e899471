//go:build !race

package unicode15

import (
	"crypto/sha256"
	"fmt"
	"testing"
	"unicode"
)

// The checksum is that of the same loop over the packages unicode and norm of Go 1.26, with which 0.5.0 was built.
func TestEveryCharacterIsAsInUnicode15(t *testing.T) {
	const want = "167acb3c5ef75872561a71cf672df517ac8e26e155adcacdf9d2ffe2417e6395"
	sum := sha256.New()
	for r := range unicode.MaxRune + 1 {
		var bits byte
		for _, has := range []bool{IsSpace(r), IsHan(r), IsPunct(r), IsLetterOrDigit(r), IsFormat(r)} {
			bits <<= 1
			if has {
				bits |= 1
			}
		}
		sum.Write(append([]byte{bits}, NFC("a"+string(r)+string(r)+"\u0301")...))
	}
	if got := fmt.Sprintf("%x", sum.Sum(nil)); got != want {
		t.Errorf("the properties have the checksum %s, want %s", got, want)
	}
}

// An earlier version stands in for 15.0 under a later compiler: Unicode 13.0 has added the composed vowel of Dives Akuru.
func TestLaterCharactersAreNotNormalized(t *testing.T) {
	const text = "e\u0301\U00011935\U00011930e\u0301\xff"
	for version, want := range map[string]string{
		"10.0.0": "é\U00011935\U00011930é\xff",
		"15.0.0": "é\U00011938é\xff",
	} {
		if got := nfcAsOf(version, text); got != want {
			t.Errorf("as of %s: got %+q, want %+q", version, got, want)
		}
	}
}
