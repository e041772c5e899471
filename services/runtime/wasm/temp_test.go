package wasm

import (
	"io"
	"testing"

	"github.com/tetratelabs/wazero/experimental/sys"
)

func TestTempIsBounded(t *testing.T) {
	temp, half := newTempFS(t.TempDir(), 1<<20, io.Discard), make([]byte, 600<<10)
	want := func(what string, got, want sys.Errno) {
		t.Helper()
		if got != want {
			t.Fatalf("%s: %v, want %v", what, got, want)
		}
	}
	create := func(name string) sys.File {
		file, errno := temp.OpenFile(name, sys.O_CREAT|sys.O_RDWR, 0o600)
		want("create", errno, 0)
		t.Cleanup(func() { file.Close() })
		return file
	}
	first, second := create("first"), create("second")
	_, errno := first.Write(half)
	want("the first half", errno, 0)
	want("unlink", temp.Unlink("first"), 0)
	_, errno = second.Write(half)
	want("beside a deleted file that is open", errno, sys.EIO)
	first.Close()
	_, errno = second.Write(half)
	want("after it is closed", errno, 0)
	_, errno = second.Pwrite([]byte{0}, 1<<40)
	want("behind a hole", errno, sys.EIO)
	want("a longer file", second.Truncate(2<<20), sys.EIO)
	want("a shorter file", second.Truncate(0), 0)
	want("a link", temp.Symlink("..", "link"), sys.EPERM)
}
