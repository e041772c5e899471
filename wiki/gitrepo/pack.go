package gitrepo

import (
	"bufio"
	"crypto/sha1" //nolint:gosec // git's checksum of a pack
	"encoding/binary"
	"fmt"
	"io"
	"slices"

	"github.com/klauspost/compress/zlib"

	"github.com/erwik/erwik/storage/format"
)

// The kinds of deltas in a pack: the base is named by its distance, or by its hash.
const (
	deltaByOffset = 6
	deltaByHash   = 7
)

// counter counts what passes through it.
type counter struct {
	io.Writer
	n int64
}

func (c *counter) Write(b []byte) (int, error) {
	n, err := c.Writer.Write(b)
	c.n += int64(n)
	return n, err
}

// Write writes a pack of version 2; see git's gitformat-pack(5). With offsets, deltas name their
// base by its distance.
func (p *Pack) Write(to io.Writer, offsets bool) error {
	sum := sha1.New() //nolint:gosec // see above
	buffer := bufio.NewWriterSize(io.MultiWriter(to, sum), 64<<10)
	w := &counter{Writer: buffer}
	if _, err := w.Write(binary.BigEndian.AppendUint32([]byte("PACK\x00\x00\x00\x02"), uint32(len(p.items)))); err != nil {
		return err
	}
	at := make(map[format.Hash]int64, len(p.items))
	for i := range p.items {
		it := &p.items[i]
		base, inside := at[it.base]
		kind := byte(it.kind)
		var reference []byte
		switch {
		case it.base.IsZero():
		case inside && offsets:
			kind, reference = deltaByOffset, distance(w.n-base)
		default:
			kind, reference = deltaByHash, it.base[:]
		}
		at[it.hash] = w.n
		if _, err := w.Write(append(objectHead(kind, it.size), reference...)); err != nil {
			return err
		}
		if err := p.writeEntry(w, it); err != nil {
			return fmt.Errorf("git object %s: %w", it.hash, err)
		}
	}
	if err := buffer.Flush(); err != nil {
		return err
	}
	_, err := to.Write(sum.Sum(nil))
	return err
}

func objectHead(kind byte, size int64) []byte {
	b, rest := []byte{kind<<4 | byte(size&15)}, size>>4
	for ; rest > 0; rest >>= 7 {
		b[len(b)-1] |= 128
		b = append(b, byte(rest&127))
	}
	return b
}

func distance(n int64) []byte {
	b := []byte{byte(n & 127)}
	for n >>= 7; n > 0; n >>= 7 {
		n--
		b = append(b, byte(n&127)|128)
	}
	slices.Reverse(b)
	return b
}

func (p *Pack) writeEntry(w io.Writer, it *item) error {
	z := it.z
	if z == nil {
		var err error
		if z, err = p.r.db.Get(entryKey(it.at.commit, it.at.index)); err != nil {
			return err
		}
		if it.at.file {
			return p.writeFile(w, format.Hash(z), it.size)
		}
	}
	_, err := w.Write(z)
	return err
}

// writeFile writes an uploaded file. It is not compressed, because most of them are already.
func (p *Pack) writeFile(w io.Writer, commit format.Hash, size int64) error {
	f, err := p.r.file(commit)
	if err != nil {
		return err
	}
	defer f.Close()
	z, err := zlib.NewWriterLevel(w, zlib.NoCompression)
	if err != nil {
		return err
	}
	if n, err := io.Copy(z, f); err != nil || n != size {
		return fmt.Errorf("file of %d bytes, got %d: %w", size, n, err)
	}
	return z.Close()
}
