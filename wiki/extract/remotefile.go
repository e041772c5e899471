package extract

import (
	"errors"
	"io"
)

// keptBlocks is the size of a remoteFile's cache. PDFium jumps about, and reads
// a few hundred bytes at a time.
const keptBlocks = 64

var errUnreadable = errors.New("the parent cannot read the file")

// remoteFile is the parent's file, as the child sees it. It is for one goroutine.
type remoteFile struct {
	size  int64
	fetch func(offset int64) []byte // returns a block, or nothing after an error
	kept  [keptBlocks]struct {
		offset int64
		data   []byte
	}
	failed bool
}

// ReadAt implements [io.ReaderAt].
func (f *remoteFile) ReadAt(p []byte, offset int64) (n int, err error) {
	for n < len(p) {
		at := offset + int64(n)
		if at < 0 || at >= f.size {
			return n, io.EOF
		}
		block := f.block(at / blockSize)
		if f.failed {
			return n, errUnreadable
		}
		n += copy(p[n:], block[at%blockSize:])
	}
	return n, nil
}

// block returns the block with number, unless it sets f.failed or finds it set.
func (f *remoteFile) block(number int64) []byte {
	slot := &f.kept[number%keptBlocks]
	isKept := slot.data != nil && slot.offset == number*blockSize
	if !isKept && !f.failed {
		slot.offset = number * blockSize
		slot.data = f.fetch(slot.offset)
		f.failed = len(slot.data) == 0
	}
	return slot.data
}
