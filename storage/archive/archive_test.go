package archive

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/erwik/erwik/internal/lib/testsize"
)

func write(t *testing.T) []byte {
	t.Helper()
	var file bytes.Buffer
	w, err := NewWriter(&file, time.Unix(1, 0))
	if err != nil {
		t.Fatal(err)
	}
	for i := range 20 {
		if err := w.Add(fmt.Sprintf("part/%d", i), bytes.Repeat([]byte{byte(i)}, 1000*i)); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

// read returns all entries as one text.
func read(from io.Reader) (all string, err error) {
	r, err := NewReader(from)
	if err != nil {
		return "", err
	}
	defer r.Close()
	for {
		name, content, err := r.Next()
		if errors.Is(err, io.EOF) {
			return all, nil
		}
		if err != nil {
			return "", err
		}
		all += fmt.Sprintf("%s %x\n", name, content)
	}
}

// TestDamage cuts the file at many places, and changes a byte there. Some changes have no effect:
// in a row of equal bytes, the compression can copy any of them.
func TestDamage(t *testing.T) {
	file := write(t)
	want, err := read(bytes.NewReader(file))
	if strings.Count(want, "\n") != 20 || err != nil {
		t.Fatalf("%d entries, %v", strings.Count(want, "\n"), err)
	}
	stride := testsize.Pick(t, 101, 5)
	for at := 0; at < len(file); at += stride {
		if _, err := read(bytes.NewReader(file[:at])); !errors.Is(err, ErrDamaged) {
			t.Errorf("cut at %d of %d: %v", at, len(file), err)
		}
		changed := bytes.Clone(file)
		changed[at] ^= 0x10
		if got, err := read(bytes.NewReader(changed)); !errors.Is(err, ErrDamaged) && got != want {
			t.Errorf("byte %d of %d changed: %v", at, len(file), err)
		}
	}
	if _, err := read(io.MultiReader(bytes.NewReader(file), strings.NewReader("more"))); !errors.Is(err, ErrDamaged) {
		t.Errorf("with more at its end: %v", err)
	}
	broken := errors.New("disk")
	if _, err := read(io.MultiReader(bytes.NewReader(file[:100]), iotest.ErrReader(broken))); !errors.Is(err, broken) || errors.Is(err, ErrDamaged) {
		t.Errorf("unreadable disk: %v", err)
	}
}

// TestNames: an archive can name no file outside the data directory.
func TestEmptyFileIsToldFromCutOne(t *testing.T) {
	for length, want := range map[int]string{0: "it is empty", 100: "it is cut off"} {
		_, err := read(bytes.NewReader(write(t)[:length]))
		if !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), want) {
			t.Errorf("%d bytes: got %v, want %q", length, err, want)
		}
	}
}

func TestNames(t *testing.T) {
	for _, h := range []tar.Header{
		{Name: "../key"}, {Name: "/etc/key"}, {Name: "a/../../b"}, {Name: "a//b"}, {Name: "a\\b"}, {Name: "a/"}, {Name: "A"},
		{Name: "a", Typeflag: tar.TypeSymlink, Linkname: "/etc"}, {Name: "a", Typeflag: tar.TypeLink, Linkname: "b"}, {Name: "a", Typeflag: tar.TypeDir},
		{Name: strings.Repeat("a", 200)}, {Name: "a", Size: MaxEntry + 1},
	} {
		var file bytes.Buffer
		zip, err := zstd.NewWriter(&file)
		if err != nil {
			t.Fatal(err)
		}
		w := tar.NewWriter(zip)
		if err := w.WriteHeader(&h); err != nil {
			t.Fatal(err)
		}
		w.Flush() // an error, if the content is missing
		if err := zip.Close(); err != nil {
			t.Fatal(err)
		}
		if _, err := read(&file); !errors.Is(err, ErrDamaged) || strings.Contains(err.Error(), "cut") {
			t.Errorf("%+v: %v", h, err)
		}
	}
}
