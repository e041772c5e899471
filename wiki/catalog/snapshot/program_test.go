package snapshot

import (
	"bytes"
	"os"
	"runtime"
	"testing"
)

func TestOnlyAComputedBuildIDStandsForTheProgram(t *testing.T) {
	path, _, err := findProgram()
	if err != nil {
		t.Fatal(err)
	}
	program, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	id := buildID(bytes.NewReader(program))
	if runtime.GOOS == "linux" && id == nil {
		t.Fatal("the test binary has no build ID")
	}
	fixed := bytes.Replace(program, id, bytes.Repeat([]byte("x"), len(id)), 1)
	for name, other := range map[string][]byte{"a fixed ID": fixed, "a cut file": program[:100], "an empty file": nil} {
		if got := buildID(bytes.NewReader(other)); got != nil {
			t.Errorf("%s gives the build ID %q", name, got)
		}
	}
}
