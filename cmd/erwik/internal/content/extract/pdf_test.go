package extract

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/lib/doctext"
)

// pdfOf returns a PDF with a page for each of contents, and more entries in its
// trailer. PDFium rebuilds the table of offsets that it lacks.
func pdfOf(trailer string, contents ...string) string {
	var kids, objects string
	for i, content := range contents {
		page := 10 + 2*i
		kids += fmt.Sprintf("%d 0 R ", page)
		objects += fmt.Sprintf(`%d 0 obj <</Type/Page/Parent 2 0 R/MediaBox[0 0 600 800]/Contents %d 0 R
			/Resources<</Font<</F<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>>>>>
			/Annots[<</Subtype/Text/Contents(comment)>> null <</Subtype/Widget/V(value)>>
			<</Subtype/Link/A<</S/URI/URI(target)>>>>]>> endobj `, page, page+1)
		content = "BT /F 12 Tf 14 TL 50 700 Td " + content + " ET"
		objects += fmt.Sprintf("%d 0 obj <</Length %d>> stream\n%s\nendstream endobj\n", page+1, len(content), content)
	}
	return fmt.Sprintf(`%%PDF-1.4
		1 0 obj <</Type/Catalog/Pages 2 0 R>> endobj
		2 0 obj <</Type/Pages/Kids[%s]/Count %d>> endobj
		3 0 obj <</Author(Ann)>> endobj
		%s trailer <</Root 1 0 R/Info 3 0 R%s>>`, kids, len(contents), objects, trailer)
}

// TestPDF has all that needs PDFium, because compiling it takes seconds.
func TestPDF(t *testing.T) {
	r := newReader(t)
	const hidden = "Ann\ncomment\nvalue\ntarget"
	check := func(t *testing.T, content string, want ...string) {
		t.Helper()
		got, err := extractString(t, r, doctext.PDF, content)
		if err != nil || got.Truncated || !slices.Equal(got.Parts, want) || got.Hidden != hidden {
			t.Errorf("got %#v, %v, want all of %q, and the hidden %q", got, err, want, hidden)
		}
	}
	t.Run("pages", func(t *testing.T) {
		check(t, pdfOf("", `(The care-) Tj (taker) '`, "", `3 Tr (scanned) Tj`, `[(of\256) 278 ( cer off duty)] TJ`),
			"The caretaker", "", "scanned", "officer off duty")
	})
	t.Run("pages beyond one instance", func(t *testing.T) {
		heavy := "(heavy) Tj %" + strings.Repeat("x", 12<<20) + "\n"
		check(t, pdfOf("", "(first) Tj", heavy, heavy, heavy, "(last) Tj"), "first", "heavy", "heavy", "heavy", "last")
	})
	t.Run("no properties", func(t *testing.T) {
		content := strings.Replace(pdfOf("", "(a) Tj"), "/Info 3 0 R", "", 1)
		if got, err := extractString(t, r, doctext.PDF, content); err != nil || got.Truncated {
			t.Errorf("got %+v, %v, want the whole text", got, err)
		}
	})
	t.Run("failures", func(t *testing.T) {
		locked := fmt.Sprintf("/Encrypt<</Filter/Standard/V 1/R 2/P -1/O(%032d)/U(%032d)>>", 0, 0)
		for want, content := range map[error]string{
			doctext.Damaged: "<html>", doctext.NoText: pdfOf("", ""), doctext.Password: pdfOf(locked, "(a) Tj"),
		} {
			if _, got := extractString(t, r, doctext.PDF, content); got != want {
				t.Errorf("got %v, want %v", got, want)
			}
		}
		missing := endless(func() error { return fs.ErrNotExist })
		if _, got := r.Extract(t.Context(), doctext.PDF, missing, 1000); got != fs.ErrNotExist {
			t.Errorf("got %v, want the error of the file", got)
		}
	})
	t.Run("another child", func(t *testing.T) {
		r.stopChild()
		check(t, pdfOf("", "(again) Tj"), "again")
	})
}
