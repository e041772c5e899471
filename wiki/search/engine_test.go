package search

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/blevesearch/bleve/v2"
)

// TestEngineOpensIndexOfRootPackage: earlier versions made their index through the root package of bleve.
func TestEngineOpensIndexOfRootPackage(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "search")
	earlier, err := bleve.New(dir, bleve.NewIndexMapping())
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(earlier.Index("Tyres", "flat"), earlier.SetInternal([]byte("position"), []byte("7")), earlier.Close())
	if err != nil {
		t.Fatal(err)
	}
	opened, err := openEngine(dir, pagesInMemory)
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	if position, err := opened.internal("position"); err != nil || string(position) != "7" {
		t.Errorf("position %q, %v", position, err)
	}
	reader, err := opened.Reader()
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	if pages, err := reader.DocCount(); err != nil || pages != 1 {
		t.Errorf("%d pages, %v", pages, err)
	}
}
