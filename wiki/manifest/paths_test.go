package manifest

import "testing"

func TestWithDashes(t *testing.T) {
	exists := func(path string) bool { return path == "old/%2D1.jpg" }
	for file, want := range map[string]string{
		"a/%2D---.jpg": "a/----.jpg",
		"%2D1/%2D2.md": "-1/-2.md",
		"%2Drf":        "%2Drf",
		"%2D-help":     "%2D-help",
		"%2D1%3F":      "%2D1%3F",
		"old/%2D1.jpg": "old/%2D1.jpg",
	} {
		if got := WithDashes(file, exists); got != want {
			t.Errorf("%s: got %s, want %s", file, got, want)
		}
	}
}

func TestWithoutClash(t *testing.T) {
	isDirectory := map[string]bool{"a": true, "a/b.md": false, "a/b (2).md": false, "c": false}
	isTaken := func(path string, forDirectory bool) bool {
		directory, found := isDirectory[path]
		return found && !(directory && forDirectory)
	}
	for file, want := range map[string]string{
		"a/free.md": "a/free.md",
		"a/b.md":    "a/b (3).md",
		"a":         "a (2)",
		"c/d.md":    "c (2)/d.md",
	} {
		if got := WithoutClash(file, isTaken); got != want {
			t.Errorf("%s: got %s, want %s", file, got, want)
		}
	}
}
