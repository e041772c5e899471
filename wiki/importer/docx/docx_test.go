//go:build foreign

package docx

import (
	"bytes"
	"errors"
	"image"
	"image/png"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/wiki/importer/pandoc"
)

func convert(t *testing.T, document []byte, store func([]byte, string) string) (Document, error) {
	t.Helper()
	program, err := pandoc.Find(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()
	find := func(address string) (string, bool) { return "Other", address == "Other.docx" }
	return Convert(t.Context(), program, bytes.NewReader(document), int64(len(document)), Source{Store: store, Find: find})
}

const source = `---
title: Boats
author: Ann
---

# Hull

It is **wood** inside[^1], $x^2$ long, [not steel]{.deletion author=Bob} [yet]{.insertion author=Bob}.
[Sure?]{.comment-start id=1 author=Bob}See [the hull](#hull)[]{.comment-end id=1}.

Here ![a gull](gull.png) flies.

| A | B |
|---|---|
| 1 | 2 |

[^1]: Mostly *oak*.
`

const converted = `# Boats

Ann

# Hull

It is **wood** inside[^1], $x^{2}$ long, ~~not steel~~ yet. [^2]See [[#Hull|the hull]].

Here ![a gull](/stored.png) flies.

| A | B |
|---|---|
| 1 | 2 |

[^1]: Mostly *oak*.

[^2]: Comment by Bob: Sure?
`

func TestConvert(t *testing.T) {
	var gull bytes.Buffer
	if err := png.Encode(&gull, image.NewGray(image.Rect(0, 0, 2, 2))); err != nil {
		t.Fatal(err)
	}
	write := exec.Command("pandoc", "--from=markdown", "--to=docx", "--output=-")
	write.Dir, write.Stdin = t.TempDir(), strings.NewReader(source)
	if err := os.WriteFile(filepath.Join(write.Dir, "gull.png"), gull.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	document, err := write.Output()
	if err != nil {
		t.Fatal(err)
	}
	got, err := convert(t, document, func(content []byte, ending string) string {
		if !bytes.Equal(content, gull.Bytes()) {
			t.Error("the picture has changed")
		}
		return "stored" + ending
	})
	if err != nil || got.Markdown != converted || len(got.Dropped) > 0 {
		t.Errorf("got %v, %v:\n%s", err, got.Dropped, got.Markdown)
	}
}

func TestRefusals(t *testing.T) {
	emptyZip := "PK\x05\x06" + strings.Repeat("\x00", 18)
	for _, document := range []string{"", "plain text", emptyZip} {
		_, err := convert(t, []byte(document), nil)
		if _, ok := errors.AsType[*pandoc.Refusal](err); !ok {
			t.Errorf("%q gives %v", document, err)
		}
	}
}
