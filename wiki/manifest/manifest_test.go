package manifest

import (
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

func folderWith(text string) fstest.MapFS { return fstest.MapFS{File: {Data: []byte(text)}} }

func entry(path, name, kind string) string {
	return fmt.Sprintf(`{"path": %q, "name": %q, "kind": %q}`, path, name, kind)
}

func listing(entries ...string) string {
	return `{"format": 1, "entries": [` + strings.Join(entries, ",") + `]}`
}

func TestReadWhatWasWritten(t *testing.T) {
	want := Manifest{
		Closed: true,
		Order:  []api.FolderOrder{{Folder: "Docs", Names: []string{"B", "A"}}},
		Entries: []Entry{{
			Path: "Größe%3F.md", Name: "Größe?", Kind: Page, SHA256: "00", Author: "ann",
			Time: time.Unix(1e9, 0).UTC(), Heads: []storage.Hash{{1}}, Gone: true,
		}},
	}
	text, err := want.Encode()
	if err != nil {
		t.Fatal(err)
	}
	ofWindows := "\ufeff" + strings.ReplaceAll(string(text), "\n", "\r\n")
	for _, saved := range []string{string(text), ofWindows} {
		if got, err := Read(folderWith(saved)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, %v", got, err)
		}
	}
	if got, err := Read(fstest.MapFS{}); err != nil || len(got.Entries) > 0 {
		t.Errorf("without a manifest: %+v, %v", got, err)
	}
}

func TestRefusals(t *testing.T) {
	valid := entry("A.md", "A", "page")
	for text, why := range map[string]string{
		"":                                     "unexpected end",
		"{}":                                   "format 0",
		`{"format": 2}`:                        "format 2",
		"{\"format\": 1, \"x\": \"\xe4\"}":     "UTF-8",
		listing(valid, valid):                  "twice",
		listing(entry("../A.md", "A", "page")): "not within",
		listing(entry("/A.md", "A", "page")):   "not within",
		listing(entry(`..\A.md`, "A", "page")): "not within",
		listing(entry("C:A.md", "A", "page")):  "not within",
		listing(entry(".aws/id", "a", "file")): "hidden",
		listing(entry("a.zip", "A", "page")):   "does not fit",
		listing(entry("A.md", "A", "record")):  "does not fit",
		listing(entry("A.md", "../A", "page")): "../A",
	} {
		if _, err := Read(folderWith(text)); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%s: got %v, want %q", text, err, why)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(listing(entry("a/B.md", "a/B", "page"), entry("c.png", "c.png", "file")))
	f.Fuzz(func(t *testing.T, text string) {
		m, _ := Parse([]byte(text))
		for _, e := range m.Entries {
			if !filepath.IsLocal(e.Path) || strings.HasPrefix(filepath.Base(e.Path), ".") {
				t.Errorf("it has accepted the path %q", e.Path)
			}
		}
	})
}
