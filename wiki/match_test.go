package wiki_test

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// TestIfMatch saves and deletes pages and files under a condition.
func TestIfMatch(t *testing.T) {
	for kind, target := range map[string]string{"page": v1 + "pages/Page", "file": "/-/files/a.txt"} {
		w := newWorld(t, nil)
		put := func(text string, headers ...string) int {
			t.Helper()
			if kind == "page" {
				return w.json("PUT", target, fields{"text": text}, headers...).Code
			}
			return w.do("PUT", target, text, headers...).Code
		}
		want := func(what string, got, status int, text string) {
			t.Helper()
			if got != status {
				t.Errorf("%s, %s: status %d, want %d", kind, what, got, status)
			}
			if answer := w.get(target, "Accept", "application/json"); text != "" && !strings.Contains(answer.Body.String(), text) || text == "" && answer.Code != 404 {
				t.Errorf("%s, %s: there is %s, want %q", kind, what, answer.Body, text)
			}
		}
		want("nothing to replace", put("one", "If-Match", "*"), 412, "")
		want("new", put("one", "If-None-Match", "*"), 201, "one")
		want("not new", put("two", "If-None-Match", "*"), 412, "one")
		first := w.get(target).Header().Get("ETag")
		want("not changed since", put("two", "If-Match", first), 200, "two")
		want("changed since", put("three", "If-Match", first), 412, "two")
		want("same text, changed since", put("two", "If-Match", first), 412, "two")
		want("one of several", put("three", "If-Match", first+`, W/`+w.get(target).Header().Get("ETag")), 200, "three")
		want("any version", put("four", "If-Match", "*"), 200, "four")
		want("delete, changed since", w.do("DELETE", target, "", "If-Match", first).Code, 412, "four")
		want("delete", w.do("DELETE", target, "", "If-Match", w.get(target).Header().Get("ETag")).Code, 200, "")
		want("deleted since", put("five", "If-Match", first), 412, "")
	}
}

// TestIfMatchAndBase: the base counts, but only if the version matches.
func TestIfMatchAndBase(t *testing.T) {
	w := newWorld(t, nil)
	first := w.put("Page", five)
	w.put("Page", "one\n2\n3\n4\n5\n", first)
	etag := w.get(v1 + "pages/Page").Header().Get("ETag")
	body := fields{"text": "1\n2\n3\n4\nfive\n", "base": []string{first}}
	problem := w.json("PUT", v1+"pages/Page", body, "If-Match", `"other"`)
	wantStatus(t, problem, 412)
	if got := decode(t, problem); got["code"] != "changed" || problem.Header().Get("Content-Type") != "application/problem+json" {
		t.Errorf("problem %v", got)
	}
	answer := w.json("PUT", v1+"pages/Page", body, "If-Match", etag)
	wantStatus(t, answer, 200)
	if decode(t, answer)["merged"] != true {
		t.Errorf("not merged: %s", answer.Body)
	}
	wantStatus(t, w.json("PUT", v1+"pages/Home", fields{"text": "mine"}, "If-None-Match", "*"), 412) // the program has one
}

// TestIfMatchOfAFileInConflict: an ETag names one version, so the other one stays.
func TestIfMatchOfAFileInConflict(t *testing.T) {
	w := newWorld(t, nil)
	for _, text := range []string{"one", "two"} {
		upload, err := w.store.Upload(t.Context(), strings.NewReader(text), 100)
		if err != nil {
			t.Fatal(err)
		}
		d := storage.Draft{Kind: storage.KindFile, Path: page.FileName("a.txt").Path(), Content: upload.Manifest().Encode(), Author: storage.Ident{Name: "Bob", Time: 1}}
		if _, err := w.store.Save(t.Context(), d); err != nil {
			t.Fatal(err)
		}
		if err := upload.Release(); err != nil {
			t.Fatal(err)
		}
	}
	answer := w.do("PUT", server.FilesPath+"a.txt", "three", "If-Match", w.get(server.FilesPath+"a.txt").Header().Get("ETag"))
	wantStatus(t, answer, 409)
}
