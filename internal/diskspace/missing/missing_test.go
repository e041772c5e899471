package missing

import (
	"bytes"
	"slices"
	"testing"

	"github.com/erwik/erwik/storage"
)

func TestSmallFilesComeFirst(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	open := func(name string) *storage.Store {
		store, err := storage.Open(storage.Config{Dir: t.TempDir(), Name: name})
		must(err)
		t.Cleanup(func() { must(store.Close()) })
		return store
	}
	holder, store := open("holder"), open("store")
	must(store.Admit(t.Context(), holder.Node(), "holder"))
	upload, err := holder.Upload(t.Context(), bytes.NewReader(make([]byte, storage.MaxChunk)), storage.MaxFile)
	must(err)
	receive := func(name string, chunks int) {
		m := storage.Manifest{Size: int64(chunks) * storage.MaxChunk, Chunks: slices.Repeat(upload.Manifest().Chunks, chunks)}
		made, err := holder.Save(t.Context(), storage.Draft{Kind: storage.KindFile, Path: name, Content: m.Encode(), Author: storage.Ident{Name: "Ann"}})
		must(err)
		_, err = store.Receive(t.Context(), []storage.Record{{Commit: made[0], Content: m.Encode()}})
		must(err)
	}

	receive("old film", smallChunks+1)
	if AnySmall(store) {
		t.Error("a large file counts as small")
	}
	receive("book", smallChunks)
	book := store.LastArrival()
	receive("new film", smallChunks+1)
	if !AnySmall(store) {
		t.Error("a file of 64 MiB counts as large")
	}
	got, err := SmallFirst(store, smallChunks+1)
	must(err)
	if len(got) != smallChunks+1 || got[0].Arrival != book || got[smallChunks].Arrival != book+1 {
		t.Errorf("got %v, want the chunks of commit %d, and then one of the next", got, book)
	}
}
