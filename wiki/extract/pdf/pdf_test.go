package pdf

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// The tests that need PDFium are those of package extract, which compiles it once.

func TestWordsAreMended(t *testing.T) {
	for page, want := range map[string]string{
		"care\ufffetaker\r\nsnow":        "caretaker\nsnow",
		"care\u2010\r\ntaker":            "caretaker",
		"ISO\ufffe9001 Baden\ufffeBaden": "ISO-9001 Baden-Baden",
		"on\uffferamp, on-ramp":          "on-ramp, on-ramp",
		"管理\r\n员。\r\n雪":                  "管理员。\n雪",
		"한국\r\n말":                        "한국\n말",
		"f¨ur na¨ıve, it´s":              "für naïve, it´s",
		"l´année":                        "l´année",
	} {
		if got := joinLines(placeAccents(page)); got != want {
			t.Errorf("%q: got %q, want %q", page, got, want)
		}
	}
}

func TestCodeDir(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "pdfium")
	for _, step := range []struct {
		what, version          string
		damage, noRoom, isFull bool
		want                   string
	}{
		{what: "no room", version: "1", noRoom: true, want: "unused []"},
		{what: "full disk", version: "1", isFull: true, want: "unused []"},
		{what: "first start", version: "1", want: "compiled [1/code]"},
		{what: "second start", version: "1", noRoom: true, want: "loaded [1/code]"},
		{what: "flipped bit", version: "1", damage: true, want: "compiled [1/code]"},
		{what: "upgrade", version: "2", want: "compiled [2/code]"},
		{what: "start after it", version: "2", want: "loaded [2/code]"},
	} {
		code := filepath.Join(dir, step.version, "code")
		if step.damage {
			if err := os.WriteFile(code, []byte("Code"), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		how := "loaded"
		load := func() error {
			if _, err := os.Stat(code); err == nil {
				return nil
			}
			how = "compiled"
			err := errors.Join(os.MkdirAll(filepath.Dir(code), 0o700), os.WriteFile(code, []byte("code"), 0o600))
			if step.isFull {
				return syscall.ENOSPC
			}
			return err
		}
		if !useCodeDir(dir, !step.noRoom, load) {
			how = "unused"
		}
		if got := fmt.Sprint(how, " ", codeFiles(dir)); got != step.want {
			t.Errorf("%s: got %s, want %s", step.what, got, step.want)
		}
	}
}
