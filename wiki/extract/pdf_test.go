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

// filledForm has a field of each kind, and a text that was typed onto its page.
const filledForm = `%PDF-1.4
	1 0 obj <</Type/Catalog/Pages 2 0 R/AcroForm<</Fields[10 0 R 11 0 R 13 0 R 14 0 R 15 0 R 16 0 R 17 0 R 18 0 R]>>>> endobj
	2 0 obj <</Type/Pages/Kids[3 0 R]/Count 1>> endobj
	3 0 obj <</Type/Page/Parent 2 0 R/MediaBox[0 0 600 800]/Annots[10 0 R 12 0 R 13 0 R 14 0 R 15 0 R 16 0 R 17 0 R 18 0 R
		<</Subtype/Widget/FT/Tx/T(j)/V(stray)>> <</Subtype/Widget/FT/Tx/T(k)/V(dotted)/Ff 8192>>
		<</Subtype/FreeText/Contents(typed)>> <</Subtype/FreeText/Contents(unseen)/F 32>>]>> endobj
	10 0 obj <</Subtype/Widget/FT/Tx/T(a)/V(dishwasher)/F 4>> endobj
	11 0 obj <</FT/Tx/T(b)/V(inherited)/Kids[12 0 R]>> endobj
	12 0 obj <</Subtype/Widget/Parent 11 0 R>> endobj
	13 0 obj <</Subtype/Widget/FT/Ch/Ff 131072/T(c)/V(KI)/Opt[[(WO)(workshop)][(KI)(kitchen)]]>> endobj
	14 0 obj <</Subtype/Widget/FT/Btn/T(d)/V/Off>> endobj
	15 0 obj <</Subtype/Widget/FT/Tx/T(e)/V(concealed)/F 2>> endobj
	16 0 obj <</Subtype/Widget/FT/Tx/T(f)/V(password)/Ff 8192>> endobj
	17 0 obj <</Subtype/Widget/FT/Tx/T(g)>> endobj
	18 0 obj <</Subtype/Widget/FT/Ch/Ff 393216/T(h)/V(other)>> endobj
	trailer <</Root 1 0 R>>`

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
	t.Run("filled form", func(t *testing.T) {
		got, err := extractString(t, r, doctext.PDF, filledForm)
		want := []string{"dishwasher\ninherited\nkitchen\nother\nstray\ntyped"}
		if err != nil || got.Truncated || !slices.Equal(got.Parts, want) {
			t.Errorf("got %#v, %v, want all of %q", got, err, want)
		}
		for _, word := range []string{"KI", "concealed", "password", "dotted", "unseen"} {
			if !strings.Contains(got.Hidden, word) {
				t.Errorf("got the hidden text %q, want %q in it", got.Hidden, word)
			}
		}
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
