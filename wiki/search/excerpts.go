package search

import (
	"bytes"
	"encoding/binary"
)

// A plain text consists almost wholly of short stretches of its source, in their order. So it is kept as a list of
// steps. Each has a length and that many literal bytes, then the length of a stretch and its distance from the end of the
// last one. The deltas of git look for stretches of 16 bytes and more, and take three times the space for such texts.

const (
	minStretch = 4   // bytes
	nearby     = 128 // bytes behind the last stretch, in which the next one is sought
	farKey     = 8   // bytes by which a stretch is found anywhere else
)

// excerpts returns the steps that make text from source.
func excerpts(source, text []byte) (steps []byte) {
	f := newStretchFinder(source)
	literal, end := 0, 0 // where the literal bytes begin in text, and where the last stretch ends in source
	for at := 0; at < len(text); {
		from, length := f.longest(text[at:], end)
		if length < minStretch {
			at++
			continue
		}
		steps = appendStep(steps, text[literal:at], length, from-end)
		at += length
		literal, end = at, from+length
	}
	return appendStep(steps, text[literal:], 0, 0)
}

func appendStep(steps, literal []byte, length, distance int) []byte {
	steps = binary.AppendUvarint(steps, uint64(len(literal)))
	steps = append(steps, literal...)
	steps = binary.AppendUvarint(steps, uint64(length))
	return binary.AppendVarint(steps, int64(distance))
}

// applyExcerpts reverses excerpts. It reports false if the steps are malformed, or reach outside the source.
func applyExcerpts(source, steps []byte) (text []byte, ok bool) {
	text = make([]byte, 0, len(source))
	for end := int64(0); len(steps) > 0; {
		literal, n := binary.Uvarint(steps)
		if n <= 0 || literal > uint64(len(steps)-n) {
			return nil, false
		}
		text = append(text, steps[n:][:literal]...)
		steps = steps[n:][literal:]
		length, n := binary.Uvarint(steps)
		if n <= 0 {
			return nil, false
		}
		distance, m := binary.Varint(steps[n:])
		from := end + distance
		if m <= 0 || from < 0 || from > int64(len(source)) || length > uint64(len(source[from:])) {
			return nil, false
		}
		text = append(text, source[from:][:length]...)
		steps, end = steps[n+m:], from+int64(length)
	}
	return text, true
}

// stretchFinder finds the beginning of a text in a source.
type stretchFinder struct {
	source []byte
	places []int32 // by the hash of the farKey bytes there
}

func newStretchFinder(source []byte) stretchFinder {
	f := stretchFinder{source, make([]int32, len(source)+1)}
	for at := len(source) - farKey; at >= 0; at-- {
		f.places[f.slot(source[at:])] = int32(at)
	}
	return f
}

func (f stretchFinder) slot(key []byte) uint64 {
	hash := binary.LittleEndian.Uint64(key) * 0x9e3779b97f4a7c15 >> 32 // Fibonacci hashing
	return hash * uint64(len(f.places)) >> 32
}

// longest returns the better of two stretches with which text begins: the first one behind end, and one anywhere.
func (f stretchFinder) longest(text []byte, end int) (from, length int) {
	if len(text) < minStretch {
		return 0, 0
	}
	near := bytes.Index(f.source[end:min(end+nearby, len(f.source))], text[:minStretch])
	if near >= 0 {
		from, length = end+near, commonPrefix(f.source[end+near:], text)
	}
	if len(text) < farKey {
		return from, length
	}
	far := int(f.places[f.slot(text)])
	if common := commonPrefix(f.source[far:], text); common >= length+farKey {
		return far, common
	}
	return from, length
}

func commonPrefix(a, b []byte) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}
