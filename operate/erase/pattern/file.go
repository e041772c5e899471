package pattern

import (
	"bytes"
	"errors"
	"io"
)

const blockSize = 1 << 20

// window is a part of a file. The matches that begin from begin up to end belong to it; the rest is their context.
type window struct {
	content    []byte
	begin, end int
	offset     int64 // of the content in the file
	binary     bool  // the file is
}

// eachWindow stops when visit returns false.
func eachWindow(r io.Reader, visit func(window) bool) error {
	r = WithScene(r)
	var buffer bytes.Buffer
	for w := (window{}); ; w.begin = MaxMatch {
		_, err := io.CopyN(&buffer, r, blockSize)
		w.content = buffer.Bytes()
		w.end = len(w.content)
		if err == nil {
			w.end -= MaxMatch
		}
		if w.offset == 0 {
			w.binary = isBinary(w.content)
		}
		if !visit(w) || errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		w.offset += int64(len(buffer.Next(w.end - MaxMatch)))
	}
}

// isBinary looks for a zero byte, as git does. A PDF need not have one.
func isBinary(beginning []byte) bool {
	return bytes.IndexByte(beginning, 0) >= 0 || bytes.HasPrefix(beginning, []byte("%PDF-"))
}

// FindIn is [Pattern.Find] for a file of any size. It also searches the compressed scene of a drawing.
func (p *Pattern) FindIn(r io.Reader) (m Match, err error) {
	err = eachWindow(r, func(w window) bool {
		if p == nil || w.binary && p.options.SkipBinary {
			return false
		}
		for s := range p.spans(w.content, w.begin) {
			if s.from < w.end {
				m = p.matchOf(w.content, s)
				m.At += w.offset
				return false
			}
		}
		return true
	})
	return m, err
}

// OccurrencesIn is [Pattern.Occurrences] for a file of any size.
func (p *Pattern) OccurrencesIn(r io.Reader, visit func(o Occurrence, inBinary bool)) error {
	all := p.With(Options{})
	return eachWindow(r, func(w window) bool {
		all.occurrencesIn(w, func(o Occurrence) { visit(o, w.binary) })
		return true
	})
}
