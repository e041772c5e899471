package datadir

import (
	"os"
	"path/filepath"
	"testing"
)

func TestKeyIsMadeOnce(t *testing.T) {
	dir := t.TempDir()
	made, err := ReadOrCreateOperatorKey(dir)
	if err != nil {
		t.Fatal(err)
	}
	again, err := ReadOrCreateOperatorKey(dir)
	if err != nil || again != made {
		t.Errorf("the second start has the key %q, the first %q: %v", again, made, err)
	}

	err = os.WriteFile(filepath.Join(dir, OperatorKeyName), []byte("short\n"), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	_, err = ReadOrCreateOperatorKey(dir)
	if err == nil {
		t.Error("a damaged key is accepted or replaced")
	}
}
