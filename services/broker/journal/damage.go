package journal

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"slices"
	"time"
)

// This file finds the entries in the bytes of a damaged segment.

const (
	// maxJump bounds the distance between the sequence numbers of neighboring entries. A copy skips what has expired.
	maxJump = 1 << 32
	// maxSearch bounds the bytes whose checksums one search for the next entry computes.
	maxSearch = 256 << 20
)

// Gap is a place in a journal that cannot be read. As an error, it is [ErrDamaged].
type Gap struct {
	First, Last uint64 // of the missing entries; Last is below First if none is missing
	Open        bool   // it ends the journal, so entries after Last may be missing too
	Bytes       int    // that are damaged; 0 if the entries are simply not there

	offset int       // in its segment
	before time.Time // the missing entries are older
}

func (g Gap) Error() string { return fmt.Sprintf("%s: %v", g.Messages(), ErrDamaged) }
func (g Gap) Unwrap() error { return ErrDamaged }

// Messages names what is missing, such as "messages 3 to 5".
func (g Gap) Messages() string {
	switch {
	case g.Open:
		return fmt.Sprintf("the last messages, from %d", g.First)
	case g.First == g.Last:
		return fmt.Sprintf("message %d", g.First)
	}
	return fmt.Sprintf("messages %d to %d", g.First, g.Last)
}

// Missing counts the entries that the gap hides, at least.
func (g Gap) Missing() uint64 { return g.Last + 1 - g.First }

// contents is what the bytes of a segment hold.
type contents struct {
	entries uint64
	last    uint64 // of the last intact entry
	gaps    []Gap  // if the bytes end with damage, the last one is Open
}

func scan(data []byte, first uint64) contents {
	c := contents{last: first - 1}
	for at := 0; at < len(data); {
		if size := entryAt(data[at:]); size > 0 {
			c.entries++
			c.last = sequenceAt(data[at:])
			at += size
			continue
		}
		gap := Gap{First: c.last + 1, Last: c.last + 1, Open: true, offset: at}
		gap.Bytes = skipDamage(data[at:], c.last)
		at += gap.Bytes
		if at < len(data) {
			gap.Last, gap.Open = sequenceAt(data[at:])-1, false
			gap.before = time.Unix(0, int64(binary.BigEndian.Uint64(data[at+prefixSize+8:])))
		}
		c.gaps = append(c.gaps, gap)
	}
	return c
}

// declaredSize returns the size of the entry that data begins with, or 0 if its length is impossible.
func declaredSize(data []byte) int {
	if len(data) < prefixSize {
		return 0
	}
	length := binary.BigEndian.Uint32(data)
	if length < fixedSize || length > maxBody {
		return 0
	}
	return prefixSize + int(length)
}

// entryAt returns the size of the intact entry that data begins with, or 0.
func entryAt(data []byte) int {
	size := declaredSize(data)
	if size == 0 || size > len(data) || crc32.ChecksumIEEE(data[prefixSize:size]) != binary.BigEndian.Uint32(data[4:]) {
		return 0
	}
	return size
}

func sequenceAt(entry []byte) uint64 { return binary.BigEndian.Uint64(entry[prefixSize:]) }

// mayFollow reports whether data begins like an entry that comes after a sequence number.
func mayFollow(data []byte, after uint64) bool {
	size := declaredSize(data)
	return size > 0 && size <= len(data) && sequenceAt(data) > after && sequenceAt(data)-after <= maxJump
}

// skipDamage returns the offset of the next intact entry, or len(data). data begins with damage.
//
// A payload may itself look like an entry. So the checksum or the length of the damaged entry, whichever is intact,
// says where it ends. Only if both are damaged does the search look into it.
func skipDamage(data []byte, after uint64) int {
	continues := func(at int) bool {
		return at == len(data) || at < len(data) && mayFollow(data[at:], after) && entryAt(data[at:]) > 0
	}
	if size := sizeByChecksum(data); size > 0 && continues(size) {
		return size
	}
	if size := declaredSize(data); size > 0 && continues(size) {
		return size
	}
	for at, searched := 1, 0; at < len(data) && searched < maxSearch; at++ {
		if !mayFollow(data[at:], after) {
			continue
		}
		if entryAt(data[at:]) > 0 {
			return at
		}
		searched += declaredSize(data[at:])
	}
	return len(data)
}

// sizeByChecksum returns the size at which the checksum of the first entry is right, or 0.
func sizeByChecksum(data []byte) int {
	const least = prefixSize + fixedSize
	if len(data) < least {
		return 0
	}
	want := binary.BigEndian.Uint32(data[4:])
	sum := crc32.ChecksumIEEE(data[prefixSize:least])
	for end := least; end < min(len(data), prefixSize+maxBody); end++ {
		sum = crc32.Update(sum, crc32.IEEETable, data[end:end+1])
		if sum == want {
			return end + 1
		}
	}
	return 0
}

// isTorn reports whether the unreadable end of a journal is what a crash leaves: an entry that stops early, or zeros.
func isTorn(tail []byte) bool {
	if len(tail) < prefixSize || len(bytes.TrimLeft(tail, "\x00")) == 0 {
		return true
	}
	return declaredSize(tail) > len(tail) && sizeByChecksum(tail) == 0
}

// fill returns the bytes of a segment with entries put into its gaps. Damaged bytes stay where something is
// still missing, so that it is still reported. found is sorted, and has no duplicates.
func fill(data []byte, gaps []Gap, found []Entry) []byte {
	var filled []byte
	at := 0
	for _, gap := range gaps {
		filled = append(filled, data[at:gap.offset]...)
		at = gap.offset + gap.Bytes
		damaged, next := data[gap.offset:at], gap.First
		for _, e := range found {
			if e.Sequence < gap.First || e.Sequence > gap.Last {
				continue
			}
			if e.Sequence > next {
				filled, damaged = append(filled, damaged...), nil
			}
			filled, next = e.Append(filled), e.Sequence+1
		}
		if next <= gap.Last {
			filled = append(filled, damaged...)
		}
	}
	return slices.Concat(filled, data[at:])
}
