package filetree

import (
	"archive/zip"
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/textfile"
	"github.com/erwik/erwik/wiki/importer/report"
)

// zipOf packs pairs of a name and its content.
func zipOf(t *testing.T, pairs ...string) string {
	t.Helper()
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for pair := range slices.Chunk(pairs, 2) {
		entry, err := w.Create(pair[0])
		if err == nil {
			_, err = io.WriteString(entry, pair[1])
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// zipOfHeader returns an archive with one entry that need not be what its header says.
func zipOfHeader(t *testing.T, header zip.FileHeader, content string) string {
	t.Helper()
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	header.CompressedSize64 = uint64(len(content))
	entry, err := w.CreateRaw(&header)
	if err == nil {
		_, err = io.WriteString(entry, content)
	}
	if err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	return b.String()
}

func openZip(t *testing.T, content, encoding string) (*Tree, error) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "a.zip")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	opened, err := Open(file, encoding)
	if err == nil {
		t.Cleanup(func() { opened.Close() })
	}
	return opened, err
}

func filesOf(t *testing.T, opened *Tree) string {
	t.Helper()
	var files []string
	err := fs.WalkDir(opened, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files = append(files, name)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(files, " ")
}

func TestArchiveNames(t *testing.T) {
	extra := binary.LittleEndian.AppendUint32([]byte("\x75\x70\x0a\x00\x01"), crc32.ChecksumIEEE([]byte("?.md")))
	for _, c := range []struct {
		name, archive, want string
		refused             int
	}{
		{"top folder", zipOf(t, "v/", "", "v/a.md", "", "v/b/c.md", "", "__MACOSX/v/._a.md", ""), "a.md b/c.md", 0},
		{"two folders", zipOf(t, "./v/a.md", "", "w//b.md", ""), "v/a.md w/b.md", 0},
		{"backslashes", zipOf(t, `v\`, "", `v\a.md`, "", `v\b\c.md`, ""), "a.md b/c.md", 0},
		{"ways out", zipOf(t, "a.md", "", "../b.md", "", "/c.md", "", `C:\d.md`, "", `e\..\..\f.md`, ""), "a.md", 4},
		{"twice", zipOf(t, "a.md", "1", "a.md", "1", "a.md", "2", "a.md/b.md", ""), "a.md", 2},
		{"zip as a file", zipOf(t, "a.md", "", "b.zip", zipOf(t, "c.md", "")), "a.md b.zip", 0},
		{"wrapped", zipOf(t, "b.zip", zipOf(t, "v/c.md", "")), "c.md", 0},
		{"two wrapped", zipOf(t, "a.zip", zipOf(t, "c.md", ""), "b.zip", zipOf(t, "c.md", "")), "a/c.md b/c.md", 0},
		{"extra field", zipOfHeader(t, zip.FileHeader{Name: "?.md", Extra: append(extra, "ä.md"...)}, ""), "ä.md", 0},
		{"empty", zipOf(t), "", 0},
	} {
		opened, err := openZip(t, c.archive, "")
		if err != nil {
			t.Fatal(c.name, err)
		}
		if got := filesOf(t, opened); got != c.want || len(opened.Refused) != c.refused {
			t.Errorf("%s: %q, refused %v", c.name, got, opened.Refused)
		}
	}
}

func TestArchiveEncodings(t *testing.T) {
	for _, c := range [][2]string{
		{"cp850", "Größe.md"}, {"cp850", "Übersicht café.md"}, {"cp850", "Informação.md"}, {"windows-1252", "Größe für.md"},
		{"cp866", "Заметки.md"}, {"gbk", "会议记录.md"}, {"big5", "會議記錄.md"}, {"euc-kr", "회의록.md"},
		{"shift_jis", "テスト表.md"}, {"shift_jis", "議事録.md"},
	} {
		codePage, err := textfile.Encoding(c[0])
		if err != nil {
			t.Fatal(err)
		}
		name, err := codePage.NewEncoder().String(c[1])
		if err != nil {
			t.Fatal(err)
		}
		opened, err := openZip(t, zipOf(t, name, ""), c[0])
		if err != nil {
			t.Fatal(err)
		}
		if got := filesOf(t, opened); got != c[1] || len(opened.Warnings) > 0 {
			t.Errorf("%s: got %q, %q, want %q and no warning", c[0], got, opened.Warnings, c[1])
		}
		for _, wrong := range []string{"", "utf-8"} {
			_, err := openZip(t, zipOf(t, name, ""), wrong)
			if !errors.Is(err, ErrNames) || !strings.Contains(err.Error(), "--zip-encoding") {
				t.Errorf("%s as %q: got %v, want %v, naming --zip-encoding", c[0], wrong, err, ErrNames)
			}
		}
	}
}

// TestArchiveHasOneEncoding: in GBK, 图片 happens to be valid UTF-8.
func TestArchiveHasOneEncoding(t *testing.T) {
	const pictures, screenshot = "\xcd\xbc\xc6\xac", "\xbd\xd8\xcd\xbc"
	for _, c := range []struct {
		undeclared   []string
		chosen, want string
		warns        bool
	}{
		{[]string{pictures, screenshot + "\xca\xd7\xd2\xb3"}, "gbk", "Größe 图片 截图首页", false},
		{[]string{pictures, screenshot}, "gbk", "Größe 图片 截图", false},
		{[]string{pictures}, "gbk", "Größe 图片", true},
		{[]string{"图片", "截图"}, "", "Größe 图片 截图", false}, // as macOS writes them
	} {
		var b bytes.Buffer
		w := zip.NewWriter(&b)
		for i, name := range append([]string{"Größe"}, c.undeclared...) {
			if _, err := w.CreateHeader(&zip.FileHeader{Name: name, NonUTF8: i > 0}); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		opened, err := openZip(t, b.String(), c.chosen)
		if err != nil {
			t.Fatal(err)
		}
		if got := filesOf(t, opened); got != c.want || (len(opened.Warnings) > 0) != c.warns {
			t.Errorf("%q as %q: %q, %q", c.undeclared, c.chosen, got, opened.Warnings)
		}
	}
}

func TestArchiveIsRefused(t *testing.T) {
	whole := zipOf(t, "a.md", "text")
	nested := whole
	for range maxNesting {
		nested = zipOf(t, "a.zip", nested)
	}
	large := zipOfHeader(t, zip.FileHeader{Name: "a", UncompressedSize64: freeUnpacked * 2 / 3}, "")
	for _, c := range [][2]string{
		{whole[:len(whole)-10], "cut off"},
		{nested, "within each other"},
		{zipOfHeader(t, zip.FileHeader{Name: "a", UncompressedSize64: 1 << 63}, ""), "unpacks to more than"},
		{zipOf(t, "a.zip", large, "b.zip", large), "unpacks to more than"},
		{zipOfHeader(t, zip.FileHeader{Name: "a", Flags: flagEncrypted}, ""), "password"},
		{zipOfHeader(t, zip.FileHeader{Name: "a", Method: 9}, ""), "method 9"},
	} {
		if _, err := openZip(t, c[0], ""); err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("want %q: %v", c[1], err)
		}
	}
}

func TestDamagedEntryFailsAlone(t *testing.T) {
	for _, header := range []zip.FileHeader{
		{Name: "a", UncompressedSize64: 4, CRC32: 1},
		{Name: "a", UncompressedSize64: 2}, // it has more than it declares
		{Name: "a", UncompressedSize64: 4, Method: zip.Deflate},
	} {
		opened, err := openZip(t, zipOfHeader(t, header, "\xffext"), "")
		if err != nil {
			t.Fatal(err)
		}
		if _, _, err := opened.Content("a"); !report.IsRefusal(err) {
			t.Errorf("%+v: %v", header, err)
		}
	}
}

func TestLargeEntryLeavesNoFile(t *testing.T) {
	want := strings.Repeat("x", maxInMemory+1)
	opened, err := openZip(t, zipOf(t, "a", want), "")
	if err != nil {
		t.Fatal(err)
	}
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	file, _, err := opened.Content("a")
	if err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(file)
	if err != nil || string(got) != want || file.Close() != nil {
		t.Errorf("%d bytes, %v", len(got), err)
	}
	if left, _ := os.ReadDir(temporary); len(left) > 0 {
		t.Error(left)
	}
}
