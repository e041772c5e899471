package gitsource

import (
	"bytes"
	"compress/zlib"
	"crypto/sha1"
	"encoding/binary"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"

	"github.com/erwik/erwik/internal/lib/lru"
)

// packWriter makes a pack of blobs.
type packWriter struct {
	entries bytes.Buffer
	count   uint32
	zip     *zlib.Writer
}

func blobHash(text string) plumbing.Hash {
	return plumbing.ComputeHash(plumbing.BlobObject, []byte(text))
}

func (w *packWriter) add(kind plumbing.ObjectType, head, content []byte) {
	w.entries.WriteByte(0x80 | byte(kind)<<4 | byte(len(content)&15))
	w.entries.Write(binary.AppendUvarint(nil, uint64(len(content)>>4)))
	w.entries.Write(head)
	if w.zip == nil {
		w.zip, _ = zlib.NewWriterLevel(nil, zlib.NoCompression)
	}
	w.zip.Reset(&w.entries)
	w.zip.Write(content)
	w.zip.Close()
	w.count++
}

func (w *packWriter) whole(text string) { w.add(plumbing.BlobObject, nil, []byte(text)) }

func (w *packWriter) delta(base, text string) {
	h := blobHash(base)
	w.add(plumbing.REFDeltaObject, h[:], packfile.DiffDelta([]byte(base), []byte(text)))
}

func (w *packWriter) index(t *testing.T, workers, cached int) (*packFile, error) {
	pack := binary.BigEndian.AppendUint32([]byte("PACK\x00\x00\x00\x02"), w.count)
	pack = append(pack, w.entries.Bytes()...)
	sum := sha1.Sum(pack)
	pack = append(pack, sum[:]...)
	x := indexer{newHash: sha1.New, workers: workers, step: func(int, int) {}}
	part := packPart{"pack", io.NewSectionReader(bytes.NewReader(pack), 0, int64(len(pack)))}
	return x.index(t.Context(), part, lru.New[*packEntry, []byte](cached, nil))
}

// TestResolveDeltas: branching deltas, also before their bases, give the same objects with any number of goroutines,
// and without a cache.
func TestResolveDeltas(t *testing.T) {
	const roots, versions = 20, 30
	text := func(root, version int) string { return fmt.Sprint("a text that many share ", root, " ", version) }
	var w packWriter
	for root := range roots {
		for version := versions - 1; version > 0; version-- {
			w.delta(text(root, version/2), text(root, version))
		}
		w.whole(text(root, 0))
		w.whole(text(root, 0))
		w.delta(text(root, 1), text(root, 0)) // a circle
	}
	for _, c := range []struct{ workers, cached int }{{1, maxCached}, {4, maxCached}, {4, 0}} {
		p, err := w.index(t, c.workers, c.cached)
		if err != nil || len(p.byHash) != roots*versions {
			t.Fatalf("%+v: %v", c, err)
		}
		r := p.newReader()
		for i := range roots * versions {
			want := text(i/versions, i%versions)
			got, err := r.content(p.byHash[blobHash(want)])
			if err != nil || string(got) != want {
				t.Fatalf("%+v: %q, %v; want %q", c, got, err, want)
			}
		}
	}
}

func TestUnresolvableDeltas(t *testing.T) {
	for fault, write := range map[string]func(*packWriter){
		"lacks the base": func(w *packWriter) {
			w.delta("a", "b")
			w.delta("b", "a")
		},
		"no object begins": func(w *packWriter) {
			w.whole("a")
			w.add(plumbing.OFSDeltaObject, []byte{1}, packfile.DiffDelta([]byte("a"), []byte("b")))
		},
		"invalid delta": func(w *packWriter) {
			w.whole("a")
			h := blobHash("a")
			w.add(plumbing.REFDeltaObject, h[:], packfile.DiffDelta([]byte("longer"), []byte("b")))
		},
		"over 4095 deltas": func(w *packWriter) {
			w.whole("0")
			for i := range maxChain + 1 {
				w.delta(fmt.Sprint(i), fmt.Sprint(i+1))
			}
		},
	} {
		var w packWriter
		write(&w)
		if _, err := w.index(t, 2, maxCached); err == nil || !strings.Contains(err.Error(), fault) {
			t.Errorf("got %v, want %q", err, fault)
		}
	}
}

func TestHashOfPushesDetectsCollisions(t *testing.T) {
	type detecting interface{ CollisionResistantSum([]byte) ([]byte, bool) }
	if _, ok := newDetectingHash().(detecting); !ok {
		t.Errorf("%T detects none", newDetectingHash())
	}
}
