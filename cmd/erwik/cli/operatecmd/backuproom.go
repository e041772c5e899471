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

// roomWatch passes a backup on to its file, and warns once, at the point where a scheduled backup would stop. It refuses
// nothing, because a backup may matter more than the next saves.
type roomWatch struct {
	from    io.Reader
	disk    func() storage.Disk
	warn    func(string)
	written int64
	warned  bool
}

// watchRoom returns from with a [roomWatch], unless file is known to be on another disk than the data directory.
func watchRoom(from io.Reader, file, data string, warn func(string)) io.Reader {
	dir := filepath.Dir(file)
	if same, err := filesys.SameVolume(dir, data); err == nil && !same {
		return from
	}
	return &roomWatch{from: from, disk: datadir.NewSpace(nil, dir).Usage, warn: warn}
}

func (w *roomWatch) Read(b []byte) (int, error) {
	n, err := w.from.Read(b)
	if n == 0 || w.warned {
		return n, err
	}
	if disk := w.disk(); !diskspace.FitsFurther(disk, w.written, int64(n)) {
		w.warned = true
		w.warn(fmt.Sprintf("the backup is taking the room that saves need: %s are free, and a node on this disk refuses saves below %s\n"+
			"  Move the file away soon, and write the next one to another disk", words.Size(disk.Free), words.Size(disk.Reserve)))
	}
	w.written += int64(n)
	return n, err
}
