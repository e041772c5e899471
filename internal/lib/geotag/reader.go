package geotag

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io"
)

// Reader reads a file without its position. The length stays, and a file that is no photo or video passes unchanged.
// Read fails with [ErrStays] as soon as it meets a position that it cannot remove, which may be at the end of a video.
type Reader struct {
	// Reserve, if not nil, is called before the reader holds up to so many bytes in memory. Its error ends the reading.
	Reserve func(size int64) error
	// IsStrict makes Read fail with [ErrUnchecked] for a file that may keep a position, before its last byte at the latest.
	IsStrict bool

	in         *bufio.Reader
	parts      splitter
	current    io.Reader
	err        error
	hasRemoved bool
}

// NewReader returns a reader of the file that in delivers.
func NewReader(in io.Reader) *Reader {
	return &Reader{in: bufio.NewReader(in), current: bytes.NewReader(nil)}
}

// HasRemoved reports whether a position has been removed so far.
func (r *Reader) HasRemoved() bool { return r.hasRemoved }

// Unchecked returns an [ErrUnchecked] if the file may still have a position, and otherwise nil. Call it after the end.
func (r *Reader) Unchecked() error { return r.parts.doubt() }

// Read implements io.Reader.
func (r *Reader) Read(b []byte) (int, error) {
	for r.err == nil {
		n, err := r.current.Read(b)
		if r.err = r.refusal(); r.err != nil {
			break
		}
		if !errors.Is(err, io.EOF) {
			r.err = err
			return n, err
		}
		if n > 0 {
			return n, nil
		}
		r.current, r.err = r.nextPart()
	}
	return 0, r.err
}

// refusal returns why a strict reader must stop, or nil.
func (r *Reader) refusal() error {
	if !r.IsStrict {
		return nil
	}
	_, err := r.in.Peek(1)
	if errors.Is(err, io.EOF) {
		return r.parts.doubt()
	}
	return cmp.Or(err, r.parts.unchecked)
}

func (r *Reader) nextPart() (io.Reader, error) {
	head, err := r.in.Peek(longHeader)
	if err != nil && (len(head) == 0 || !errors.Is(err, io.EOF)) {
		return nil, err
	}
	p := r.parts.next(head)
	content := io.LimitReader(r.in, p.size)
	if p.clean == nil {
		return content, nil
	}
	if r.Reserve != nil {
		if err := r.Reserve(p.size); err != nil {
			return nil, err
		}
	}
	data, err := io.ReadAll(content)
	if err != nil {
		return nil, err
	}
	hasChanged, err := r.parts.clean(p, data)
	r.hasRemoved = r.hasRemoved || hasChanged
	return bytes.NewReader(data), err
}
