package files

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// addLarge gives the node the commit of a large file. It repeats one chunk, whose id is the result.
func (s *scene) addLarge() storage.ChunkID {
	s.t.Helper()
	u, err := s.holder.Upload(s.t.Context(), bytes.NewReader(someBytes(7, storage.MaxChunk)), storage.MaxFile)
	if err != nil {
		s.t.Fatal(err)
	}
	defer u.Release()
	m := storage.Manifest{Size: 65 * storage.MaxChunk, Chunks: slices.Repeat(u.Manifest().Chunks, 65)}
	made, err := s.holder.Save(s.t.Context(), storage.Draft{Kind: storage.KindFile, Path: "film", Content: m.Encode(), Author: storage.Ident{Name: "Ann"}})
	if err != nil {
		s.t.Fatal(err)
	}
	s.receive(s.t, s.holder, storage.Record{Commit: made[0], Content: m.Encode()})
	return m.Chunks[0]
}

func TestPlanPutsLargeFilesLast(t *testing.T) {
	inScene(t, 2, 1000, func(t *testing.T, s *scene) {
		s.remove(s.missing()[0])
		s.addLarge()
		type result struct {
			small, all      int
			smallFit, short bool
		}
		for free, want := range map[int64]result{
			1999:                    {1, 1, false, true},
			storage.MaxChunk + 1999: {2, 2, true, true}, // git needs the old revision
			storage.MaxChunk + 2000: {2, 67, true, false},
		} {
			p, err := makePlan(s.store, free)
			if got := (result{p.small, len(p.chunks), p.smallFit, p.short}); got != want || err != nil {
				t.Errorf("room for %d bytes: got %+v, %v; want %+v", free, got, err, want)
			}
		}
	})
}

func TestSmallFileOvertakesChunkOfLargeOne(t *testing.T) {
	inScene(t, 1, 10, func(t *testing.T, s *scene) {
		large := s.addLarge()
		s.link(routing.Source{RoundTrip: city, Slow: true}, mbit/100)
		s.start()
		timing.Pause(time.Minute)
		commit, small := saveChunk(t, s.holder, someBytes(8, 5000))
		s.receive(t, s.holder, commit)
		s.fetcher.WakeUp()
		timing.Pause(time.Minute)
		if !s.store.HasChunk(small.ID) || s.store.PartSize(large) == 0 {
			t.Errorf("small file here: %v, %d bytes of the large one; want true, and some", s.store.HasChunk(small.ID), s.store.PartSize(large))
		}
		s.wantAllWithin(time.Hour)
	})
}
