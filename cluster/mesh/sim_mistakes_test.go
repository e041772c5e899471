package mesh

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// mistake is one wrong change of the core or of its simulator.
type mistake struct {
	name  string
	files map[string][]byte // changed files by name
}

// readMistakes reads testdata/mistakes. Each file holds a description, then pairs
// of sections: "-- old FILE --" with a text that FILE has exactly once, and
// "-- new FILE --" with the text that replaces it.
// It returns those whose names contain part, or each n-th if that is empty.
func readMistakes(t *testing.T, part string, nth int) (all []mistake) {
	names, err := filepath.Glob("testdata/mistakes/*" + part + "*.txt")
	if err != nil {
		t.Fatal(err)
	}
	for i, name := range names {
		if part == "" && i%nth != 0 {
			continue
		}
		m := mistake{strings.TrimSuffix(filepath.Base(name), ".txt"), make(map[string][]byte)}
		sections := strings.Split("\n"+string(readFile(t, name)), "\n-- ")[1:]
		if len(sections) == 0 || len(sections)%2 != 0 {
			t.Fatalf("%s has %d sections, want pairs", name, len(sections))
		}
		for i := 0; i < len(sections); i += 2 {
			file, old, _ := strings.Cut(sections[i]+"\n", " --\n")
			other, text, _ := strings.Cut(sections[i+1]+"\n", " --\n")
			file, isOld := strings.CutPrefix(file, "old ")
			if !isOld || other != "new "+file {
				t.Fatalf("%s: sections %q and %q are no pair", name, file, other)
			}
			if m.files[file] == nil {
				m.files[file] = readFile(t, file)
			}
			old, text = strings.TrimRight(old, "\n"), strings.TrimRight(text, "\n") // a part of a line will do
			if n := bytes.Count(m.files[file], []byte(old)); n != 1 {
				t.Fatalf("%s: %s has the old text %d times, want once:\n%s", name, file, n, old)
			}
			m.files[file] = bytes.Replace(m.files[file], []byte(old), []byte(text), 1)
		}
		all = append(all, m)
	}
	return all
}

func readFile(t *testing.T, name string) []byte {
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// TestMistakesFitTheSource tells whoever moves that code, long before a nightly run would.
func TestMistakesFitTheSource(t *testing.T) {
	if len(readMistakes(t, "", 1)) == 0 {
		t.Error("testdata/mistakes is empty")
	}
}
