package pdf

import (
	"slices"
	"strings"
	"sync"
	"unicode/utf16"

	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
	"github.com/klippa-app/go-pdfium/responses"
	"golang.org/x/text/unicode/norm"
)

// closeLigatures removes from text, which is that of page, the spaces that some
// layout programs draw on top of a ligature, as in "offi cer".
func (d *document) closeLigatures(page references.FPDF_TEXTPAGE, text string) string {
	var closed strings.Builder
	index := 0 // PDFium counts units of UTF-16
	for i, r := range text {
		if r != ' ' || !endsInLigature(text[:i]) || !d.touch(page, index-1, index+1) {
			closed.WriteRune(r)
		}
		index += utf16.RuneLen(r)
	}
	return closed.String()
}

func endsInLigature(text string) bool {
	return slices.Contains([]string{"ff", "fi", "fl", "ft", "Th"}, text[max(len(text)-2, 0):])
}

// touch reports whether the characters at the indexes left and right in the text
// of page stand side by side, with no room for a space.
func (d *document) touch(page references.FPDF_TEXTPAGE, left, right int) bool {
	first, firstErr := d.boxOf(page, left)
	second, secondErr := d.boxOf(page, right)
	if firstErr != nil || secondErr != nil {
		return false
	}
	tolerance := (first.Rect.Top - first.Rect.Bottom) / 25
	gap := second.Rect.Left - first.Rect.Right
	return gap > -tolerance && gap < tolerance
}

func (d *document) boxOf(page references.FPDF_TEXTPAGE, index int) (*responses.FPDFText_GetLooseCharBox, error) {
	char, err := d.pdfium.FPDFText_GetCharIndexFromTextIndex(&requests.FPDFText_GetCharIndexFromTextIndex{TextPage: page, NTextIndex: index})
	if err != nil {
		return nil, err
	}
	return d.pdfium.FPDFText_GetLooseCharBox(&requests.FPDFText_GetLooseCharBox{TextPage: page, Index: char.CharIndex})
}

// placeAccents joins the accents in page with the letters after them. TeX's classic
// fonts have no accented letters, and give "f¨ur". A page that has such letters is
// left alone, since its ´ is an apostrophe.
func placeAccents(page string) string {
	isAccented := func(r rune) bool { return r >= 'à' && r <= 'ý' && !strings.ContainsRune("æ÷ø", r) }
	if !strings.ContainsAny(page, "¨´ˆ˜ˇ˚¸") || strings.ContainsFunc(page, isAccented) {
		return page
	}
	return accents().Replace(page)
}

var accents = sync.OnceValue(func() *strings.Replacer {
	var pairs []string
	for _, accent := range []struct{ alone, combining, letters string }{
		{"¨", "\u0308", "aeıou"},
		{"´", "\u0301", "aeıouy"},
		{"`", "\u0300", "aeıou"},
		{"ˆ", "\u0302", "aeıou"},
		{"˜", "\u0303", "ano"},
		{"ˇ", "\u030c", "cenrsz"},
		{"˚", "\u030a", "au"},
		{"¸", "\u0327", "cs"},
	} {
		for _, letter := range accent.letters + strings.ToUpper(accent.letters) {
			base := strings.ReplaceAll(string(letter), "ı", "i")
			pairs = append(pairs, accent.alone+string(letter), norm.NFC.String(base+accent.combining))
		}
	}
	return strings.NewReplacer(pairs...)
})
