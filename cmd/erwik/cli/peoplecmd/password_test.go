package peoplecmd

import (
	"os"
	"path/filepath"
	"testing"
)

func writeSecret(t *testing.T, content string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestPasswordFileIsTrimmed(t *testing.T) {
	for _, content := range []string{"two words", "two words \r\n", "\n two words\t\n\n", "\uFEFFtwo words  "} {
		got, err := new(app).readPassword(writeSecret(t, content))
		if got != "two words" || err != nil {
			t.Errorf("%q: %q, %v", content, got, err)
		}
	}
}
