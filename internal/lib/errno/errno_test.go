package errno

import (
	"io/fs"
	"syscall"
	"testing"
)

func TestClasses(t *testing.T) {
	for _, tt := range []struct {
		class class
		goos  string
		code  syscall.Errno
		want  bool
	}{
		{diskFull, "linux", syscall.ENOSPC, true}, {diskFull, "windows", 112, true}, {diskFull, "linux", 112, false},
		{unavailable, "windows", 32, true}, {unavailable, "linux", 32, false}, {unavailable, "windows", 1392, false},
		{refused, "windows", 10061, true}, {refused, "darwin", syscall.ECONNREFUSED, true},
	} {
		if got := tt.class.contains(tt.goos, &fs.PathError{Err: tt.code}); got != tt.want {
			t.Errorf("code %d on %s: %v, want %v", tt.code, tt.goos, got, tt.want)
		}
	}
}
