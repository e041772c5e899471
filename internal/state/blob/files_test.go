package blob

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/testsize"
)

func TestReaderGoesOnWithAnotherCopy(t *testing.T) {
	content := strings.Repeat("0123456789", blockSize/3)
	for _, damaged := range []string{"x" + content[1:], content[:len(content)-1] + "x", content[:blockSize+1], ""} {
		m := newMesh(t, 2)
		for _, s := range m.stores {
			s.cfg.Limit, s.cfg.Free = MaxSize, func() int64 { return MaxSize }
			put(t, s, content)
		}
		a := m.stores[0]
		id := put(t, a, content)
		must(t, os.WriteFile(a.find(id), []byte(damaged), 0o600))
		r, err := a.Read(t.Context(), id)
		must(t, err)
		text, err := io.ReadAll(io.NewSectionReader(r, 0, r.Size()))
		must(t, errors.Join(err, r.Close()))
		if string(text) != content || a.restored.Load() != 1 {
			t.Errorf("got %d bytes, and %d blobs were replaced", len(text), a.restored.Load())
		}
	}
}

func TestReaderAfterAStartTrustsNothing(t *testing.T) {
	s := newMesh(t, 1).stores[0]
	id := put(t, s, "content")
	must(t, os.WriteFile(s.find(id), []byte("contend"), 0o600))
	restarted, err := Open(s.cfg)
	must(t, err)
	if _, err := restarted.Read(t.Context(), id); !errors.Is(err, ErrMissing) || !restarted.isDamaged(id) {
		t.Errorf("got %v", err)
	}
}

func TestRoundLooksOnlyAtWhatHasChanged(t *testing.T) {
	for _, away := range []bool{false, true} {
		m := newMesh(t, 2)
		m.away[1] = away
		for i := range 9 {
			m.pins = append(m.pins, put(t, m.stores[0], fmt.Sprint(i)))
			must(t, m.keepers[0].takeStock(time.Now(), i == 0))
			if open := len(m.keepers[0].open); open != 1 {
				t.Errorf("with %d blobs, %d are open", i+1, open)
			}
			must(t, m.stores[0].ReplicateNearby(t.Context(), m.pins[i]))
			m.rounds(t, 0)
		}
	}
}

// TestListEqualsTheDisk puts, pins and damages blobs while nodes come and go. Each round must find what one finds
// that looks at everything.
func TestListEqualsTheDisk(t *testing.T) {
	for seed := range testsize.Pick[uint64](t, 1, 5) {
		synctest.Test(t, func(t *testing.T) {
			random, m := rand.New(rand.NewPCG(seed, 0)), newMesh(t, 3)
			for step := range 150 {
				at := random.IntN(3)
				s, k := m.stores[at], m.keepers[at]
				switch action := random.IntN(10); {
				case action < 3:
					if id, err := s.Put(strings.NewReader(fmt.Sprint(random.IntN(12)))); err == nil && action > 0 {
						m.pins = append(m.pins, id)
					}
				case action < 5 && len(m.pins) > 0:
					m.pins = m.pins[1:]
				case action == 5 && len(m.pins) > 0 && s.find(m.pins[0]) != "":
					must(t, os.WriteFile(s.find(m.pins[0]), []byte("x"), 0o600))
					if file, err := s.Get(t.Context(), m.pins[0]); err == nil {
						file.Close()
					}
				case action == 6:
					m.away[2] = !m.away[2]
				default:
					time.Sleep(time.Duration(random.IntN(600)) * time.Second)
				}
				m.rounds(t, at, at)
				wantListOfDisk(t, s)
				got := s.Findings()
				k.openAll()
				k.report(nil)
				if want := s.Findings(); !reflect.DeepEqual(got, want) {
					t.Fatalf("seed %d, step %d:\n got %v\nwant %v", seed, step, got, want)
				}
				k.closeSettled(time.Now().Add(-scrubEvery), time.Now().Add(-listEvery))
			}
		})
	}
}

func wantListOfDisk(t *testing.T, s *Store) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(s.cfg.Dir, "*", "*"))
	must(t, err)
	pins, err := s.cfg.Pins()
	must(t, err)
	var listed []string
	bytes, cached := int64(0), 0
	for id, f := range s.files {
		listed, bytes = append(listed, s.path(f.dir, id)), bytes+f.size
		if f.dir == cachedDir {
			cached++
		}
		if idsOf(pins)[id] != (f.dir == pinnedDir) {
			t.Fatalf("%.8s is in %s", id, f.dir)
		}
	}
	slices.Sort(listed)
	if !slices.Equal(listed, paths) || bytes != s.bytes || bytes > s.cfg.Limit || cached != len(s.cached) {
		t.Fatalf("the list has %v with %d bytes, and the disk %v", listed, s.bytes, paths)
	}
}
