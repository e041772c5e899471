package office

// maxOriginal bounds the bytes of a paragraph that an original keeps.
const maxOriginal = 64 << 10

// original is a paragraph with its hidden runs, as it read before its tracked changes. An erasure needs it for a
// phrase of which only one half is deleted or hidden.
type original struct {
	text                []byte
	hasShown, hasHidden bool
}

// add takes the text of e, which is the child of a run.
func (o *original) add(e *element, text string) {
	change := e.parent.parent.name
	if e.visibility == ignored || change == "ins" || change == "moveTo" {
		return
	}
	o.hasShown = o.hasShown || e.visibility == shown
	o.hasHidden = o.hasHidden || e.visibility == hidden
	if len(o.text)+len(text) <= maxOriginal {
		o.text = append(o.text, text...)
	}
}

// take ends the paragraph. It returns its text if that mixes visible and hidden runs, and otherwise "".
func (o *original) take() (text string) {
	if o.hasShown && o.hasHidden {
		text = string(o.text)
	}
	*o = original{text: o.text[:0]}
	return text
}
