//go:build unix

package pandoc

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestMissingOrOld(t *testing.T) {
	for script, want := range map[string]string{
		"":                      "not on PATH",
		"echo pandoc 2.9.2.1":   "has version 2.9.2.1",
		"echo no >&2; exit 127": "does not work",
	} {
		dir := t.TempDir()
		if script != "" {
			if err := os.WriteFile(filepath.Join(dir, "pandoc"), []byte("#!/bin/sh\n"+script+"\n"), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		t.Setenv("PATH", dir)
		_, err := Find(t.Context())
		if !errors.Is(err, ErrMissing) || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), "apt install pandoc") {
			t.Errorf("%q gives %v", script, err)
		}
	}
}
