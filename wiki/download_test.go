package wiki_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
)

// wantPaths checks what a zip has before its manifest.
func wantPaths(t *testing.T, answer *httptest.ResponseRecorder, want ...string) {
	t.Helper()
	wantStatus(t, answer, 200)
	archive, err := zip.NewReader(bytes.NewReader(answer.Body.Bytes()), int64(answer.Body.Len()))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, file := range archive.File {
		got = append(got, file.Name)
		if file.Method == zip.Store {
			t.Errorf("%s is stored, so a reader of a stream cannot find its end", file.Name)
		}
	}
	if !slices.Equal(got, append(want, ".erwik.export")) {
		t.Errorf("the zip has %q, want %q", got, want)
	}
}

func TestZipHasSubpagesAndTheirFiles(t *testing.T) {
	w := newWorld(t, nil)
	for _, file := range []string{"logo.png", "T/unused.png", "other.png", "old.pdf"} {
		w.putFile(file, file, 201, "")
	}
	w.put("T", "![[logo.png]] ![[Two]] ![[none.png]] [x](/-/files/old.pdf)")
	w.put("Two", "![[other.png]]")
	for _, name := range []string{"T/A", "T/a", "T/b:c"} {
		w.put(name, "text")
	}
	wantStatus(t, w.json("POST", v1+"move", fields{"from": "-/files/old.pdf", "to": "new.pdf", "update_links": false}), 201)
	wantPaths(t, w.get("/-/export/T"), "T.md", "T/A.md", "T/a (2).md", "T/b%3Ac.md", "logo.png", "old.pdf", "T/unused.png")
	wantPaths(t, w.get("/-/export/Home"), "Home.md")
	wantStatus(t, w.get("/-/export/None"), 404)
	text := w.get("/-/export/T/A?format=md")
	if got := text.Header().Get("Content-Disposition"); got != "attachment; filename=A.md" || text.Body.String() != "text" {
		t.Errorf("got %q as %s", text.Body, got)
	}
}

func TestExportAsksAboutConflicts(t *testing.T) {
	w := newWorld(t, nil)
	w.fork("Plan", w.put("Plan", "one\n"), "two\n", "three\n")
	for _, address := range []string{"/-/export/Plan?format=md", "/-/export/Plan?format=zip"} {
		question := w.get(address)
		wantStatus(t, question, 409)
		wantBody(t, question, "only one version", "partial=1")
		wantStatus(t, w.get(address+"&partial=1"), 200)
	}
}

// fillFolder saves so many pages at once.
func (w *world) fillFolder(folder string, count int) {
	w.t.Helper()
	var drafts []storage.Draft
	for i := range count {
		drafts = append(drafts, storage.Draft{Kind: storage.KindPage, Path: fmt.Sprintf("%s/%d.md", folder, i), Author: storage.Ident{Name: "ann"}})
	}
	for batch := range slices.Chunk(drafts, 500) {
		if _, err := w.store.Save(w.t.Context(), batch...); err != nil {
			w.t.Fatal(err)
		}
	}
}

func TestLargeZipIsRefused(t *testing.T) {
	w := newWorld(t, nil)
	w.fillFolder("Log", 2001)
	refusal := w.get("/-/export/Log")
	wantStatus(t, refusal, 413)
	wantBody(t, refusal, "erwik export")
}

func TestZipWithTooMuchTextIsRefused(t *testing.T) {
	w := newWorld(t, nil)
	text := strings.Repeat("x", 1<<19-1) + "\n"
	for i := range 33 {
		w.put(fmt.Sprint("Log/", i), text)
	}
	refusal := w.get("/-/export/Log")
	wantStatus(t, refusal, 413)
	wantBody(t, refusal, "16 MiB of text")
}

// slowReader calls meanwhile before it takes the first bytes of a response.
type slowReader struct {
	*httptest.ResponseRecorder
	meanwhile func()
}

func (r slowReader) Write(p []byte) (int, error) {
	if r.Body.Len() == 0 {
		r.meanwhile()
	}
	return r.ResponseRecorder.Write(p)
}

func TestFourZipsAtOnce(t *testing.T) {
	w := newWorld(t, nil)
	w.put("Plan", "text")
	statuses := make([]int, 5)
	var download func(client int)
	download = func(client int) {
		if client == len(statuses) {
			wantStatus(t, w.get("/-/export/Plan?format=md"), 200)
			return
		}
		r := httptest.NewRequest("GET", "/-/export/Plan", nil)
		r.RemoteAddr = fmt.Sprintf("192.0.2.%d:1", 10+client)
		answer := slowReader{httptest.NewRecorder(), func() { download(client + 1) }}
		w.handler.ServeHTTP(answer, r)
		statuses[client] = answer.Code
	}
	for range 2 { // the second round needs all four slots back
		download(0)
		if want := []int{200, 200, 200, 200, 503}; !slices.Equal(statuses, want) {
			t.Fatalf("got %v, want %v", statuses, want)
		}
	}
}

func TestZipNamesAnUnlinkedFileThatItOmits(t *testing.T) {
	w := newWorld(t, nil)
	w.put("T", "text")
	for _, content := range []string{"one", "two"} {
		upload, err := w.store.Upload(t.Context(), strings.NewReader(content), storage.MaxFile)
		if err != nil {
			t.Fatal(err)
		}
		version := storage.Draft{Kind: storage.KindFile, Path: "T/forked.txt", Content: upload.Manifest().Encode(), Author: storage.Ident{Name: "ann"}}
		_, err = w.store.Save(t.Context(), version)
		if err := errors.Join(err, upload.Release()); err != nil {
			t.Fatal(err)
		}
	}
	wantPaths(t, w.get("/-/export/T"), "T.md", "OMITTED.txt")
}
