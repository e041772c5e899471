package journal

import (
	"cmp"
	"os"
	"path/filepath"
	"reflect"
	"sync"
	"testing"
	"time"
)

func open(t *testing.T, dir string, bytes int64) (j *Journal, torn bool) {
	j, err := Open(dir, Limits{time.Hour, bytes}, func() error { torn = true; return nil })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { j.Close() })
	return j, torn
}

// add syncs entries of 30 bytes.
func add(t *testing.T, j *Journal, count int) {
	for range count {
		sequence, err := j.Append(Entry{Time: time.Now(), Subject: "a", Data: []byte("abc")})
		if err := cmp.Or(err, j.Sync()); err != nil || j.Stats().Last < sequence {
			t.Errorf("entry %d is not synced: %v", sequence, err)
		}
	}
}

func want(t *testing.T, j *Journal, failures int, sequences ...uint64) {
	t.Helper()
	var got []uint64
	for r := j.Read(0); r.After < j.Stats().Last; {
		batch, err := r.Next()
		for _, e := range batch {
			got = append(got, e.Sequence)
		}
		if err != nil {
			failures--
		}
	}
	if !reflect.DeepEqual(got, sequences) || failures != 0 {
		t.Errorf("read %v, want %v; %d errors are missing", got, sequences, failures)
	}
}

func TestLimitsKeepTheNumbering(t *testing.T) {
	j, _ := open(t, t.TempDir(), 100)
	var writers sync.WaitGroup
	for range 8 {
		writers.Go(func() { add(t, j, 10) })
	}
	writers.Wait()
	want(t, j, 0, 78, 79, 80)
	if err := j.Trim(Limits{-time.Second, 100}); err != nil || j.Stats().Bytes != 0 {
		t.Fatal(err, j.Stats())
	}
	j, _ = open(t, j.dir, 100)
	want(t, j, 0)
	add(t, j, 1)
	want(t, j, 0, 81)
}

// TestDamage cuts the first and the last of three segments at each byte of their second entry, after a crash.
func TestDamage(t *testing.T) {
	for size := int64(30); size < 60; size++ {
		j, _ := open(t, t.TempDir(), 480)
		add(t, j, 6)
		if err := cmp.Or(j.Close(), os.Remove(filepath.Join(j.dir, endFile)), os.Truncate(j.path(1), size), os.Truncate(j.path(5), max(31, size))); err != nil {
			t.Fatal(err)
		}
		j, torn := open(t, j.dir, 480)
		if add(t, j, 1); !torn {
			t.Errorf("a cut at %d went unnoticed", size)
		}
		want(t, j, 1, 1, 3, 4, 5, 6)
	}
}

func FuzzEntry(f *testing.F) {
	f.Add(Entry{Subject: "a", Header: map[string][]string{"k": {"1", "2"}}, Data: []byte{0}}.Append(nil)[prefixSize+fixedSize:])
	f.Fuzz(func(t *testing.T, fields []byte) {
		Batch(fields).Entries()
		e, invalid := parseBody(append(make([]byte, fixedSize), fields...))
		if again, err := Pack([]Entry{e}).Entries(); invalid == nil && !reflect.DeepEqual(again, []Entry{e}) {
			t.Errorf("%+v became %+v: %v", e, again, err)
		}
	})
}
