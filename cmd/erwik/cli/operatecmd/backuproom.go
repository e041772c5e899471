package operatecmd

import (
	"fmt"
	"io"
	"path/filepath"

	"github.com/erwik/erwik/internal/diskspace"
	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/datadir"
)

// roomWatch passes a backup on to its file, and fails at the point where a scheduled backup would stop.
type roomWatch struct {
	from    io.Reader
	disk    func() storage.Disk
	written int64
}

// watchRoom returns from with a [roomWatch], unless file is known to be on another disk than the data directory.
func watchRoom(from io.Reader, file, data string) io.Reader {
	dir := filepath.Dir(file)
	if same, err := filesys.SameVolume(dir, data); err == nil && !same {
		return from
	}
	return &roomWatch{from: from, disk: datadir.NewSpace(nil, dir).Usage}
}

func (w *roomWatch) Read(b []byte) (int, error) {
	n, err := w.from.Read(b)
	if n == 0 {
		return n, err
	}
	if disk := w.disk(); !diskspace.FitsFurther(disk, w.written, int64(n)) {
		return 0, fmt.Errorf("it would take the room that saves need: after %s of it, %s are free, and a node on this disk refuses saves below %s\n"+
			"  Nothing was kept. Write it to another disk, or pipe  erwik backup -  to another machine; a redirect to this disk would fill it",
			words.Size(uint64(w.written)), words.Size(disk.Free), words.Size(disk.Reserve))
	}
	w.written += int64(n)
	return n, err
}
