package files

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/internal/pullconn/pullconntest"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// missing returns all chunks that the node lacks, the newest file first.
func (s *scene) missing() []storage.MissingChunk {
	all, err := s.store.MissingChunks(storage.MissingChunk{}, maxListed)
	if err != nil {
		s.t.Error(err)
	}
	return all
}

// bound gives the node room for the bytes in the result, which the test may change.
func (s *scene) bound(bytes int64) *atomic.Int64 {
	space := new(atomic.Int64)
	space.Store(bytes)
	all := s.fetcher.MissingBytes()
	s.fileRoom = func() int64 { return space.Load() - (all - s.fetcher.MissingBytes()) }
	return space
}

// remove deletes the file that begins with the chunk m.
func (s *scene) remove(m storage.MissingChunk) {
	s.t.Helper()
	path := m.ID.String() + ".bin"
	heads, err := s.store.Heads(path)
	if err == nil {
		deletion := storage.Draft{Kind: storage.KindDelete, Path: path, Parents: []storage.Hash{heads[0].Hash}, Author: storage.Ident{Name: "Ann"}}
		_, err = s.store.Save(s.t.Context(), deletion)
	}
	if err != nil {
		s.t.Fatal(err)
	}
}

// pass reads the chunks of file in order, and returns the bytes that have passed through.
func (s *scene) pass(file []storage.MissingChunk) (all []byte) {
	for i, m := range file {
		data, err := s.fetcher.Read(s.t.Context(), m, len(file)-1-i)
		if err != nil {
			s.t.Errorf("read chunk %d: %v", i, err)
		}
		all = append(all, data...)
	}
	return all
}

func (s *scene) inTransit() int {
	s.fetcher.mu.Lock()
	defer s.fetcher.mu.Unlock()
	return s.fetcher.transit.bytes
}

func makePlan(store *storage.Store, free int64) (plan, error) {
	p := planner{store: store}
	if err := p.measure(); err != nil {
		return plan{}, err
	}
	return p.planFor(free)
}

func TestPlanPutsCurrentFilesFirst(t *testing.T) {
	inScene(t, 4, 1000, func(t *testing.T, s *scene) {
		files := s.missing()
		s.remove(files[0])
		s.remove(files[2])
		for free, want := range map[int64][]int{-5: nil, 999: nil, 1999: {1}, 3999: {1, 3}, 4000: {1, 3, 0, 2}} {
			p, err := makePlan(s.store, free)
			got := api.Map(p.chunks, func(m storage.MissingChunk) int { return slices.Index(files, m) })
			if err != nil || !slices.Equal(got, want) || p.short != (free < 4000) {
				t.Errorf("room for %d bytes: got files %v, short %v, %v; want %v", free, got, p.short, err, want)
			}
		}
	})
}

func TestSmallNodeBecomesWholeWhenItGetsRoom(t *testing.T) {
	const size = storage.MaxChunk + 1000
	inScene(t, 3, size, func(t *testing.T, s *scene) {
		space := s.bound(2*size - 1)
		line := s.link(tested(city), 50*mbit)
		s.start()
		if !s.short.Load() {
			t.Error("the shortage is not announced at the start")
		}
		timing.Pause(2 * time.Minute)
		want := api.Shortage{Files: 2, Bytes: 2 * size, Needed: size + 1, ByChoice: true}
		if got := s.fetcher.Shortage(); got == nil || *got != want {
			t.Errorf("got the shortage %+v, want %+v", got, want)
		}
		if carried := line.Carried(); carried > size+size/100 {
			t.Errorf("the line has carried %d bytes, want one file of %d", carried, size)
		}
		if stalled, waiting := s.fetcher.Stalled(), s.fetcher.Backlog().Files; stalled != 0 || waiting != 0 {
			t.Errorf("%d files have waited for %v, want none", waiting, stalled)
		}

		space.Store(3 * size)
		s.wantAllWithin(10 * time.Second)
		timing.Pause(2 * listEvery)
		if s.short.Load() || s.fetcher.Shortage() != nil {
			t.Error("the shortage has not ended")
		}
	})
}

func TestFewBytesNeedNoSpareRoom(t *testing.T) {
	const size = 100_000
	for name, c := range map[string]struct {
		above, fileSpace int64
		missing          int
	}{
		"all are a fiftieth":         {50 * 3 * size, diskspace.Unlimited, 0},
		"only each of them is":       {50*3*size - 1, diskspace.Unlimited, 3},
		"all that it may fetch, too": {50 * size, size, 2},
	} {
		t.Run(name, func(t *testing.T) {
			inScene(t, 3, size, func(t *testing.T, s *scene) {
				s.leave(c.above)
				s.bound(c.fileSpace)
				s.link(tested(city), 50*mbit)
				s.start()
				timing.Pause(time.Minute)
				if got := len(s.missing()); got != c.missing || s.short.Load() != (got > 0) {
					t.Errorf("got %d missing files and the shortage %+v, want %d", got, s.fetcher.Shortage(), c.missing)
				}
			})
		})
	}
}

func TestFilesWaitForTheFirstCopy(t *testing.T) {
	inScene(t, 2, 1000, func(t *testing.T, s *scene) {
		files := s.missing()
		s.bound(1000)
		s.copying.Store(true)
		s.link(tested(city), 50*mbit)
		s.start()
		timing.Pause(5 * time.Second)
		s.remove(files[0])
		s.copying.Store(false)
		timing.Pause(5 * time.Second)
		if got := s.missing(); !slices.Equal(got, files[:1]) {
			t.Errorf("the node lacks %v, want only the deleted file %v", got, files[0])
		}
	})
}

func TestPassingFileFillsTheLine(t *testing.T) {
	const size = 12e6
	inScene(t, 1, size, func(t *testing.T, s *scene) {
		file := s.missing()
		s.bound(0)
		s.link(tested(city), 50*mbit)
		s.start()
		began := time.Now()
		if got := s.pass(file); !bytes.Equal(got, someBytes(1, size)) {
			t.Errorf("got %d other bytes", len(got))
		}
		if took, want := time.Since(began), (bandwidth.Rate{Bytes: 50 * mbit}).Time(size)+8*city; took > want {
			t.Errorf("it took %v, want at most %v", took, want)
		}
		if stored := size - s.fetcher.MissingBytes(); stored != 0 {
			t.Errorf("%d bytes are on the disk, want none", stored)
		}
	})
}

func TestManyReadersShareBoundedMemory(t *testing.T) {
	const files, size = 12, 3 * storage.MaxChunk
	inScene(t, files, size, func(t *testing.T, s *scene) {
		s.bound(0)
		line := s.link(tested(city), 50*mbit)
		s.start()
		var readers sync.WaitGroup
		for file := range slices.Chunk(s.missing(), 3) {
			readers.Go(func() {
				s.pass(file[:1])
				s.fetcher.Read(t.Context(), file[0], 2) // has the rest read ahead, for a slow reader
				timing.Pause(10 * time.Second)
				if got := s.inTransit(); got > maxInTransit {
					t.Errorf("%d bytes are in transit, want at most %d", got, maxInTransit)
				}
				s.pass(file[1:])
			})
		}
		readers.Wait()
		if carried := line.Carried(); carried > files*size*101/100 {
			t.Errorf("the line has carried %d bytes, want each of %d once", carried, files*size)
		}
		if got := s.inTransit(); got != 0 {
			t.Errorf("%d bytes stay in transit, want none", got)
		}
	})
}

func TestOnlyWhatIsAskedForPassesThrough(t *testing.T) {
	inScene(t, 1, 4*storage.MaxChunk, func(t *testing.T, s *scene) {
		file := s.missing()
		s.bound(0)
		line := s.link(tested(city), 50*mbit)
		s.start()
		for range 3 { // ranges of one chunk, by a reader who never comes for the next
			if _, err := s.fetcher.Read(t.Context(), file[1], 1); err != nil {
				t.Fatal(err)
			}
		}
		timing.Pause(2 * time.Minute)
		if chunks, held := line.Carried()/storage.MaxChunk, s.inTransit(); chunks != 2 || held != 0 {
			t.Errorf("%d chunks have crossed, and %d bytes stay in transit; want 2 and 0", chunks, held)
		}
		s.fetcher.ForgetPassed()
		if s.fetcher.Passed(file[1].ID) != nil || s.fetcher.Passed(file[2].ID) != nil {
			t.Error("a chunk stays in memory after an erasure")
		}
	})
}

func TestWrongBytesNeverPassThrough(t *testing.T) {
	inScene(t, 1, splitPiece, func(t *testing.T, s *scene) {
		file := s.missing()
		s.bound(0)
		lie := binary.BigEndian.AppendUint32([]byte{pullconn.EndComplete}, splitPiece)
		lie = append(lie, someBytes(2, splitPiece)...)
		s.addNeighbor(routing.Source{}, func() *pullconn.Conn {
			return s.DialRaw(t, true, func(p pullconntest.Raw, id uint64) { p.Send(pullconn.FrameEnd, id, lie) })
		})
		s.start()
		if data, err := s.fetcher.Read(t.Context(), file[0], 0); data != nil || !errors.Is(err, errUnavailable) {
			t.Errorf("got %d bytes and %v, want %v", len(data), err, errUnavailable)
		}
		s.link(tested(city), 50*mbit)
		if got := s.pass(file); !bytes.Equal(got, someBytes(1, splitPiece)) {
			t.Errorf("got %d other bytes beside an honest neighbor", len(got))
		}
	})
}
