package servecmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// TestValuesInFile: a key of the settings file takes a list only if its flag is
// repeatable, and never a table.
func TestValuesInFile(t *testing.T) {
	load := func(text string) (*settings, error) {
		file := filepath.Join(t.TempDir(), "settings.toml")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		s, c := &settings{}, &cobra.Command{}
		s.flags(c.Flags())
		s.config = file
		return s, s.fill(c, func(string) string { return "" })
	}
	s, err := load("name = \"e1\"\nproxy = [\"10.0.0.1\", \"10.0.0.2\"]\nurl = \"https://a.example\"\nconnections-from = 7\ndrain = \"3s\"\n")
	if err != nil || s.Name != "e1" || !slices.Equal(s.Proxies, []string{"10.0.0.1", "10.0.0.2"}) || !slices.Equal(s.URLs, []string{"https://a.example"}) || s.ConnectionsFrom != 7 {
		t.Errorf("%+v, %v", s, err)
	}
	for _, text := range []string{`name = ["e1", "e2"]`, `name = ["e1"]`, `name = []`, `listen = [":1", ":2"]`, `connections-from = [7]`, `name = {a = 1}`, `proxy = [["10.0.0.1"]]`, `url = [{a = 1}]`} {
		key, _, _ := strings.Cut(text, " ")
		if _, err := load(text); err == nil || !strings.Contains(err.Error(), key+": want ") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestWithDefaultPort(t *testing.T) {
	for typed, want := range map[string]string{
		"e1": "e1:8000", "wiki.example": "wiki.example:8000", "10.0.0.1": "10.0.0.1:8000", "::1": "[::1]:8000", "[::1]": "[::1]:8000",
		"e1:8001": "e1:8001", "[::1]:8001": "[::1]:8001", "": "", "8001": "8001", "e1:": "e1:", "http://e1": "http://e1", "a b": "a b",
	} {
		if got := withDefaultPort(typed); got != want {
			t.Errorf("%q becomes %q, want %q", typed, got, want)
		}
	}
}
