package chunk

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"log/slog"
	"os"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/internal/windowsfs"
)

func newDir(t *testing.T) (*Dir, vfs.FS) {
	t.Helper()
	fs := windowsfs.Wrap(vfs.NewMem())
	d := NewDir(fs, "/data/chunks", "/data/damaged", slog.New(slog.DiscardHandler))
	if err := d.Open(); err != nil {
		t.Fatal(err)
	}
	return d, fs
}

// put stores a chunk and returns its name.
func put(t *testing.T, d *Dir, data string) ID {
	t.Helper()
	id := ID(sha256.Sum256([]byte(data)))
	path, err := d.Create(t.Context(), []byte(data))
	if err == nil {
		err = d.Move(path, id)
	}
	if err == nil && d.Has(id) {
		t.Error("a chunk is available before it is durable")
	}
	if err = errors.Join(err, d.Sync([]ID{id})); err != nil {
		t.Fatal(err)
	}
	d.Show([]ID{id})
	return id
}

func TestReadRange(t *testing.T) {
	d, _ := newDir(t)
	id := put(t, d, "0123456789")
	for _, tt := range []struct {
		at   int64
		size int
		want string
	}{{0, 4, "0123"}, {0, 20, "0123456789"}, {7, 2, "78"}, {7, 20, "789"}, {10, 5, ""}, {99, 5, ""}} {
		b := make([]byte, tt.size)
		n, size, err := d.ReadRange(id, tt.at, b)
		if err != nil || size != 10 || string(b[:n]) != tt.want {
			t.Errorf("ReadRange(%d, %d) = %q of %d, %v, want %q", tt.at, tt.size, b[:n], size, err, tt.want)
		}
	}
	if _, _, err := d.ReadRange(ID{1}, 0, make([]byte, 1)); !errors.Is(err, datadir.ErrNotFound) {
		t.Errorf("missing chunk: %v", err)
	}
	if err := d.Remove([]ID{id, {1}}); err != nil || d.Has(id) {
		t.Errorf("after Remove: has %t, %v", d.Has(id), err)
	}
}

func TestDamagedChunkIsKept(t *testing.T) {
	d, fs := newDir(t)
	id := put(t, d, "some bytes")
	f, err := fs.OpenReadWrite(d.PathOf(id), vfs.WriteCategoryUnspecified)
	if err == nil {
		_, err = f.WriteAt([]byte("S"), 0)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, err := d.Read(id); !errors.Is(err, datadir.ErrNotFound) {
		t.Errorf("damaged chunk: %v", err)
	}
	if kept, err := datadir.ReadFile(fs, "/data/damaged/"+id.String()); string(kept) != "Some bytes" || err != nil {
		t.Errorf("kept %q, %v", kept, err)
	}
	if d.Has(id) {
		t.Error("the damaged chunk is still available")
	}
}

func TestRemovedPartIsNotWrong(t *testing.T) {
	d, _ := newDir(t)
	if err := d.CheckPart(ID{7}); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("CheckPart = %v, want that the part does not exist", err)
	}
}

func TestParts(t *testing.T) {
	d, _ := newDir(t)
	data := bytes.Repeat([]byte("part "), 30_000)
	id := ID(sha256.Sum256(data))
	if err := d.AddPart(t.Context(), id, 0, data[:100_000]); err != nil {
		t.Fatal(err)
	}
	if err := d.AddPart(t.Context(), id, 5, data[5:]); !errors.Is(err, format.ErrInvalid) {
		t.Errorf("part at the wrong place: %v", err)
	}
	if got := d.PartSize(id); got != 100_000 {
		t.Errorf("PartSize = %d, want 100000", got)
	}
	if err := d.AddPart(t.Context(), id, 100_000, data[100_000:]); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(d.CheckPart(id), d.MovePart(id), d.Sync([]ID{id})); err != nil {
		t.Fatal(err)
	}
	d.Show([]ID{id})
	f, err := d.Read(id)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if f.Size != int64(len(data)) {
		t.Errorf("size %d, want %d", f.Size, len(data))
	}
	wrong := ID{7}
	if err := d.AddPart(t.Context(), wrong, 0, []byte("x")); err != nil {
		t.Fatal(err)
	}
	if err := d.CheckPart(wrong); !errors.Is(err, format.ErrInvalid) || d.PartSize(wrong) != 0 {
		t.Errorf("wrong bytes: %v, %d bytes left", err, d.PartSize(wrong))
	}
}
