package pdf

import (
	"github.com/klippa-app/go-pdfium/enums"
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
)

// noteProperties adds the title, the author and the like to the hidden text.
func (d *document) noteProperties() {
	properties, err := d.pdfium.GetMetaData(&requests.GetMetaData{Document: d.handle})
	if err != nil {
		return // go-pdfium reports a PDF without properties in this way
	}
	for _, tag := range properties.Tags {
		d.out.Note(tag.Value)
	}
}

// readAnnotations shows what was entered on page, and adds its comments and links to the hidden text.
func (d *document) readAnnotations(page requests.Page) error {
	all, err := d.pdfium.FPDFPage_GetAnnotCount(&requests.FPDFPage_GetAnnotCount{Page: page})
	if err != nil {
		return err
	}
	for index := range all.Count {
		found, err := d.pdfium.FPDFPage_GetAnnot(&requests.FPDFPage_GetAnnot{Page: page, Index: index})
		if err != nil {
			continue // editors leave null in the place of a removed one
		}
		if err := d.readAnnotation(found.Annotation); err != nil {
			return err
		}
	}
	return nil
}

// readAnnotation reads annotation, and closes it.
func (d *document) readAnnotation(annotation references.FPDF_ANNOTATION) error {
	defer d.pdfium.FPDFPage_CloseAnnot(&requests.FPDFPage_CloseAnnot{Annotation: annotation})
	kind, err := d.pdfium.FPDFAnnot_GetSubtype(&requests.FPDFAnnot_GetSubtype{Annotation: annotation})
	if err != nil {
		return err
	}
	if kind.Subtype == enums.FPDF_ANNOT_SUBTYPE_LINK {
		return d.noteLink(annotation)
	}
	entered, isShown, err := d.enteredText(annotation, kind.Subtype)
	if err != nil {
		return err
	}
	if isShown {
		d.out.Show("\n" + entered + "\n")
	} else {
		d.out.Note(entered)
	}
	for _, key := range []string{"Contents", "T", "V"} { // text, author or name, value
		text, err := d.stringOf(annotation, key)
		if err != nil {
			return err
		}
		if text != entered {
			d.out.Note(text)
		}
	}
	return nil
}

// stringOf returns the string or name that annotation has under key, or "".
func (d *document) stringOf(annotation references.FPDF_ANNOTATION, key string) (string, error) {
	text, err := d.pdfium.FPDFAnnot_GetStringValue(&requests.FPDFAnnot_GetStringValue{Annotation: annotation, Key: key})
	if err != nil {
		return "", err
	}
	return text.Value, nil
}

func (d *document) noteLink(annotation references.FPDF_ANNOTATION) error {
	link, err := d.pdfium.FPDFAnnot_GetLink(&requests.FPDFAnnot_GetLink{Annotation: annotation})
	if err != nil {
		return err
	}
	action, err := d.pdfium.FPDFLink_GetAction(&requests.FPDFLink_GetAction{Link: link.Link})
	if err != nil || action.Action == nil {
		return err
	}
	target, err := d.pdfium.FPDFAction_GetURIPath(&requests.FPDFAction_GetURIPath{Document: d.handle, Action: *action.Action})
	if err != nil || target.URIPath == nil {
		return err
	}
	d.out.Note(*target.URIPath)
	return nil
}
