package thumbnail

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"image"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/iotest"
	"testing/synctest"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// machine is a node that has no chunks.
type machine struct {
	dir    string
	disk   storage.Disk
	erased storage.Hash
}

func (*machine) OpenChunk(storage.ChunkID) (*storage.Chunk, error) { return nil, storage.ErrNotFound }

func (m *machine) start() *Maker {
	return NewMaker(m, OpenFolder(FolderConfig{
		Dir: m.dir, Log: slog.New(slog.DiscardHandler),
		Disk:       func() storage.Disk { return m.disk },
		IsReadable: func(commit storage.Hash) bool { return commit != m.erased },
	}))
}

func (m *machine) wantArchives(t *testing.T, want int) []string {
	t.Helper()
	got, err := filepath.Glob(filepath.Join(m.dir, "*"))
	if err != nil || len(got) != want {
		t.Fatalf("got the files %q and %v, want %d", got, err, want)
	}
	return got
}

func inMemory() *Maker { return new(machine).start() }

func versionOf(file []byte) *page.FileVersion {
	sum := sha256.Sum256(file)
	v := &page.FileVersion{Manifest: &storage.Manifest{Size: int64(len(file)), SHA256: sum, Chunks: []storage.ChunkID{sum}}}
	v.Commit = &storage.Commit{Hash: storage.Hash(sum[:])}
	return v
}

// heavy pads a picture, so that it gets copies.
func heavy(file []byte) []byte { return slices.Concat(file, make([]byte, LightBytes)) }

func strip(height int) []byte {
	return heavy(encodeJPEG(image.NewGray(image.Rect(0, 0, 1700, height)), nil))
}

func wantCopy(t *testing.T, m *Maker, file []byte, from io.Reader, width int) {
	t.Helper()
	small, err := m.Copy(t.Context(), versionOf(file), from, width)
	if c, _, _ := image.DecodeConfig(bytes.NewReader(small)); err != nil || c.Width != width {
		t.Errorf("got a copy of %d pixels and %v, want %d", c.Width, err, width)
	}
}

func unread() io.Reader { return iotest.ErrReader(errors.New("the original was read again")) }

func TestOneDecodingOutlastsARestart(t *testing.T) {
	node, file := &machine{dir: t.TempDir()}, strip(20)
	if shape, isKnown := node.start().Shape(versionOf(file)); isKnown {
		t.Errorf("got %v without the file, want no shape", shape)
	}
	wantCopy(t, node.start(), file, bytes.NewReader(file), 400)
	restarted := node.start()
	for _, width := range append(Widths(), side) {
		wantCopy(t, restarted, file, unread(), width)
	}
	if got, _ := restarted.Shape(versionOf(file)); got != (Shape{1700, 20, true}) {
		t.Errorf("got %v, want 1700 by 20", got)
	}
}

func TestDamagedCopiesAreMadeAgain(t *testing.T) {
	node, file := &machine{dir: t.TempDir()}, strip(20)
	m := node.start()
	wantCopy(t, m, file, bytes.NewReader(file), 200)
	path := node.wantArchives(t, 1)[0]
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, damaged := range [][]byte{nil, whole[:len(whole)/2], bytes.Replace(whole, []byte("\xff\xd8\xff"), []byte("\xff\xd9\xff"), 1)} {
		if err := os.WriteFile(path, damaged, 0o600); err != nil {
			t.Fatal(err)
		}
		wantCopy(t, m, file, bytes.NewReader(file), 200)
		wantCopy(t, m, file, unread(), 200)
	}
}

func TestCopiesGoWithAnErasure(t *testing.T) {
	node, secret, other := &machine{dir: t.TempDir()}, strip(20), strip(21)
	m := node.start()
	wantCopy(t, m, secret, bytes.NewReader(secret), 200)
	wantCopy(t, m, other, bytes.NewReader(other), 200)
	node.erased = versionOf(secret).Hash
	if err := m.Forget(); err != nil {
		t.Fatal(err)
	}
	wantCopy(t, m, secret, bytes.NewReader(secret), 200) // for a request that the erasure has overtaken
	wantCopy(t, m, other, unread(), 200)
	node.wantArchives(t, 1)

	node.erased = versionOf(other).Hash // while the node was stopped
	node.start()
	node.wantArchives(t, 0)
}

func TestFolderStaysWithinItsShare(t *testing.T) {
	const size = 4 * blockBytes * diskShare
	node := &machine{dir: t.TempDir(), disk: storage.Disk{Size: size, Free: size}}
	for height := 1; height <= 6; height++ {
		wantCopy(t, node.start(), strip(height), bytes.NewReader(strip(height)), 200)
	}
	node.wantArchives(t, 4)
}

func TestCopiesAreServedWithoutRoom(t *testing.T) {
	node, file := &machine{dir: t.TempDir(), disk: storage.Disk{Size: 1 << 30, Free: 1 << 20, Reserve: 1 << 20}}, strip(20)
	m := node.start()
	wantCopy(t, m, file, bytes.NewReader(file), 1600)
	wantCopy(t, m, file, unread(), 1600)
	wantCopy(t, m, file, unread(), 400)
	node.wantArchives(t, 0)
}

func TestFewCopiesNeedNoSpareRoom(t *testing.T) {
	node := &machine{dir: t.TempDir(), disk: storage.Disk{Size: 1 << 30, Free: 75 * blockBytes}}
	for height := 1; height <= 4; height++ {
		wantCopy(t, node.start(), strip(height), bytes.NewReader(strip(height)), 200)
	}
	node.wantArchives(t, 2)
}

func TestMissingBytesHoldUpNoOtherPicture(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, far, near := inMemory(), strip(20), strip(21)
		missing, arrived := versionOf(far), make(chan struct{})
		missing.Missing = missing.Manifest.Size
		for _, from := range []io.Reader{io.MultiReader(onRead(func() { <-arrived }), bytes.NewReader(far)), unread()} {
			go func() {
				if _, err := m.Copy(t.Context(), missing, from, 400); err != nil {
					t.Errorf("got %v, want a copy of the fetched file", err)
				}
			}()
			synctest.Wait()
		}
		wantCopy(t, m, near, bytes.NewReader(near), 400)
		timing.Pause(2 * maxWait)
		close(arrived)
		synctest.Wait()
	})
}
