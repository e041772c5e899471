package node

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
)

func TestFullDiskHidesNoOtherError(t *testing.T) {
	full := &os.PathError{Op: "write", Path: "log", Err: syscall.ENOSPC}
	for _, c := range []struct {
		err  error
		want bool
	}{
		{nil, false},
		{syscall.EIO, false},
		{full, true},
		{errors.Join(datadir.WrapFull(full), storage.ErrDiskFull), true},
		{fmt.Errorf("close: %w", errors.Join(full, syscall.EIO)), false},
	} {
		if got := onlyDiskFull(c.err); got != c.want {
			t.Errorf("%v: got %v", c.err, got)
		}
	}
}
