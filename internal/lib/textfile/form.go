package textfile

import "bytes"

// Form is how a file writes its text. The zero value is UTF-8 with LF and without a mark.
type Form struct {
	Mark Mark
	// LineEnd is CR LF or CR, or empty for LF.
	LineEnd string
}

// FormOf returns the form of a file. If it has several line ends, the most frequent one counts.
func FormOf(raw []byte) Form {
	f := Form{Mark: MarkOf(raw)}
	text := Unchecked(raw)
	crlf := bytes.Count(text, []byte("\r\n"))
	lf := bytes.Count(text, []byte("\n")) - crlf
	cr := bytes.Count(text, []byte("\r")) - crlf
	switch {
	case crlf > lf && crlf >= cr:
		f.LineEnd = "\r\n"
	case cr > lf:
		f.LineEnd = "\r"
	}
	return f
}

// Encode returns a text of UTF-8 with LF in this form.
func (f Form) Encode(text []byte) ([]byte, error) {
	if f.LineEnd != "" {
		text = bytes.ReplaceAll(text, []byte("\n"), []byte(f.LineEnd))
	}
	return f.Mark.Encode(text)
}
