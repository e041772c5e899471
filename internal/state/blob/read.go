package blob

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"syscall"
)

// blockSize is how much of a blob a [Reader] checks at a time.
const blockSize = 128 << 10

// digest describes a content. Its checksums let a part be verified alone. It is only kept in memory.
type digest struct {
	id     ID
	size   int64
	blocks []uint32
}

func (d *digest) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0; {
		if d.size%blockSize == 0 {
			d.blocks = append(d.blocks, 0)
		}
		part := rest[:min(int64(len(rest)), blockSize-d.size%blockSize)]
		last := &d.blocks[len(d.blocks)-1]
		*last = crc32.Update(*last, crc32.IEEETable, part)
		d.size += int64(len(part))
		rest = rest[len(part):]
	}
	return len(p), nil
}

func digestOf(content io.Reader) (*digest, error) {
	d, sum := &digest{}, sha256.New()
	_, err := io.Copy(io.MultiWriter(d, sum), content)
	d.id = ID(hex.EncodeToString(sum.Sum(nil)))
	return d, err
}

// openUnverified opens this node's copy. The digest is nil if this run has not seen the blob intact.
func (s *Store) openUnverified(id ID) (*os.File, *digest, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	file, err := os.Open(s.find(id))
	if err != nil {
		return nil, nil, err
	}
	return file, s.files[id].digest, nil
}

// openLocal opens and verifies this node's copy. It sets a damaged one aside.
func (s *Store) openLocal(id ID) (*os.File, *digest, error) {
	file, _, err := s.openUnverified(id)
	if err != nil {
		return nil, nil, err
	}
	got, err := digestOf(io.NewSectionReader(file, 0, MaxSize))
	if err != nil && !errors.Is(err, syscall.EIO) {
		return nil, nil, errors.Join(err, file.Close())
	}
	if err != nil || got.id != id {
		file.Close()
		return nil, nil, errors.Join(fmt.Errorf("blob %.12s: %w", id, errDamaged), s.setAside(id))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if f := s.files[id]; f != nil {
		f.digest = got
	}
	return file, got, nil
}

// Get opens a verified blob, which it first fetches if this node has no intact copy.
func (s *Store) Get(ctx context.Context, id ID) (*os.File, error) {
	file, _, err := s.get(ctx, id)
	return file, err
}

func (s *Store) get(ctx context.Context, id ID) (*os.File, *digest, error) {
	if !id.Valid() {
		return nil, nil, fmt.Errorf("%.80q is not the ID of a blob", id)
	}
	file, d, err := s.openLocal(id)
	if err == nil {
		return file, d, nil
	}
	endTurn, err := s.fetching.take(ctx, id)
	if err != nil {
		return nil, nil, err
	}
	defer endTurn()
	file, d, err = s.openLocal(id) // another caller may have fetched it
	if err == nil {
		return file, d, nil
	}
	if err := s.fetch(ctx, id, s.cfg.Mesh.Peers()); err != nil {
		return nil, nil, err
	}
	return s.openLocal(id)
}

// Reader reads parts of a blob, and verifies only those. When it meets damage, it goes on with the copy of another
// node, or fails. It is not safe for concurrent use.
type Reader struct {
	reopen func() (*os.File, *digest, error)
	file   *os.File
	digest *digest
	block  []byte // verified
	start  int64  // of block
	err    error
}

// Read is Get for a caller that needs only a part, or its first bytes soon. Only the first use of a blob after a
// start reads all of it. The caller must close the reader.
func (s *Store) Read(ctx context.Context, id ID) (*Reader, error) {
	r := &Reader{reopen: func() (*os.File, *digest, error) { return s.get(ctx, id) }}
	r.file, r.digest, _ = s.openUnverified(id) // without them, load calls reopen
	if err := r.load(0); err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

// Size returns the length of the blob.
func (r *Reader) Size() int64 { return r.digest.size }

// Err returns why a read has failed, or nil.
func (r *Reader) Err() error { return r.err }

// ReadAt implements [io.ReaderAt].
func (r *Reader) ReadAt(p []byte, offset int64) (n int, err error) {
	for n < len(p) && r.err == nil {
		at := offset + int64(n)
		switch {
		case at < 0 || at >= r.Size():
			return n, io.EOF
		case at < r.start || at >= r.start+blockSize:
			r.err = r.load(at - at%blockSize)
		default:
			n += copy(p[n:], r.block[at-r.start:])
		}
	}
	return n, r.err
}

func (r *Reader) load(start int64) error {
	if r.digest != nil && r.readBlock(start) {
		return nil
	}
	r.Close()
	file, d, err := r.reopen()
	if err != nil {
		return err
	}
	r.file, r.digest = file, d
	if !r.readBlock(start) {
		return fmt.Errorf("blob %.12s: %w", d.id, errDamaged)
	}
	return nil
}

// readBlock reports whether the block is intact.
func (r *Reader) readBlock(start int64) bool {
	if r.block == nil {
		r.block = make([]byte, min(blockSize, r.Size()))
	}
	r.block, r.start = r.block[:min(blockSize, r.Size()-start)], start
	if len(r.block) == 0 {
		return true
	}
	_, err := r.file.ReadAt(r.block, start)
	return err == nil && crc32.ChecksumIEEE(r.block) == r.digest.blocks[start/blockSize]
}

// Close cannot fail.
func (r *Reader) Close() error {
	if r.file != nil {
		r.file.Close()
		r.file = nil
	}
	return nil
}
