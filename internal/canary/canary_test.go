package canary_test

import (
	"bytes"
	"compress/zlib"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/blevesearch/bleve/v2/document"
	index "github.com/blevesearch/bleve_index_api"
	segment "github.com/blevesearch/scorch_segment_api/v2"
	zap "github.com/blevesearch/zapx/v17"
	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/internal/canary"
)

// text repeats itself, so no compression leaves it as it is.
var text = strings.Repeat("canary7", 30)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func deflated(t *testing.T) []byte {
	b := bytes.NewBufferString("header")
	w := zlib.NewWriter(b)
	_, err := w.Write([]byte(text))
	must(t, err)
	must(t, w.Close())
	return b.Bytes()
}

func writeDatabase(t *testing.T, dir string, value []byte, asTable bool) {
	db, err := pebble.Open(dir, &pebble.Options{DisableWAL: asTable, FormatMajorVersion: pebble.FormatValueSeparation})
	must(t, err)
	must(t, db.Set([]byte("key"), value, pebble.NoSync))
	if asTable {
		must(t, db.Flush())
	}
	must(t, db.Close())
}

func writeSegment(t *testing.T, dir string, options index.FieldIndexingOptions) {
	d := document.NewDocument("page")
	d.AddIDField()
	d.AddField(document.NewTextFieldCustom("text", nil, []byte(text), options, nil))
	for _, field := range d.Fields {
		if field.Options().IsIndexed() {
			field.Analyze()
		}
	}
	s, _, err := new(zap.ZapPlugin).New([]index.Document{d})
	must(t, err)
	must(t, s.(segment.UnpersistedSegment).Persist(filepath.Join(dir, "1.zap")))
}

func TestEachLayerFindsWhatTheOthersMiss(t *testing.T) {
	for name, write := range map[string]func(dir string){
		"raw":                       func(dir string) { must(t, os.WriteFile(filepath.Join(dir, "file"), []byte(text), 0o600)) },
		"pack":                      func(dir string) { must(t, os.WriteFile(filepath.Join(dir, "chunk"), deflated(t), 0o600)) },
		"table":                     func(dir string) { writeDatabase(t, dir, []byte(text), true) },
		"table with an object":      func(dir string) { writeDatabase(t, dir, deflated(t), true) },
		"log":                       func(dir string) { writeDatabase(t, dir, deflated(t), false) },
		"index with a term":         func(dir string) { writeSegment(t, dir, index.IndexField) },
		"index with a stored field": func(dir string) { writeSegment(t, dir, index.StoreField) },
	} {
		dir := t.TempDir()
		write(dir)
		layer, _, _ := strings.Cut(name, " ")
		if hits, err := canary.Find(dir, text); err != nil || len(hits) != 1 || hits[0].Layer != layer {
			t.Errorf("%s: %v, %v", name, hits, err)
		}
		if hits, err := canary.Find(dir, "sparrow"); err != nil || len(hits) > 0 {
			t.Errorf("%s, another text: %v, %v", name, hits, err)
		}
	}
}

func TestUnfinishedFilesAreNoError(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"000001.sst", "000002.log", "3.zap"} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	if hits, err := canary.Find(dir, text); err != nil || len(hits) != 3 {
		t.Errorf("%v, %v", hits, err)
	}
}
