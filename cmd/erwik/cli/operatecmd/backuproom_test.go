package operatecmd

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
)

func TestBackupStopsBeforeItTakesTheRoomOfSaves(t *testing.T) {
	const mib = 1 << 20
	for name, c := range map[string]struct {
		free, size uint64
		fits       bool
	}{
		"spare room":         {40 * mib, 8 * mib, true},
		"small":              {21 * mib, 100_000, true},
		"into the headroom":  {40 * mib, 9 * mib, false},
		"beyond the reserve": {40 * mib, 30 * mib, false},
	} {
		var file bytes.Buffer
		disk := func() storage.Disk {
			return storage.Disk{Size: 96 * mib, Free: c.free - uint64(file.Len()), Reserve: 16 * mib}
		}
		watch := &roomWatch{from: bytes.NewReader(make([]byte, c.size)), disk: disk}
		copied, err := io.Copy(struct{ io.Writer }{&file}, watch) // in steps, as to a file
		if (err == nil) != c.fits || c.fits && uint64(copied) != c.size {
			t.Errorf("%s: got %d of %d bytes and %v, want it to fit: %t", name, copied, c.size, err, c.fits)
		}
		if want := "to another machine"; err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %q, want the advice %q", name, err, want)
		}
		if free := disk().Free; !c.fits && free < 32*mib {
			t.Errorf("%s: it stops only at %d free bytes, want at least %d", name, free, 32*mib)
		}
	}
}
