package server_test

import (
	"fmt"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/server"
)

func TestActivityFollowsBans(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var stores [2]*storage.Store
	for i := range stores {
		store, err := storage.Open(storage.Config{Dir: t.TempDir(), Name: fmt.Sprint("e", i)})
		must(err)
		t.Cleanup(func() { store.Close() })
		stores[i] = store
	}
	here, other := stores[0], stores[1]
	must(here.Admit(t.Context(), other.Node(), other.Name()))
	must(here.Ban(t.Context(), storage.BanTarget{Node: other.Node(), Name: other.Name()}))
	s, err := server.New(server.Config{Store: here})
	must(err)
	defer s.Close()
	want := func(when string, count int) {
		t.Helper()
		all, err := s.RecentEdits(nil, func(api.Activity) bool { return true })
		if err != nil || len(all) != count {
			t.Errorf("%s: %d changes, want %d: %v", when, len(all), count, err)
		}
	}
	saved, err := other.Save(t.Context(), storage.Draft{Kind: storage.KindPage, Path: "One.md", Content: []byte("text"), Author: storage.Ident{Name: "ann"}})
	must(err)
	var records []storage.Record
	must(other.Range([]storage.Span{{Log: saved[0].Log}}, func(r storage.Record) bool {
		records = append(records, r)
		return true
	}))
	_, err = here.Receive(t.Context(), records)
	must(err)
	want("while its node is banned", 0)
	must(here.Unban(t.Context(), other.Node()))
	want("after the unban", 1)
	want("at the next look", 1)
}

// TestPreparedActivity: a question while the last changes are being read gets each of them once.
func TestPreparedActivity(t *testing.T) {
	store, err := storage.Open(storage.Config{Dir: t.TempDir(), Name: "e1"})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	drafts := make([]storage.Draft, 1500)
	for i := range drafts {
		drafts[i] = storage.Draft{Kind: storage.KindPage, Path: fmt.Sprint(i, ".md"), Author: storage.Ident{Name: "ann"}}
	}
	if _, err := store.Save(t.Context(), drafts...); err != nil {
		t.Fatal(err)
	}
	s, err := server.New(server.Config{Store: store})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	s.PrepareRecentEdits()
	<-s.Catalog.Loaded()
	all, err := s.RecentEdits(nil, func(api.Activity) bool { return true })
	if err != nil || len(all) != len(drafts) {
		t.Errorf("got %d changes and %v, want %d", len(all), err, len(drafts))
	}
}
