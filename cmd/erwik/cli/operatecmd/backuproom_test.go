package operatecmd

import (
	"bytes"
	"io"
	"testing"

	"github.com/erwik/erwik/storage"
)

func TestBackupWarnsBeforeItTakesTheRoomOfSaves(t *testing.T) {
	const mib = 1 << 20
	for name, c := range map[string]struct {
		free, size uint64
		warnings   int
	}{
		"spare room":         {40 * mib, 8 * mib, 0},
		"small":              {21 * mib, 100_000, 0},
		"into the headroom":  {40 * mib, 9 * mib, 1},
		"beyond the reserve": {40 * mib, 30 * mib, 1},
	} {
		var file bytes.Buffer
		disk := func() storage.Disk {
			return storage.Disk{Size: 96 * mib, Free: c.free - uint64(file.Len()), Reserve: 16 * mib}
		}
		warnings := 0
		watch := &roomWatch{from: bytes.NewReader(make([]byte, c.size)), disk: disk, warn: func(string) {
			warnings++
			if free := disk().Free; free < 32*mib {
				t.Errorf("%s: the warning comes only at %d free bytes", name, free)
			}
		}}
		copied, err := io.Copy(struct{ io.Writer }{&file}, watch) // in steps, as to a file
		if err != nil || uint64(copied) != c.size || warnings != c.warnings {
			t.Errorf("%s: got %d bytes, %v and %d warnings, want %d and %d", name, copied, err, warnings, c.size, c.warnings)
		}
	}
}
