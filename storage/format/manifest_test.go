package format

import (
	"strings"
	"testing"
)

func TestManifestsAreStrict(t *testing.T) {
	sum := strings.Repeat("ab", 32)
	empty := "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
	for _, good := range []string{
		"erwik file 1\nsize 0\nsha256 " + empty + "\n",
		"erwik file 1\nsize 5\nsha256 " + sum + "\nchunk " + sum + "\n",
		"erwik file 1\nsize 1048577\nsha256 " + empty + "\nchunk " + sum + "\nchunk " + sum + "\n",
		"erwik file 1\nsize 67108864\nsha256 " + empty + strings.Repeat("\nchunk "+sum, 64) + "\n",
		"erwik file 1\nsize 2147483648\nsha256 " + empty + strings.Repeat("\nchunk "+sum, 2048) + "\n",
	} {
		m, err := ParseManifest([]byte(good))
		if err != nil || string(m.Encode()) != good {
			t.Errorf("%.60q: %v", good, err)
		}
	}
	for _, bad := range []string{
		"", "erwik file 2\nsize 0\nsha256 " + empty + "\n", "erwik file 1\nsize 0\nsha256 " + sum + "\n",
		"erwik file 1\nsize 0\nsha256 " + empty, "erwik file 1\nsize 00\nsha256 " + empty + "\n",
		"erwik file 1\nsize +0\nsha256 " + empty + "\n", "erwik file 1\nsize -1\nsha256 " + empty + "\n",
		"erwik file 1\r\nsize 0\nsha256 " + empty + "\n", "erwik file 1\nsize 0\nsha256 " + strings.ToUpper(empty) + "\n",
		"erwik file 1\nsize 0\nsha256 " + empty + "\nchunk " + sum + "\n",
		"erwik file 1\nsize 5\nsha256 " + empty + "\nchunk " + sum + "\n",
		"erwik file 1\nsize 5\nsha256 " + sum + "\n",
		"erwik file 1\nsize 5\nsha256 " + sum + "\nchunk " + sum + "\n\n",
		"erwik file 1\nsize 1048577\nsha256 " + sum + "\nchunk " + sum + "\n",
		"erwik file 1\nsize 2147483649\nsha256 " + empty + strings.Repeat("\nchunk "+sum, 2049) + "\n",
		"erwik file 1\nsize 18446744073709551616\nsha256 " + empty + "\n",
		"erwik file 1\nsize 5\nsha256 " + sum + "\nchunk ../../../../etc/passwd\n",
		strings.Repeat("x", 1<<20),
	} {
		if m, err := ParseManifest([]byte(bad)); err == nil {
			t.Errorf("%.80q is read as %+v", bad, m)
		}
	}
}

func FuzzManifest(f *testing.F) {
	sum := strings.Repeat("ab", 32)
	f.Add("erwik file 1\nsize 5\nsha256 " + sum + "\nchunk " + sum + "\n")
	f.Add("erwik file 1\nsize 67108865\nsha256 " + sum + strings.Repeat("\nchunk "+sum, 65) + "\n")
	f.Add("erwik file 1\nsize 2147483648\nsha256 " + sum + strings.Repeat("\nchunk "+sum, 2048) + "\n")
	f.Fuzz(func(t *testing.T, text string) {
		m, err := ParseManifest([]byte(text))
		if err == nil && string(m.Encode()) != text {
			t.Errorf("%q reads as %+v", text, m)
		}
	})
}
