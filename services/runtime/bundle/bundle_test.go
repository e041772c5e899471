package bundle

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/fstest"
	"time"
)

func TestRoundTrip(t *testing.T) {
	source := fstest.MapFS{
		"run": {Data: []byte("x"), Mode: 0o700, ModTime: time.Now()}, "lib/ü.c": {}, "link": {Data: []byte("run"), Mode: fs.ModeSymlink},
		".git/HEAD": {}, "target/CACHEDIR.TAG": {},
	}
	var first, second bytes.Buffer
	dir := t.TempDir()
	if err := errors.Join(Pack(&first, source, "."), Unpack(bytes.NewReader(first.Bytes()), dir), Pack(&second, os.DirFS(dir), ".")); err != nil {
		t.Fatal(err)
	}
	if entries, _ := os.ReadDir(dir); len(entries) != 3 || !bytes.Equal(first.Bytes(), second.Bytes()) {
		t.Errorf("the copy has %v, or another archive", entries)
	}
	if o, err := ReadOutline(&first, "lib", func(string) bool { return true }); !slices.Equal(o.Names, []string{"ü.c"}) || len(o.Texts) != 1 {
		t.Errorf("lib has %v, %v", o, err)
	}
}

func TestUnpackStaysInside(t *testing.T) {
	for name, headers := range map[string][]tar.Header{
		"parent":    {{Name: "../out"}},
		"link":      {{Name: "up", Typeflag: tar.TypeSymlink, Linkname: ".."}, {Name: "up/out"}},
		"overwrite": {{Name: "a", Typeflag: tar.TypeSymlink, Linkname: "../out"}, {Name: "a"}},
		"fifo":      {{Name: "a", Typeflag: tar.TypeFifo}},
	} {
		var packed bytes.Buffer
		zip := gzip.NewWriter(&packed)
		out := tar.NewWriter(zip)
		for _, h := range headers {
			out.WriteHeader(&h)
		}
		out.Close()
		zip.Close()
		dir := t.TempDir()
		err := Unpack(&packed, filepath.Join(dir, "in"))
		if entries, _ := os.ReadDir(dir); err == nil || len(entries) != 1 {
			t.Errorf("%s: %v, and the parent has %v", name, err, entries)
		}
	}
}

func TestModeByContent(t *testing.T) {
	for content, want := range map[string]fs.FileMode{"#!/bin/sh\n": 0o755, "\x7fELF\x02": 0o755, "# Notes": 0o644, "": 0o644} {
		if got, err := modeByContent(fstest.MapFS{"file": {Data: []byte(content)}}, "file"); got != want || err != nil {
			t.Errorf("%q: got %v, %v, want %v", content, got, err, want)
		}
	}
}
