package journal

import (
	"bytes"
	"os"
	"slices"
	"testing"
	"time"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// numbered returns entries of 32 bytes, so that a flipped bit in a length can lead to a later entry.
func numbered(count int) (all []Entry) {
	for i := range count {
		all = append(all, Entry{Sequence: uint64(i + 1), Time: time.Now(), Subject: "a", Data: []byte("abcde")})
	}
	return all
}

// openBytes opens a journal of one segment.
func openBytes(t *testing.T, dir string, data []byte) (j *Journal, unsure bool) {
	must(t, os.WriteFile((&Journal{dir: dir}).path(1), data, 0o600))
	return open(t, dir, 1<<20)
}

func TestEveryBitCostsOneEntry(t *testing.T) {
	intact := Pack(numbered(4))
	for bit := range 8 * len(intact) {
		data := bytes.Clone(intact)
		data[bit/8] ^= 1 << (bit % 8)
		hit := uint64(bit/8/32 + 1)
		c := scan(data, 1)
		if c.entries != 3 || len(c.gaps) != 1 || c.gaps[0].First != hit || c.gaps[0].Last != hit {
			t.Fatalf("bit %d: %+v", bit, c)
		}
		if gap := c.gaps[0]; gap.Open != (hit == 4) || gap.Open && isTorn(data[gap.offset:]) {
			t.Fatalf("bit %d is taken for a torn write: %+v", bit, c)
		}
	}
}

func TestDamageIsKeptSkippedAndRepaired(t *testing.T) {
	entries := numbered(6)
	intact := Pack(entries)
	data := bytes.Clone(intact)
	clear(data[40:100]) // parts of entries 2 to 4
	j, unsure := openBytes(t, t.TempDir(), data)
	if kept, _ := os.ReadFile(j.path(1)); unsure || !bytes.Equal(kept, data) {
		t.Fatalf("unsure: %v; %d of %d bytes are left", unsure, len(kept), len(data))
	}
	want(t, j, 1, 1, 5, 6)
	add(t, j, 1)
	early := j.Read(0)
	early.Next()
	j.Scrub(time.Time{}, 1<<20)
	if census, err := Count(j.dir); err != nil || census.Entries != 4 || census.Damaged != 3 {
		t.Errorf("%+v, %v", census, err)
	}

	must(t, j.Repair(entries[:2]))
	if gaps := j.Gaps(); len(gaps) != 1 || gaps[0].Messages() != "messages 3 to 4" {
		t.Fatalf("after half a repair: %+v", gaps)
	}
	if batch, err := early.Next(); err != nil || len(batch) != 3 {
		t.Errorf("a reader from before the repair gets %v, %v", batch, err)
	}
	must(t, j.Repair(entries))
	add(t, j, 1)
	want(t, j, 0, 1, 2, 3, 4, 5, 6, 7, 8)
	if repaired, _ := os.ReadFile(j.path(1)); len(j.Gaps()) > 0 || !bytes.HasPrefix(repaired, intact) {
		t.Errorf("the file differs; gaps: %v", j.Gaps())
	}
}

func TestPayloadIsNoEntry(t *testing.T) {
	entries := numbered(3)
	entries[1].Data = Pack([]Entry{{Sequence: 2, Time: time.Now(), Subject: "forged"}})
	for at := 32; at < 32+prefixSize+fixedSize; at++ {
		data := Pack(entries)
		data[at] ^= 4
		if c := scan(data, 1); c.entries != 2 {
			t.Errorf("damage at %d: %+v", at, c)
		}
	}
}

func TestDamagedEnd(t *testing.T) {
	for _, count := range []int{1, 3} {
		entries := numbered(count)
		data := Pack(entries)
		data[len(data)-1] ^= 1
		j, unsure := openBytes(t, t.TempDir(), data)
		j.Scrub(time.Time{}, 1<<20)
		if gaps := j.Gaps(); !unsure || len(gaps) != 1 || !gaps[0].Open {
			t.Fatalf("unsure: %v; gaps: %+v", unsure, gaps)
		}
		_, err := j.Append(entries[count-1])
		must(t, err)
		must(t, j.Sync())
		must(t, j.Repair(nil))
		if j.Stats().Bytes != int64(len(data)) || len(j.Gaps()) > 0 {
			t.Errorf("%+v, %+v", j.Stats(), j.Gaps())
		}
	}
}

func TestLostEndIsAGap(t *testing.T) {
	for size, missing := range map[int64]string{-1: "messages 1 to 3", 0: "messages 1 to 3", 60: "message 3", 70: "message 3"} {
		j, _ := open(t, t.TempDir(), 1<<20)
		add(t, j, 3)
		must(t, j.Close())
		if size < 0 {
			must(t, os.Remove(j.path(1)))
		} else {
			must(t, os.Truncate(j.path(1), size))
		}
		j, unsure := open(t, j.dir, 1<<20)
		j.Scrub(time.Time{}, 1<<20)
		if gaps := j.Gaps(); !unsure || len(gaps) != 1 || gaps[0].Messages() != missing {
			t.Errorf("%d bytes: unsure: %v, %v", size, unsure, gaps)
		}
	}
}

func TestExpiryOfOnlyDamage(t *testing.T) {
	data := Pack(numbered(1))
	data[20] ^= 1
	j, _ := openBytes(t, t.TempDir(), data)
	must(t, j.Trim(Limits{-time.Second, 1 << 20}))
	must(t, j.Trim(Limits{time.Hour, 1 << 20}))
	add(t, j, 1)
	want(t, j, 0, 1)
}

func FuzzScan(f *testing.F) {
	f.Add([]byte(Pack(numbered(3))[5:]))
	f.Fuzz(func(t *testing.T, data []byte) {
		c := scan(data, 1)
		hiding := slices.DeleteFunc(c.gaps, func(g Gap) bool { return g.Missing() == 0 })
		if !bytes.Equal(fill(data, hiding, nil), data) {
			t.Error("a repair without entries has changed the segment")
		}
	})
}
