package gitrepo

import (
	"slices"

	"github.com/go-git/go-git/v5/plumbing/format/packfile"
)

// smallEdit is the most new bytes that are not worth a search in the old text.
const smallEdit = 127

// blobDelta returns the delta from one text to another. Most edits change a few bytes in one place, which takes no
// index of the old text.
func blobDelta(old, new []byte) []byte {
	shorter := min(len(old), len(new))
	head, tail := 0, 0
	for head < shorter && old[head] == new[head] {
		head++
	}
	for head+tail < shorter && old[len(old)-1-tail] == new[len(new)-1-tail] {
		tail++
	}
	changed := new[head : len(new)-tail]
	if len(changed) > smallEdit {
		return packfile.DiffDelta(old, new)
	}
	d := newDelta(len(old), len(new))
	d.copy(0, head)
	d.insert(changed)
	d.copy(len(old)-tail, tail)
	return d.bytes()
}

// deltaWriter writes the instructions of a delta, and joins neighboring copies. See "Deltified
// representation" in git's gitformat-pack(5).
type deltaWriter struct {
	out, inserted []byte
	from, length  int // the copy that is not written yet
}

func newDelta(old, new int) *deltaWriter {
	d := &deltaWriter{}
	for _, n := range []int{old, new} {
		for ; n > 127; n >>= 7 {
			d.out = append(d.out, byte(n)|128)
		}
		d.out = append(d.out, byte(n))
	}
	return d
}

func (d *deltaWriter) copy(from, n int) {
	if len(d.inserted) == 0 && d.length > 0 && d.from+d.length == from {
		d.length += n
		return
	}
	d.end()
	d.from, d.length = from, n
}

func (d *deltaWriter) insert(b []byte) {
	if len(d.inserted) == 0 {
		d.end()
	}
	d.inserted = append(d.inserted, b...)
}

func (d *deltaWriter) end() {
	for part := range slices.Chunk(d.inserted, 127) {
		d.out = append(append(d.out, byte(len(part))), part...)
	}
	d.inserted = d.inserted[:0]
	for d.length > 0 {
		n := min(0xffff, d.length)
		op := len(d.out)
		d.out = append(d.out, 0x80)
		for i := range 4 {
			if v := byte(d.from >> (8 * i)); v != 0 {
				d.out[op] |= 1 << i
				d.out = append(d.out, v)
			}
		}
		for i := range 2 {
			if v := byte(n >> (8 * i)); v != 0 {
				d.out[op] |= 16 << i
				d.out = append(d.out, v)
			}
		}
		d.from, d.length = d.from+n, d.length-n
	}
}

func (d *deltaWriter) bytes() []byte {
	d.end()
	return d.out
}
