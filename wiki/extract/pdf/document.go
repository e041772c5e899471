package pdf

import (
	"cmp"
	"errors"
	"io"

	"github.com/klippa-app/go-pdfium"
	pdferrors "github.com/klippa-app/go-pdfium/errors"
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"

	"github.com/erwik/erwik/internal/lib/doctext"
)

const (
	maxPages = 10_000
	// maxGrowth is how much the heap may grow after an instance's first page,
	// before another instance takes over. PDFium keeps all that it has parsed, which
	// for a scan is the whole file.
	maxGrowth = 32 << 20
	// keptPages stay open after they were read. PDFium drops a font with the last
	// page that uses it, and loading fonts costs more than reading a page.
	keptPages = 8
)

// document is a PDF in one instance of PDFium. Closing that releases all handles.
type document struct {
	pdfium pdfium.Pdfium
	heap   *heap
	out    *doctext.Collector
	handle references.FPDF_DOCUMENT
	kept   []references.FPDF_PAGE
	form   references.FPDF_FORMHANDLE // empty until a page has a field
}

// readFrom reads the pages of file from the index first on. Unless it is done,
// another instance must continue at next.
func (d *document) readFrom(first int, file *io.SectionReader) (next int, done bool) {
	pages, err := d.open(file)
	if errors.Is(err, pdferrors.ErrPassword) || errors.Is(err, pdferrors.ErrSecurity) {
		d.out.Lose(doctext.Password)
		return 0, true
	}
	if err != nil {
		d.out.Lose(doctext.Damaged)
		return 0, true
	}
	defer d.closeForm()
	d.noteProperties()
	var startSize uint64
	for index := first; index < pages && !d.heap.exhausted; index++ {
		if index == maxPages || d.out.Full() {
			d.out.Lose(doctext.TooLong)
			break
		}
		err := d.readPage(index)
		d.out.EndPage()
		if err != nil {
			d.out.Lose(doctext.Damaged)
		}
		startSize = cmp.Or(startSize, d.heap.size)
		hasCrashed := err != nil && !errors.Is(err, pdferrors.ErrPage)
		if hasCrashed || d.heap.size > min(startSize+maxGrowth, maxHeap/2) {
			return index + 1, index+1 == pages
		}
	}
	return pages, true
}

func (d *document) open(file *io.SectionReader) (pages int, err error) {
	opened, err := d.pdfium.OpenDocument(&requests.OpenDocument{FileReader: file, FileReaderSize: file.Size()})
	if err != nil {
		return 0, err
	}
	d.handle = opened.Document
	count, err := d.pdfium.FPDF_GetPageCount(&requests.FPDF_GetPageCount{Document: d.handle})
	if err != nil {
		return 0, err
	}
	return count.PageCount, nil
}

func (d *document) readPage(index int) error {
	if len(d.kept) > keptPages {
		if _, err := d.pdfium.FPDF_ClosePage(&requests.FPDF_ClosePage{Page: d.kept[0]}); err != nil {
			return err
		}
		d.kept = d.kept[1:]
	}
	loaded, err := d.pdfium.FPDF_LoadPage(&requests.FPDF_LoadPage{Document: d.handle, Index: index})
	if err != nil {
		return err
	}
	d.kept = append(d.kept, loaded.Page)
	page := requests.Page{ByReference: &loaded.Page}
	text, err := d.textOf(page)
	if err != nil {
		return err
	}
	d.out.Show(joinLines(placeAccents(text)))
	return d.readAnnotations(page)
}

// textOf returns all text that page draws, also the invisible layer of a scan.
func (d *document) textOf(page requests.Page) (string, error) {
	loaded, err := d.pdfium.FPDFText_LoadPage(&requests.FPDFText_LoadPage{Page: page})
	if err != nil {
		return "", err
	}
	defer d.pdfium.FPDFText_ClosePage(&requests.FPDFText_ClosePage{TextPage: loaded.TextPage})
	chars, err := d.pdfium.FPDFText_CountChars(&requests.FPDFText_CountChars{TextPage: loaded.TextPage})
	if err != nil || chars.Count <= 0 {
		return "", err
	}
	text, err := d.pdfium.FPDFText_GetText(&requests.FPDFText_GetText{TextPage: loaded.TextPage, Count: chars.Count})
	if err != nil {
		return "", err
	}
	return d.closeLigatures(loaded.TextPage, text.Text), nil
}
