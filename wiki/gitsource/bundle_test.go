package gitsource

import (
	"bufio"
	"bytes"
	"compress/zlib"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/testsize"
)

const someHash = "0123456789012345678901234567890123456789"

func TestBundleHeaders(t *testing.T) {
	ref := someHash + " refs/heads/main\n"
	for _, c := range []struct{ name, text, fault string }{
		{"version 2", "# v2 git bundle\n" + ref + "\n", ""},
		{"version 3", "# v3 git bundle\n@object-format=sha1\n" + ref + "\n", ""},
		{"several", "# v2 git bundle\n" + ref + someHash + " HEAD\n\n", ""},
		{"other version", "# v4 git bundle\n" + ref + "\n", "begins with"},
		{"SHA-256", "# v3 git bundle\n@object-format=sha256\n" + ref + "\n", "sha256"},
		{"filter", "# v3 git bundle\n@filter=blob:none\n" + ref + "\n", "filter"},
		{"unknown demand", "# v3 git bundle\n@magic\n" + ref + "\n", "magic"},
		{"demand in version 2", "# v2 git bundle\n@object-format=sha1\n" + ref + "\n", "the line"},
		{"prerequisite", "# v2 git bundle\n-" + someHash + " some commit\n" + ref + "\n", "whole history"},
		{"no branch", "# v2 git bundle\n\n", "no branch"},
		{"no hash", "# v2 git bundle\nrefs/heads/main\n\n", "the line"},
		{"cut short", "# v2 git bundle\n" + ref, "cut short"},
		{"long line", "# v2 git bundle\n" + someHash + " " + strings.Repeat("x", maxBundleLine) + "\n\n", "header line over"},
		{"many", "# v2 git bundle\n" + strings.Repeat(ref, maxBundleRefs+1) + "\n", "references"},
	} {
		h, err := readBundle(bufio.NewReader(strings.NewReader(c.text + "PACK")))
		switch {
		case c.fault == "" && (err != nil || h.size != int64(len(c.text)) || h.refs["refs/heads/main"].String() != someHash):
			t.Errorf("%s: %+v, %v", c.name, h, err)
		case c.fault != "" && (!errors.Is(err, ErrBundle) || !strings.Contains(err.Error(), c.fault)):
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

// bundle returns a small bundle.
func bundle(t testing.TB) []byte {
	s := &stream{}
	text := strings.Repeat("a line of some length\n", 60)
	a := s.commit(nil, "one", append(write("a.md", text+"1\n"), write("b.md", "b\n")...)...)
	b := s.commit([]int{a}, "two", write("a.md", text+"2\n")...)
	s.commit([]int{b}, "three", write("a.md", "0\n"+text+"2\n")...)
	dir := s.repository(t)
	git(t, dir, "repack", "-q", "-a", "-d", "-f")
	file := filepath.Join(dir, "b.bundle")
	git(t, dir, "bundle", "create", "-q", file, "main")
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// readAll plans a bundle and reads all revisions.
func readAll(file string) (int, error) {
	s, err := Open(file, "")
	if err != nil {
		return 0, err
	}
	defer s.Close()
	p, err := s.Plan(context.Background(), func(string, int, int) {})
	if err != nil {
		return 0, err
	}
	n := 0
	return n, p.Each(func(Revision) error { n++; return nil })
}

// TestDamagedBundle: a bundle with a missing or changed byte is refused.
func TestDamagedBundle(t *testing.T) {
	content := bundle(t)
	file := filepath.Join(t.TempDir(), "damaged")
	try := func(what string, at int, damaged []byte) {
		if err := os.WriteFile(file, damaged, 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := readAll(file); err == nil {
			t.Errorf("%s %d: no error", what, at)
		}
	}
	stride := testsize.Pick(t, 11, 1)
	for at := 0; at < len(content); at += stride {
		try("cut at", at, content[:at])
		changed := bytes.Clone(content)
		changed[at] ^= 0x10
		if name := bytes.Index(content, []byte("refs/heads/main")); at < name || at >= name+len("refs/heads/main") {
			try("changed", at, changed)
		}
	}
	try("longer", len(content), append(bytes.Clone(content), 0))
}

// FuzzBundle: no input causes a panic or excessive memory use.
//
//suite:decoders
func FuzzBundle(f *testing.F) {
	content := bundle(f)
	f.Add(content)
	f.Add([]byte("# v3 git bundle\n@object-format=sha1\n" + someHash + " HEAD\n\nPACK\x00\x00\x00\x02\xff\xff\xff\xff"))
	f.Fuzz(func(t *testing.T, b []byte) {
		file := filepath.Join(t.TempDir(), "fuzzed")
		if err := os.WriteFile(file, b, 0o644); err != nil {
			t.Fatal(err)
		}
		readAll(file)
		if h, err := readBundle(bufio.NewReader(bytes.NewReader(b))); err == nil && sealPack(b, h.size) {
			if err := os.WriteFile(file, b, 0o644); err != nil {
				t.Fatal(err)
			}
			readAll(file) // with a valid checksum
		}
	})
}

// TestOversizedObjects: a small pack cannot make the reader allocate much memory.
func TestOversizedObjects(t *testing.T) {
	pack := func(objects ...[]byte) []byte {
		b := append([]byte("# v2 git bundle\n"+someHash+" HEAD\n\nPACK\x00\x00\x00\x02\x00\x00\x00"), byte(len(objects)))
		return append(append(b, slices.Concat(objects...)...), make([]byte, 20)...)
	}
	// object returns an entry of a pack: kind and declared size, then head and content.
	object := func(kind byte, size int, head, content string) []byte {
		b := []byte{kind<<4 | byte(size&15) | 0x80}
		b = append(binary.AppendUvarint(b, uint64(size>>4)), head...)
		var z bytes.Buffer
		w := zlib.NewWriter(&z)
		io.WriteString(w, content)
		w.Close()
		return append(b, z.Bytes()...)
	}
	base := object(3, 4, "", "base")
	to := func(size uint64) []byte {
		delta := string(binary.AppendUvarint([]byte{4}, size)) + "\x90\x04"
		return object(7, len(delta), string(make([]byte, 20)), delta)
	}
	for _, c := range []struct {
		name    string
		content []byte
		fault   string
	}{
		{"whole object", pack(object(3, maxObject+1, "", "short")), "at most 268435456"},
		{"result of a delta", pack(base, to(maxObject+1)), "at most 268435456"},
		{"all objects", pack(base, to(maxObject), to(maxObject), to(maxObject), to(maxObject), to(maxObject)), "expands to over"},
	} {
		file := filepath.Join(t.TempDir(), "b.bundle")
		sealPack(c.content, int64(bytes.Index(c.content, []byte("PACK"))))
		if err := os.WriteFile(file, c.content, 0o644); err != nil {
			t.Fatal(err)
		}
		if _, err := readAll(file); err == nil || !strings.Contains(err.Error(), c.fault) {
			t.Errorf("%s: got %v", c.name, err)
		}
	}
}
