package server_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/server"
)

// listKeeper is a registry that only takes the lists of pages.
type listKeeper struct {
	server.Services
	lists map[string]string
}

func (k listKeeper) SetList(page, lines string) { k.lists[page] = lines }

// TestStartFromSnapshot: the registry and Federated Wiki get the pages that the catalog does not read again.
func TestStartFromSnapshot(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: "data", FS: vfs.NewMem(), Name: "e1"})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	texts := map[string]string{"Listing": "```services\necho http://127.0.0.1:1\n```\n"}
	for i := range 200 {
		texts[fmt.Sprint("Page ", i)] = "# Heading"
	}
	for name, text := range texts {
		draft := storage.Draft{Kind: storage.KindPage, Path: name + ".md", Content: []byte(text), Author: storage.Ident{Name: "Ann"}}
		if _, err := store.Save(t.Context(), draft); err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	start := func(what string, wantsRead bool) {
		keeper := listKeeper{lists: map[string]string{}}
		s, err := server.New(server.Config{Store: store, CatalogDir: dir, Services: keeper})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		<-s.Catalog.Loaded()
		if _, isRead := keeper.lists["Page 7"]; isRead != wantsRead {
			t.Errorf("%s: a plain page was read: %v", what, isRead)
		}
		if list := keeper.lists["Listing"]; list != "echo http://127.0.0.1:1\n" {
			t.Errorf("%s: the list of services is %q", what, list)
		}
		if name, _ := s.Federated.Find("page-7"); name != "Page 7" || s.Catalog.Heading("Page 7") != "Heading" {
			t.Errorf("%s: the slug leads to %q, and the heading is %q", what, name, s.Catalog.Heading("Page 7"))
		}
	}
	start("the first start", true)
	start("a restart", false)
	if err := os.Truncate(filepath.Join(dir, "snapshot"), 1000); err != nil {
		t.Fatal(err)
	}
	start("a start after damage", true)
	start("the next start", false)
}
