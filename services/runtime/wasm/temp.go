package wasm

import (
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"sync"

	"github.com/tetratelabs/wazero/experimental/sys"
	"github.com/tetratelabs/wazero/experimental/sysfs"
)

const (
	// maxTemp bounds /tmp, in bytes. Each file and folder counts entryCost more than its content.
	maxTemp   = 64 << 20
	entryCost = 4 << 10
)

// tempFS is the folder /tmp. It has no links, which could lead outside.
type tempFS struct {
	sys.FS
	dir   string
	limit int64
	log   io.Writer

	mu   sync.Mutex // held during each change that takes space
	used int64      // an upper bound, which measure lowers
	open map[*tempFile]bool
}

func newTempFS(dir string, limit int64, log io.Writer) *tempFS {
	return &tempFS{FS: sysfs.DirFS(dir), dir: dir, limit: limit, log: log, open: make(map[*tempFile]bool)}
}

// grow makes a change that takes at most size bytes, if there is room for them.
func (t *tempFS) grow(size int64, change func() sys.Errno) sys.Errno {
	t.mu.Lock()
	defer t.mu.Unlock()
	if size > 0 && size > t.limit-t.used {
		t.used = t.measure()
	}
	if size > 0 && size > t.limit-t.used {
		fmt.Fprintf(t.log, "erwik: /tmp is full: the limit is %d MiB\n", t.limit>>20)
		return sys.EIO // wazero has no ENOSPC
	}
	t.used += size
	return change()
}

// measure also counts the files that are deleted, but still open.
func (t *tempFS) measure() (used int64) {
	err := filepath.Walk(t.dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil {
			used += entryCost + min(info.Size(), t.limit)
		}
		return err
	})
	if err != nil { // what it cannot see may have any size
		return t.used
	}
	for file := range t.open {
		if info, errno := file.Stat(); errno == 0 && info.Nlink == 0 {
			used += entryCost + min(info.Size, t.limit)
		}
	}
	return used
}

func (t *tempFS) Link(_, _ string) sys.Errno    { return sys.EPERM }
func (t *tempFS) Symlink(_, _ string) sys.Errno { return sys.EPERM }

func (t *tempFS) Mkdir(name string, mode fs.FileMode) sys.Errno {
	return t.grow(entryCost, func() sys.Errno { return t.FS.Mkdir(name, mode) })
}

func (t *tempFS) OpenFile(name string, flag sys.Oflag, mode fs.FileMode) (sys.File, sys.Errno) {
	var cost int64
	if flag&sys.O_CREAT != 0 {
		cost = entryCost
	}
	file := &tempFile{fs: t}
	errno := t.grow(cost, func() (errno sys.Errno) {
		if file.File, errno = t.FS.OpenFile(name, flag, mode); errno == 0 {
			t.open[file] = true
		}
		return errno
	})
	if errno != 0 {
		return nil, errno
	}
	return file, 0
}

type tempFile struct {
	sys.File
	fs *tempFS
}

// growth returns an upper bound of what writing some bytes at an offset adds, with the hole before them.
func (f *tempFile) growth(offset int64, length int) int64 {
	info, _ := f.Stat() // a failure leaves the size 0, which overestimates
	return min(max(0, offset-info.Size), f.fs.limit) + int64(length)
}

func (f *tempFile) Write(p []byte) (n int, errno sys.Errno) {
	offset, _ := f.Seek(0, io.SeekCurrent) // the write meets the same failure
	errno = f.fs.grow(f.growth(offset, len(p)), func() (errno sys.Errno) {
		n, errno = f.File.Write(p)
		return errno
	})
	return n, errno
}

func (f *tempFile) Pwrite(p []byte, offset int64) (n int, errno sys.Errno) {
	errno = f.fs.grow(f.growth(offset, len(p)), func() (errno sys.Errno) {
		n, errno = f.File.Pwrite(p, offset)
		return errno
	})
	return n, errno
}

func (f *tempFile) Truncate(size int64) sys.Errno {
	return f.fs.grow(f.growth(size, 0), func() sys.Errno { return f.File.Truncate(size) })
}

func (f *tempFile) Close() sys.Errno {
	f.fs.mu.Lock()
	defer f.fs.mu.Unlock()
	delete(f.fs.open, f)
	return f.File.Close()
}
