package archive

import (
	"archive/tar"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"time"

	"github.com/klauspost/compress/zstd"
)

// MaxEntry is the size of the largest entry, in bytes.
const MaxEntry = 16 << 20

const (
	endName = "end"
	// window is how far back the compression looks, in bytes. It bounds the memory.
	window = 4 << 20
)

// Writer writes an archive.
type Writer struct {
	to   io.Writer
	zip  compressor
	tar  *tar.Writer
	sum  hash.Hash
	time time.Time
}

// NewWriter returns a writer to w. All entries get the time now. Two archives with the same time have equal bytes for
// equal entries.
func NewWriter(w io.Writer, now time.Time) (*Writer, error) {
	// One core is enough, because the node goes on serving.
	zip, err := zstd.NewWriter(w, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(window))
	if err != nil {
		return nil, fmt.Errorf("write archive: %w", err)
	}
	return &Writer{to: w, zip: zip, tar: tar.NewWriter(zip), sum: sha256.New(), time: now.Truncate(time.Second)}, nil
}

// Add writes an entry.
func (w *Writer) Add(name string, content []byte) error {
	if err := check(name, int64(len(content))); err != nil {
		return err
	}
	addTo(w.sum, name, content)
	if err := w.write(name, content); err != nil {
		return err
	}
	return w.endFrame()
}

// endFrame pads the last entry and begins a new frame, so that the bytes of an entry do not depend on those before it.
func (w *Writer) endFrame() error {
	if err := errors.Join(w.tar.Flush(), w.zip.Close()); err != nil {
		return fmt.Errorf("write archive: %w", err)
	}
	w.zip.Reset(w.to)
	return nil
}

func (w *Writer) write(name string, content []byte) error {
	h := &tar.Header{Typeflag: tar.TypeReg, Name: name, Size: int64(len(content)), Mode: 0o600, ModTime: w.time, Format: tar.FormatUSTAR}
	err := w.tar.WriteHeader(h)
	if err == nil {
		_, err = w.tar.Write(content)
	}
	if err != nil {
		return fmt.Errorf("write archive: %w", err)
	}
	return nil
}

// Close writes the end of the archive. Without it, no reader accepts the archive.
func (w *Writer) Close() error {
	err := w.write(endName, fmt.Appendf(nil, "%x\n", w.sum.Sum(nil)))
	if err = errors.Join(err, w.tar.Close(), w.zip.Close()); err != nil {
		return fmt.Errorf("end archive: %w", err)
	}
	return nil
}

func addTo(sum hash.Hash, name string, content []byte) {
	sum.Write(binary.BigEndian.AppendUint64(nil, uint64(len(name))))
	io.WriteString(sum, name) // a hash returns no error
	sum.Write(binary.BigEndian.AppendUint64(nil, uint64(len(content))))
	sum.Write(content)
}

// compressor is a [zstd.Encoder]. As an interface, it spares the users of a Writer the compiling of zstd's generic types.
type compressor interface {
	io.WriteCloser
	Reset(io.Writer)
}
