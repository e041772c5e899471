package pdf

import (
	"strings"

	"github.com/klippa-app/go-pdfium/enums"
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
	"github.com/klippa-app/go-pdfium/structs"
)

const (
	// offScreen are the flags that keep an annotation from a reader's eyes.
	offScreen = enums.FPDF_ANNOT_FLAG_HIDDEN | enums.FPDF_ANNOT_FLAG_NOVIEW
	// passwordField is the flag of a text field that shows dots for its value.
	passwordField = 1 << 13
)

// enteredText returns what somebody has typed onto the page or into a field of a form, and whether a viewer shows it.
// It is empty for other annotations.
func (d *document) enteredText(annotation references.FPDF_ANNOTATION, kind enums.FPDF_ANNOTATION_SUBTYPE) (text string, isShown bool, err error) {
	isMasked := false
	switch kind {
	case enums.FPDF_ANNOT_SUBTYPE_FREETEXT:
		text, err = d.stringOf(annotation, "Contents")
	case enums.FPDF_ANNOT_SUBTYPE_WIDGET:
		text, isMasked, err = d.fieldText(annotation)
	}
	if err != nil || text == "" {
		return "", false, err
	}
	flags, err := d.pdfium.FPDFAnnot_GetFlags(&requests.FPDFAnnot_GetFlags{Annotation: annotation})
	if err != nil {
		return "", false, err
	}
	return text, !isMasked && flags.Flags&offScreen == 0, nil
}

// fieldText returns the value of a text field, or the chosen entries of a list. Boxes and buttons have no text: their
// values are names such as "Off". It asks the form, because a widget may inherit its kind and value from a parent.
func (d *document) fieldText(widget references.FPDF_ANNOTATION) (text string, isMasked bool, err error) {
	if err := d.openForm(); err != nil {
		return "", false, err
	}
	kind, err := d.pdfium.FPDFAnnot_GetFormFieldType(&requests.FPDFAnnot_GetFormFieldType{FormHandle: d.form, Annotation: widget})
	if err != nil {
		return "", false, err
	}
	switch kind.FormFieldType {
	case enums.FPDF_FORMFIELD_TYPE_TEXTFIELD:
		flags, err := d.pdfium.FPDFAnnot_GetFormFieldFlags(&requests.FPDFAnnot_GetFormFieldFlags{FormHandle: d.form, Annotation: widget})
		if err != nil {
			return "", false, err
		}
		text, err = d.valueOf(widget)
		return text, flags.Flags&passwordField != 0, err
	case enums.FPDF_FORMFIELD_TYPE_COMBOBOX, enums.FPDF_FORMFIELD_TYPE_LISTBOX:
		text, err = d.chosenLabels(widget)
		return text, false, err
	}
	return d.strayFieldText(widget)
}

// strayFieldText is fieldText for a widget that the form does not list, as after PDFs were joined. It passes over buttons.
func (d *document) strayFieldText(widget references.FPDF_ANNOTATION) (text string, isMasked bool, err error) {
	kind, err := d.stringOf(widget, "FT")
	if err != nil || kind != "Tx" && kind != "Ch" {
		return "", false, err
	}
	flags, err := d.pdfium.FPDFAnnot_GetNumberValue(&requests.FPDFAnnot_GetNumberValue{Annotation: widget, Key: "Ff"})
	isMasked = err == nil && int(flags.Value)&passwordField != 0 // without the key, it fails
	text, err = d.stringOf(widget, "V")
	return text, isMasked, err
}

// valueOf prefers the widget's own value, since the form knows only one for all fields of a name.
func (d *document) valueOf(widget references.FPDF_ANNOTATION) (string, error) {
	own, err := d.stringOf(widget, "V")
	if err != nil || own != "" {
		return own, err
	}
	inherited, err := d.pdfium.FPDFAnnot_GetFormFieldValue(&requests.FPDFAnnot_GetFormFieldValue{FormHandle: d.form, Annotation: widget})
	if err != nil {
		return "", err
	}
	return inherited.FormFieldValue, nil
}

// chosenLabels returns what a list shows for its value, which may be a code. Without such an entry, that is the value.
func (d *document) chosenLabels(widget references.FPDF_ANNOTATION) (string, error) {
	options, err := d.pdfium.FPDFAnnot_GetOptionCount(&requests.FPDFAnnot_GetOptionCount{FormHandle: d.form, Annotation: widget})
	if err != nil {
		return "", err
	}
	var labels []string
	for index := range options.OptionCount {
		option, err := d.pdfium.FPDFAnnot_IsOptionSelected(&requests.FPDFAnnot_IsOptionSelected{FormHandle: d.form, Annotation: widget, Index: index})
		if err != nil {
			return "", err
		}
		if !option.IsOptionSelected {
			continue
		}
		label, err := d.pdfium.FPDFAnnot_GetOptionLabel(&requests.FPDFAnnot_GetOptionLabel{FormHandle: d.form, Annotation: widget, Index: index})
		if err != nil {
			return "", err
		}
		labels = append(labels, label.OptionLabel)
	}
	if len(labels) == 0 {
		return d.valueOf(widget)
	}
	return strings.Join(labels, "\n"), nil
}

// openForm sets d.form. The library demands callbacks for a screen, which reading does not need.
func (d *document) openForm() error {
	if d.form != "" {
		return nil
	}
	opened, err := d.pdfium.FPDFDOC_InitFormFillEnvironment(&requests.FPDFDOC_InitFormFillEnvironment{
		Document: d.handle,
		FormFillInfo: structs.FPDF_FORMFILLINFO{
			FFI_Invalidate:         func(_ references.FPDF_PAGE, _, _, _, _ float64) {},
			FFI_SetCursor:          func(enums.FXCT) {},
			FFI_SetTimer:           func(int, func(int)) int { return 0 },
			FFI_KillTimer:          func(int) {},
			FFI_GetLocalTime:       func() structs.FPDF_SYSTEMTIME { return structs.FPDF_SYSTEMTIME{} },
			FFI_GetPage:            func(references.FPDF_DOCUMENT, int) *references.FPDF_PAGE { return nil },
			FFI_GetRotation:        func(references.FPDF_PAGE) enums.FPDF_PAGE_ROTATION { return enums.FPDF_PAGE_ROTATION_NONE },
			FFI_ExecuteNamedAction: func(string) {},
		},
	})
	if err != nil {
		return err
	}
	d.form = opened.FormHandle
	return nil
}

// closeForm takes the callbacks out of a table of the library, which outlasts the instance.
func (d *document) closeForm() {
	if d.form != "" {
		_, _ = d.pdfium.FPDFDOC_ExitFormFillEnvironment(&requests.FPDFDOC_ExitFormFillEnvironment{FormHandle: d.form}) // all is read
	}
}
