package files

import (
	"slices"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster/internal/pullconn"
	"github.com/erwik/erwik/cluster/routing"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

// linkWithout adds a neighbor that has all chunks but one.
func (s *scene) linkWithout(lost storage.MissingChunk, link routing.Source) {
	holder, empty := NewServer(s.t.Context(), s.holder), NewServer(s.t.Context(), s.empty)
	s.linkTo(map[byte]pullconn.Handler{pullconn.FramePiece: func(r *pullconn.Request) ([]byte, error) {
		if storage.ChunkID(r.Body) == lost.ID {
			return empty.ServePiece(r)
		}
		return holder.ServePiece(r)
	}}, link, 50*mbit)
}

func TestClaimIsForFilesThatTheNodeWouldGet(t *testing.T) {
	const size = 3 * storage.MaxChunk
	holder := func(s *scene) { s.link(tested(city), 50*mbit) }
	without := func(chunks ...int) func(*scene) {
		return func(s *scene) {
			for _, i := range chunks {
				s.linkWithout(s.missing()[i], tested(city))
			}
		}
	}
	silent := func(s *scene) {
		s.linkTo(map[byte]pullconn.Handler{pullconn.FramePiece: func(*pullconn.Request) ([]byte, error) {
			<-s.t.Context().Done()
			return nil, pullconn.ErrClosed
		}}, tested(city), 50*mbit)
	}
	for name, c := range map[string]struct {
		prepare            func(*scene)
		free, atMost, want int64
	}{
		"all":                     {holder, 0, 2 * size, 2 * size},
		"whole files only":        {holder, 0, 2*size - 1, size},
		"they fit anyway":         {holder, 2 * size, 2 * size, 0},
		"a thin line":             {func(s *scene) { s.link(routing.Source{Slow: true}, 250) }, 0, 2 * size, 2 * size},
		"--file-space":            {func(s *scene) { s.bound(size); holder(s) }, 0, 2 * size, size},
		"a first copy":            {func(s *scene) { s.copying.Store(true); holder(s) }, 0, 2 * size, 0},
		"they need no spare room": {func(s *scene) { s.leave(100 * size); s.link(tested(city), mbit) }, 0, 2 * size, 0},
		"no neighbor":             {func(*scene) {}, 0, 2 * size, 0},
		"an empty neighbor":       {func(s *scene) { s.linkTo(serve(s.t, s.empty), tested(city), mbit) }, 0, 2 * size, 0},
		"a silent neighbor":       {silent, 0, 2 * size, 0},
		"and one that answers":    {func(s *scene) { silent(s); holder(s) }, 0, 2 * size, 2 * size},
		"a file has a hole":       {without(1), 0, 2 * size, size},
		"another fills the hole":  {without(1, 2), 0, 2 * size, 2 * size},
	} {
		t.Run(name, func(t *testing.T) {
			inScene(t, 2, size, func(t *testing.T, s *scene) {
				s.leave(size)
				c.prepare(s)
				s.start()
				timing.Pause(time.Second)
				if got := s.fetcher.Claim(t.Context(), c.free, c.atMost); got != c.want {
					t.Errorf("got a claim of %d bytes, want %d", got, c.want)
				}
			})
		})
	}
}

func TestLostFileDoesNotHoldTheClaimedRoom(t *testing.T) {
	const size = 100_000
	inScene(t, 2, size, func(t *testing.T, s *scene) {
		newest := s.missing()[:1]
		s.leave(size)
		s.bound(size)
		s.linkWithout(newest[0], tested(city))
		s.start()
		timing.Pause(time.Second)
		if got := s.fetcher.Claim(t.Context(), 0, size); got != size {
			t.Fatalf("got a claim of %d bytes, want the older file of %d", got, size)
		}
		s.leave(50 * size)
		timing.Pause(time.Minute)
		if got := s.missing(); !slices.Equal(got, newest) {
			t.Errorf("got the missing chunks %v, want only the lost one, %v", got, newest)
		}
	})
}
