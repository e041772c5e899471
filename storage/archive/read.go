package archive

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"strings"

	"github.com/klauspost/compress/zstd"
)

// ErrDamaged means that a file is no complete archive.
var ErrDamaged = errors.New("the backup is damaged")

// maxName is the length of the longest name, in bytes.
const maxName = 99

// check refuses names and sizes that no Writer writes.
func check(name string, size int64) error {
	plain := func(r rune) bool {
		return 'a' <= r && r <= 'z' || '0' <= r && r <= '9' || r == '.' || r == '/'
	}
	switch {
	case name == "" || len(name) > maxName || strings.Trim(name, "./") != name || strings.Contains(name, "..") || strings.Contains(name, "//"),
		strings.ContainsFunc(name, func(r rune) bool { return !plain(r) }):
		return fmt.Errorf("%w: entry with the name %.120q", ErrDamaged, name)
	case size < 0 || size > MaxEntry:
		return fmt.Errorf("%w: entry %s has %d bytes, at most %d", ErrDamaged, name, size, MaxEntry)
	}
	return nil
}

// source remembers an error of the file itself, which is no damage.
type source struct {
	io.Reader
	err      error
	hasBytes bool
}

// Read implements io.Reader.
func (s *source) Read(b []byte) (int, error) {
	n, err := s.Reader.Read(b)
	if n > 0 && !s.hasBytes { // written only once, because the decoder may still be reading during explain
		s.hasBytes = true
	}
	if err != nil && !errors.Is(err, io.EOF) {
		s.err = err
	}
	return n, err
}

// Reader reads an archive.
type Reader struct {
	from    *source
	zip     *zstd.Decoder
	tar     *tar.Reader
	sum     hash.Hash
	content bytes.Buffer
}

// NewReader returns a reader of r. Close frees its memory.
func NewReader(r io.Reader) (*Reader, error) {
	from := &source{Reader: r}
	zip, err := zstd.NewReader(from, zstd.WithDecoderMaxWindow(2*window), zstd.WithDecoderLowmem(true), zstd.WithDecoderConcurrency(2))
	if err != nil {
		return nil, fmt.Errorf("read archive: %w", err)
	}
	return &Reader{from: from, zip: zip, tar: tar.NewReader(zip), sum: sha256.New()}, nil
}

// Close ends the reader. It does not close the file.
func (r *Reader) Close() { r.zip.Close() }

// Next returns the next entry. Its content is valid until the next call. After the last
// entry it checks the whole archive, and returns io.EOF.
func (r *Reader) Next() (name string, content []byte, err error) {
	h, err := r.tar.Next()
	if err != nil {
		return "", nil, r.explain(err)
	}
	if h.Typeflag != tar.TypeReg {
		return "", nil, fmt.Errorf("%w: entry %.120q is not a file", ErrDamaged, h.Name)
	}
	if err := check(h.Name, h.Size); err != nil {
		return "", nil, err
	}
	r.content.Reset()
	if _, err := r.content.ReadFrom(r.tar); err != nil {
		return "", nil, r.explain(err)
	}
	if h.Name == endName {
		return "", nil, r.finish()
	}
	addTo(r.sum, h.Name, r.content.Bytes())
	return h.Name, r.content.Bytes(), nil
}

// finish compares the checksum, and reads to the end of the file.
func (r *Reader) finish() error {
	if r.content.String() != fmt.Sprintf("%x\n", r.sum.Sum(nil)) {
		return fmt.Errorf("%w: its checksum differs", ErrDamaged)
	}
	if _, err := r.tar.Next(); !errors.Is(err, io.EOF) {
		return errors.Join(fmt.Errorf("%w: something follows its end", ErrDamaged), r.from.err)
	}
	if n, err := io.CopyN(io.Discard, r.zip, 1); n > 0 || !errors.Is(err, io.EOF) {
		return errors.Join(fmt.Errorf("%w: something follows its end", ErrDamaged), r.from.err)
	}
	return io.EOF
}

// explain returns what an error before the end means.
func (r *Reader) explain(err error) error {
	switch {
	case r.from.err != nil:
		return fmt.Errorf("read backup: %w", r.from.err)
	case !r.from.hasBytes:
		return fmt.Errorf("%w: it is empty, so the command that fetched or wrote it may have failed", ErrDamaged)
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("%w: it is cut off", ErrDamaged)
	case errors.Is(err, zstd.ErrMagicMismatch):
		return fmt.Errorf("%w, or not a backup of erwik", ErrDamaged)
	}
	return fmt.Errorf("%w: its bytes were changed: %w", ErrDamaged, err)
}
