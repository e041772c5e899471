package filetree

import (
	"archive/zip"
	"errors"
	"io"
	"strings"
	"testing"
)

// storedZip returns an archive with one entry that is not compressed.
func storedZip(t *testing.T, name, content string) string {
	t.Helper()
	var packed strings.Builder
	w := zip.NewWriter(&packed)
	entry, err := w.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Store})
	if err == nil {
		_, err = io.WriteString(entry, content)
	}
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return packed.String()
}

func TestCutOffArchiveIsNotTakenForAnEntry(t *testing.T) {
	whole := storedZip(t, "Plan.docx", storedZip(t, "word/document.xml", "text"))
	for name, c := range map[string]struct {
		content string
		refused bool
	}{
		"whole":           {whole, false},
		"padded":          {whole + "\x00\x00", false},
		"self-extracting": {"#!/bin/sh\n" + whole, false},
		"cut off":         {whole[:len(whole)-40], true},
	} {
		a := &archive{Tree: new(Tree), limit: freeUnpacked}
		_, err := a.read(strings.NewReader(c.content), int64(len(c.content)), 1)
		if refused := err != nil; refused != c.refused {
			t.Errorf("%s: got the error %v, want a refusal: %v", name, err, c.refused)
		}
	}
}
