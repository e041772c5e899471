package source

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// TestMakefileNamesNoTest keeps lists of tests, which go out of date unseen, from the Makefile and its scripts.
func TestMakefileNamesNoTest(t *testing.T) {
	scripts, err := filepath.Glob("../../.ci/*")
	if err != nil {
		t.Fatal(err)
	}
	testName := regexp.MustCompile(`\b(Test|Fuzz)[A-Z(]\w+`)
	for _, file := range append(scripts, "../../Makefile") {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if name := testName.Find(text); name != nil {
			t.Errorf("%s names %s; give the test a build tag or a //suite: comment", file, name)
		}
		if lines := bytes.Count(text, []byte("\n")); filepath.Base(file) == "Makefile" && lines >= 150 {
			t.Errorf("the Makefile has %d lines; move long recipes to scripts", lines)
		}
	}
}
