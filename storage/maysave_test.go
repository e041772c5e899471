package storage

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestMaySaveSparesUrgentSavesAndDecisions(t *testing.T) {
	refusal := errors.New("unpaid")
	s, err := Open(Config{Dir: "data", FS: vfs.NewMem(), MaySave: func() error { return refusal }})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for draft, want := range map[*Draft]error{{Kind: KindPage}: refusal, {Kind: KindPage, Urgent: true}: nil, {Kind: KindDecision}: nil} {
		if err := s.checkDrafts([]Draft{*draft}, 1); err != want {
			t.Errorf("%+v: %v", draft, err)
		}
	}
}
