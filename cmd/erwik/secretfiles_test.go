package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/services/zone"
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

func TestZoneKeyInUTF16(t *testing.T) {
	o := robinOptions{provider: "dynadot", keyFile: writeSecret(t, "\xff\xfek\x001\x00\r\x00\n\x00")}
	o.Service = "web"
	z, err := o.open(func(string) string { return "" }, "example.org")
	if err != nil || z.(*zone.Dynadot).Key != "k1" {
		t.Errorf("%+v, %v", z, err)
	}
}
