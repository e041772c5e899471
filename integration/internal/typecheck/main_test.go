package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestFindsWhatOnlyLinuxHas(t *testing.T) {
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":    {Data: []byte("module sample\n")},
		"a_test.go": {Data: []byte(`package a; import "syscall"; func f() { _ = syscall.SysProcAttr{Pdeathsig: 9} }`)},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := check(dir, "linux"); err != nil {
		t.Errorf("linux: %v", err)
	}
	if err := check(dir, "darwin"); err == nil || !strings.Contains(err.Error(), "Pdeathsig") {
		t.Errorf("darwin: got %v, want an error about Pdeathsig", err)
	}
}
