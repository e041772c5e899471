package journal

import (
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"

	"github.com/erwik/erwik/storage/datadir"
)

// endFile holds the last sequence number as of the last Close. Without it, a journal that has lost its end would
// look like one that was never longer.
const endFile = "end"

func endText(last uint64) string {
	number := fmt.Sprint(last)
	return fmt.Sprintf("%s %08x\n", number, crc32.ChecksumIEEE([]byte(number)))
}

// readEnd returns 0 if the file is missing or damaged.
func (j *Journal) readEnd() (last uint64) {
	text, _ := os.ReadFile(filepath.Join(j.dir, endFile))
	fmt.Sscan(string(text), &last)
	if string(text) != endText(last) {
		return 0
	}
	return last
}

// writeEnd leaves the earlier number if it fails, and that is still a lower bound.
func (j *Journal) writeEnd(last uint64) {
	if last > j.readEnd() {
		datadir.WriteFile(nil, j.dir, endFile, []byte(endText(last)))
	}
}

// Expect gives a folder that has lost all segments a gap from first to last, which a copy can fill.
// It reports whether they were lost. The journal must not be open.
func Expect(dir string, first, last uint64) (lost bool, err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return false, err
	}
	j := &Journal{dir: dir}
	if err := j.list(); err != nil || len(j.segments) > 0 {
		return false, err
	}
	if err := datadir.WriteFile(nil, dir, endFile, []byte(endText(max(last, j.readEnd())))); err != nil {
		return true, err
	}
	return true, os.WriteFile(j.path(first), nil, 0o600)
}
