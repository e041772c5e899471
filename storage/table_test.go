package storage

import (
	"bytes"
	"encoding/hex"
	"errors"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/internal/lib/timing"
)

// The largest page has its own block. If it is damaged, reader and repair quickly return
// an error with file and offset.
//
//suite:timing
func TestLargeBlockIsRefusedAtOnce(t *testing.T) {
	fs := vfs.NewMem()
	s := openTest(t, fs, "a")
	c := mustSave(t, s, page("P.md", hex.EncodeToString(randomBytes(1, MaxContent/2))))[0]
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = openTest(t, fs, "a") // this writes the log to a table
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	flipIn(t, fs, largestTable(t, fs))
	begin := time.Now()
	var log bytes.Buffer
	s, err := openLogged(fs, &log)
	if err != nil {
		t.Fatal(err)
	}
	if !s.Damage().Repaired { // Open did not need that block
		if _, err := s.Record(c.Hash); !errors.Is(err, ErrCorrupt) || !namesPlace.MatchString(err.Error()) {
			t.Errorf("got %v", err)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if s, err = openLogged(fs, &log); err != nil {
			t.Fatal(err)
		}
	}
	defer s.Close()
	timing.Target(t, "refusal and repair", time.Since(begin), 20*time.Second)
	if !s.Damage().Repaired || !namesPlace.MatchString(log.String()) {
		t.Errorf("repaired %t: %s", s.Damage().Repaired, log.String())
	}
}
