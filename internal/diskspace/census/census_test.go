package census

import (
	"bytes"
	"maps"
	"testing"

	"github.com/erwik/erwik/storage"
)

func TestSharedChunkCountsOnce(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	ann := storage.Ident{Name: "ann"}
	file := func(path, ending string) storage.Draft {
		content := append(make([]byte, storage.MaxChunk), ending...)
		upload, err := store.Upload(t.Context(), bytes.NewReader(content), storage.MaxFile)
		if err != nil {
			t.Fatal(err)
		}
		return storage.Draft{Kind: storage.KindFile, Path: path, Content: upload.Manifest().Encode(), Author: ann}
	}
	deletion := storage.Draft{Kind: storage.KindDelete, Path: "a.bin", After: []int{0}, Author: ann}
	if _, err := store.Save(t.Context(), file("a.bin", "1"), deletion, file("b.bin", "22")); err != nil {
		t.Fatal(err)
	}
	c, err := Take(t.Context(), store)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := c.Bytes(store.HasChunk), (map[Use]int64{Current: storage.MaxChunk + 2, Deleted: 1}); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := c.Bytes(func(storage.ChunkID) bool { return false }); len(got) > 0 {
		t.Errorf("without chunks: got %v, want nothing", got)
	}
}
