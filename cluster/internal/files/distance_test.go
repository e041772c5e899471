package files

import (
	"encoding/binary"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/lib/bandwidth"
	"github.com/erwik/erwik/internal/lib/memnet"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// These tests run on a fake clock, so their times do not depend on the machine.

const (
	mbit      = 125_000 // bytes a second
	city      = 150 * time.Millisecond
	satellite = 600 * time.Millisecond
)

// scene has a node that lacks the files of a holder.
type scene struct {
	*testNode
	t             *testing.T
	holder, empty *storage.Store
}

func inScene(t *testing.T, files, size int, test func(*testing.T, *scene)) {
	memnet.Bubble(t, func(t *testing.T) {
		s := &scene{t: t, holder: openStore(t, "holder"), empty: openStore(t, "empty"), testNode: newTestNode(t)}
		var commits []storage.Record
		for data := range slices.Chunk(someBytes(1, files*size), size) {
			commit, _ := saveChunk(t, s.holder, data)
			commits = append(commits, commit)
		}
		s.receive(t, s.holder, commits...)
		test(t, s)
	})
}

// tested returns a link that has passed its rate test.
func tested(roundTrip time.Duration) routing.Source {
	return routing.Source{RoundTrip: roundTrip, Slow: roundTrip >= satellite, In: bandwidth.Rate{Bytes: bandwidth.Wide, AtLeast: true}}
}

func (s *scene) link(link routing.Source, rate int) *memnet.Line {
	return s.linkTo(serve(s.t, s.holder), link, rate)
}

func (s *scene) linkTo(handlers map[byte]pullconn.Handler, link routing.Source, rate int) *memnet.Line {
	line := memnet.NewLine(link.RoundTrip, rate)
	s.addNeighbor(link, func() *pullconn.Conn {
		near, far := line.Pipe()
		return s.Connect(s.t, near, far, true, handlers)
	})
	return line
}

func (s *scene) wantAllWithin(most time.Duration) {
	s.t.Helper()
	began := time.Now()
	for s.store.Stats().Incomplete > 0 {
		if time.Since(began) > most {
			s.t.Fatalf("%d bytes are missing after %v", s.fetcher.MissingBytes(), most)
		}
		timing.Pause(10 * time.Millisecond)
	}
	s.t.Logf("all files are here after %v of %v", time.Since(began), most)
}

// watch returns the longest queue of a line within some time, and the bytes a second that it has carried.
func watch(line *memnet.Line, span time.Duration) (queue time.Duration, rate float64) {
	before := line.Carried()
	for range 500 {
		timing.Pause(span / 500)
		queue = max(queue, line.Queue())
	}
	return queue, float64(line.Carried()-before) / span.Seconds()
}

// TestFilesFillTheLine fails by far if transfers make one request for each round trip.
func TestFilesFillTheLine(t *testing.T) {
	for name, c := range map[string]struct {
		files, size int
		roundTrip   time.Duration
	}{
		"photos":                   {2, 4e6, city},
		"photos by satellite":      {2, 4e6, satellite},
		"small files":              {250, 30_000, city},
		"small files by satellite": {250, 30_000, satellite},
	} {
		t.Run(name, func(t *testing.T) {
			inScene(t, c.files, c.size, func(t *testing.T, s *scene) {
				line := s.link(tested(c.roundTrip), 50*mbit)
				s.start()
				bytes := c.files * c.size
				s.wantAllWithin(bandwidth.Rate{Bytes: 50 * mbit}.Time(int64(bytes)) + 8*c.roundTrip)
				if carried := line.Carried(); carried > bytes+bytes/100 || len(s.failed()) > 0 {
					t.Errorf("the line has carried %d bytes for %d; failures: %v", carried, bytes, s.failed())
				}
			})
		})
	}
}

func TestThinLineGetsNoQueue(t *testing.T) {
	for name, c := range map[string]struct {
		link  routing.Source
		rate  int
		queue time.Duration
	}{
		"1 Mbit/s":                {tested(city), mbit, 300 * time.Millisecond},
		"1 Mbit/s by satellite":   {tested(satellite), mbit, 500 * time.Millisecond},
		"64 kbit/s":               {routing.Source{RoundTrip: time.Millisecond}, 8000, 700 * time.Millisecond},
		"128 kbit/s by satellite": {routing.Source{RoundTrip: satellite, Slow: true}, 16_000, time.Second},
		"2 kbit/s":                {routing.Source{RoundTrip: time.Millisecond, Slow: true}, 250, 1500 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			inScene(t, 1, 40*c.rate, func(t *testing.T, s *scene) {
				line := s.link(c.link, c.rate)
				s.start()
				timing.Pause(10 * time.Second)
				if queue, rate := watch(line, 20*time.Second); queue > c.queue || rate < 0.9*float64(c.rate) {
					t.Errorf("the queue has reached %v, at %.0f B/s", queue, rate)
				}
			})
		})
	}
}

func TestWindowFollowsTheLine(t *testing.T) {
	for name, c := range map[string]struct {
		roundTrip time.Duration
		rate      int
	}{
		"the rate falls":       {30 * time.Millisecond, mbit / 5},
		"the round trip grows": {400 * time.Millisecond, mbit},
	} {
		t.Run(name, func(t *testing.T) {
			inScene(t, 1, 6e6, func(t *testing.T, s *scene) {
				line := s.link(tested(30*time.Millisecond), mbit)
				s.start()
				timing.Pause(3 * time.Second)
				line.Set(c.roundTrip, c.rate)
				timing.Pause(15 * time.Second)
				if queue, rate := watch(line, 20*time.Second); queue > 700*time.Millisecond || rate < 0.8*float64(c.rate) {
					t.Errorf("the queue has reached %v, at %.0f B/s", queue, rate)
				}
			})
		})
	}
}

func TestWindowRecoversOnALongLine(t *testing.T) {
	inScene(t, 1, 6e6, func(t *testing.T, s *scene) {
		line := s.link(tested(satellite), mbit/4)
		s.start()
		timing.Pause(20 * time.Second)
		line.Set(satellite, mbit)
		timing.Pause(20 * time.Second)
		if _, rate := watch(line, 10*time.Second); rate < 0.9*mbit {
			t.Errorf("the line carries %.0f B/s", rate)
		}
	})
}

func TestRefusalPausesNothing(t *testing.T) {
	inScene(t, 100, 30_000, func(t *testing.T, s *scene) {
		var requests atomic.Int32
		server := NewServer(t.Context(), s.holder)
		s.linkTo(map[byte]pullconn.Handler{pullconn.FramePiece: func(r *pullconn.Request) ([]byte, error) {
			if requests.Add(1)%40 == 0 {
				return nil, errors.New("too many pulls at once")
			}
			return server.ServePiece(r)
		}}, tested(city), 50*mbit)
		s.start()
		s.wantAllWithin(20 * city)
		if !errors.Is(errors.Join(s.failed()...), errRefused) || s.hasPaused(storage.NodeID{1}) {
			t.Errorf("want refusals and no pause, got %v", s.failed())
		}
	})
}

func TestReadersFileGoesFirst(t *testing.T) {
	inScene(t, 4, 2*storage.MaxChunk, func(t *testing.T, s *scene) {
		missing, err := s.store.MissingChunks(storage.MissingChunk{}, 100)
		if err != nil {
			t.Fatal(err)
		}
		last := missing[len(missing)-2:]
		s.link(tested(city), storage.MaxChunk)
		s.start()
		timing.Pause(time.Second)
		began := time.Now()
		if _, err := s.fetcher.Read(t.Context(), last[0], 0); err != nil || time.Since(began) > 2*time.Second {
			t.Errorf("the first chunk took %v: %v", time.Since(began), err)
		}
		timing.Pause(1200 * time.Millisecond)
		if !s.store.HasChunk(last[1].ID) {
			t.Error("the rest of the file has not followed")
		}
	})
}

func TestThinHolderIsLeft(t *testing.T) {
	for name, size := range map[string]int{"one chunk": storage.MaxChunk, "many": 8 * storage.MaxChunk} {
		t.Run(name, func(t *testing.T) {
			inScene(t, 1, size, func(t *testing.T, s *scene) {
				thin := s.link(tested(30*time.Millisecond), mbit/2)
				s.link(tested(city), 50*mbit)
				s.start()
				s.wantAllWithin(5 * time.Second)
				if thin.Carried() > 300_000 {
					t.Errorf("the thin neighbor has sent %d bytes", thin.Carried())
				}
			})
		})
	}
}

func TestSilentHolderIsLeft(t *testing.T) {
	inScene(t, 1, 100_000, func(t *testing.T, s *scene) {
		s.link(tested(time.Millisecond), 50*mbit).Set(time.Hour, 1)
		s.link(tested(city), 50*mbit)
		s.start()
		s.wantAllWithin(3 * time.Second)
	})
}

func TestLineIsCrossedOnlyForWhatTheSiteLacks(t *testing.T) {
	t.Run("it has the files", func(t *testing.T) {
		inScene(t, 20, 50_000, func(t *testing.T, s *scene) {
			far := s.link(tested(satellite), 50*mbit)
			s.link(tested(time.Millisecond), mbit)
			s.start()
			s.wantAllWithin(10 * time.Second)
			if far.Carried() > 0 {
				t.Errorf("%d bytes have crossed the line", far.Carried())
			}
		})
	})
	t.Run("it lacks them", func(t *testing.T) {
		inScene(t, 100, 50_000, func(t *testing.T, s *scene) {
			s.link(tested(satellite), 50*mbit)
			s.linkTo(serve(t, s.empty), tested(20*time.Millisecond), 50*mbit)
			s.start()
			s.wantAllWithin(10 * satellite)
		})
	})
	t.Run("asking it does not hold the others up", func(t *testing.T) {
		inScene(t, 400, 2000, func(t *testing.T, s *scene) {
			s.link(tested(satellite), 50*mbit)
			s.linkTo(serve(t, s.empty), tested(50*time.Millisecond), 50*mbit)
			s.start()
			s.wantAllWithin(20 * satellite)
		})
	})
	t.Run("its holder hangs", func(t *testing.T) {
		inScene(t, 1, 50_000, func(t *testing.T, s *scene) {
			s.link(tested(satellite), 50*mbit)
			s.link(tested(time.Millisecond), mbit).Set(time.Hour, 1)
			s.start()
			s.wantAllWithin(stallTime + 10*satellite)
		})
	})
}

func TestBacklogTellsItsTime(t *testing.T) {
	inScene(t, 2, 15*mbit, func(t *testing.T, s *scene) {
		s.link(tested(city), mbit)
		s.start()
		timing.Pause(city)
		if b := s.fetcher.Backlog(); b.Files != 2 || b.FileBytes != 30*mbit || b.Time != 0 {
			t.Errorf("before the first piece: %+v", b)
		}
		timing.Pause(10 * time.Second)
		if b := s.fetcher.Backlog(); b.Time < 18 || b.Time > 23 {
			t.Errorf("with 20 s to go: %+v", b)
		}
	})
}

func TestRelayIsFollowedClosely(t *testing.T) {
	inScene(t, 20, 1000, func(t *testing.T, s *scene) {
		missing, err := s.store.MissingChunks(storage.MissingChunk{}, 100)
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		s.linkTo(map[byte]pullconn.Handler{pullconn.FramePiece: func(r *pullconn.Request) ([]byte, error) {
			place := slices.IndexFunc(missing, func(m storage.MissingChunk) bool { return m.ID == storage.ChunkID(r.Body) })
			if time.Duration(place)*3*time.Second > time.Since(began) { // the relay has not got it yet
				return NewServer(t.Context(), s.empty).ServePiece(r)
			}
			return NewServer(t.Context(), s.holder).ServePiece(r)
		}}, tested(time.Millisecond), 50*mbit)
		s.start()
		s.wantAllWithin(time.Minute)
	})
}

func TestOneWrongChunkStopsNoOthers(t *testing.T) {
	inScene(t, 200, 1000, func(t *testing.T, s *scene) {
		var requests atomic.Int32
		s.linkTo(map[byte]pullconn.Handler{pullconn.FramePiece: func(r *pullconn.Request) ([]byte, error) {
			if requests.Add(1) == 1 {
				return append(binary.BigEndian.AppendUint32(nil, 1000), make([]byte, 1000)...), nil
			}
			return NewServer(t.Context(), s.holder).ServePiece(r)
		}}, tested(city), 50*mbit)
		s.start()
		timing.Pause(3 * time.Second)
		if lacking := s.store.Stats().Incomplete; lacking != 1 || s.Counted("file_bytes") != 1 {
			t.Errorf("%d files are missing; failures: %v", lacking, s.failed())
		}
	})
}

func TestLargeWindowIsGivenUpWhenTheLineFalls(t *testing.T) {
	inScene(t, 1, 8e6, func(t *testing.T, s *scene) {
		line := memnet.NewLine(city, 20*mbit)
		var dials atomic.Int32
		s.addNeighbor(tested(city), func() *pullconn.Conn {
			dials.Add(1)
			near, far := line.Pipe()
			return s.Connect(t, near, far, true, serve(t, s.holder))
		})
		s.start()
		timing.Pause(2 * time.Second)
		line.Set(city, mbit/2)
		timing.Pause(7 * time.Second)
		if dials.Load() != 2 {
			t.Errorf("%d connections, want a second one", dials.Load())
		}
	})
}

func TestReaderIsNotToldAnOldAnswer(t *testing.T) {
	inScene(t, 1, 1000, func(t *testing.T, s *scene) {
		missing, err := s.store.MissingChunks(storage.MissingChunk{}, 1)
		if err != nil {
			t.Fatal(err)
		}
		var hasGot atomic.Bool
		s.linkTo(map[byte]pullconn.Handler{pullconn.FramePiece: func(r *pullconn.Request) ([]byte, error) {
			if !hasGot.Swap(true) {
				return NewServer(t.Context(), s.empty).ServePiece(r)
			}
			return NewServer(t.Context(), s.holder).ServePiece(r)
		}}, tested(city), mbit)
		s.start()
		timing.Pause(city * 3 / 4) // "not here" is on its way
		if _, err := s.fetcher.Read(t.Context(), missing[0], 0); err != nil {
			t.Error(err)
		}
	})
}
