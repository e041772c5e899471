package quorum

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openStoreIn(t *testing.T, dir string) *storage.Store {
	t.Helper()
	store, err := storage.Open(storage.Config{Dir: dir, Name: "e"})
	check(t, err)
	t.Cleanup(func() { store.Close() })
	return store
}

func openIn(t *testing.T, store *storage.Store, dir string) *Quorum {
	t.Helper()
	q, err := Open(Config{Store: store, Mesh: &pair{}, Dir: dir})
	check(t, err)
	t.Cleanup(func() { q.Close() })
	return q
}

func TestEmptyFolder(t *testing.T) {
	if q := openIn(t, openStoreIn(t, t.TempDir()), t.TempDir()); q.current() != nil || q.Suspended() != nil {
		t.Errorf("voter %v, suspended: %v", q.current(), q.Suspended())
	}
}

type joinedMesh struct{ *pair }

func (joinedMesh) Joined() bool { return true }

// TestRecoveryOfALoneLeader: its leaving wakes manage, which must not begin another quorum.
func TestRecoveryOfALoneLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, err := Open(Config{Store: openStoreIn(t, t.TempDir()), Mesh: joinedMesh{&pair{}}, Dir: t.TempDir()})
		check(t, err)
		defer q.Close()
		for next := uint64(2); next < 40; next++ {
			check(t, q.Recover(next))
			timing.Pause(5 * electionTime)
			if id, _, leads := q.Leading(); !leads || id.First != next {
				t.Fatalf("got quorum %s, leads %v; want one from decision %d", id, leads, next)
			}
		}
	})
}

// TestDamagedState: a node never votes with a part of its state.
func TestDamagedState(t *testing.T) {
	data, intact := t.TempDir(), filepath.Join(t.TempDir(), "quorum")
	synctest.Test(t, func(t *testing.T) { // the voter waits for its election
		store := openStoreIn(t, data)
		q := openIn(t, store, intact)
		check(t, q.Recover(1))
		timing.Eventually(t, "the voter leads", func() error { return q.current().apply(command{}) })
		check(t, q.current().raft.Snapshot().Error())
		check(t, q.Close())
		q = openIn(t, store, intact)
		check(t, q.current().logs.Set([]byte("vote"), []byte("acknowledged")))
		check(t, q.Close())
	})
	store := openStoreIn(t, data)
	halve := func(b []byte) []byte { return b[:len(b)/2] }
	replace := func(old, now string) func([]byte) []byte {
		return func(b []byte) []byte { return bytes.Replace(b, []byte(old), []byte(now), 1) }
	}
	for name, c := range map[string]struct {
		pattern string
		damage  func([]byte) []byte
	}{
		"snapshot":          {"snapshots/*/state.bin", replace(`"last":0`, `"last":1`)},
		"metadata":          {"snapshots/*/meta.json", halve},
		"index in metadata": {"snapshots/*/meta.json", replace(`"Index":`, `"Index":1`)},
		"last write":        {"log/*.log", replace("acknowledged", "Acknowledged")},
		"table":             {"log/*.sst", func(b []byte) []byte { b[20] ^= 1; return b }},
		"manifest":          {"log/MANIFEST-*", halve},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "quorum")
			check(t, os.CopyFS(dir, os.DirFS(intact)))
			files, err := filepath.Glob(filepath.Join(dir, c.pattern))
			check(t, err)
			for _, file := range files {
				content, err := os.ReadFile(file)
				check(t, err)
				check(t, os.WriteFile(file, c.damage(content), 0o600))
			}
			q := openIn(t, store, dir)
			if _, err := os.Stat(datadir.Aside(dir)); err != nil || q.current() != nil || q.Suspended() != nil {
				t.Errorf("set aside: %v, votes: %t, suspended: %v", err, q.current() != nil, q.Suspended())
			}
		})
	}
}

// TestNoElectionsWhileCatchingUp: a voter that has lost its log neither requests nor grants votes, even after a restart.
func TestNoElectionsWhileCatchingUp(t *testing.T) {
	store, dir := openStoreIn(t, t.TempDir()), filepath.Join(t.TempDir(), "quorum")
	id := format.QuorumID{Term: 1, First: 1, Founder: store.Node()}
	q := openIn(t, store, dir)
	q.mu.Lock()
	q.last.Voters = []storage.NodeID{q.self}
	q.mu.Unlock()
	_, err := q.join(id)
	check(t, errors.Join(err, q.Close()))
	q = openIn(t, store, dir)
	if _, err := q.current().layer.Dial("", time.Minute); !errors.Is(err, errCatchingUp) {
		t.Errorf("dial: %v", err)
	}
	candidate, conn := net.Pipe()
	go q.Serve(q.self, conn) // a member, but not the leader
	candidate.SetDeadline(time.Now().Add(time.Minute))
	_, err = io.WriteString(candidate, string(forRaft)+id.String()+"\n")
	check(t, err)
	if _, err := candidate.Read([]byte{0}); err != io.EOF {
		t.Errorf("the connection of a candidate is not closed: %v", err)
	}
}
