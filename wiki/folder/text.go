package folder

import (
	"bytes"

	"github.com/erwik/erwik/internal/lib/textfile"
)

// form is how a file writes its text.
type form struct {
	mark textfile.Mark
	end  string
}

// plainForm is the form of new files.
var plainForm = form{end: "\n"}

// formOf returns the form of a file. If it has several line ends, the most frequent one counts.
func formOf(raw []byte) form {
	f := form{mark: textfile.MarkOf(raw), end: "\n"}
	text := textfile.Unchecked(raw)
	crlf := bytes.Count(text, []byte("\r\n"))
	lf := bytes.Count(text, []byte("\n")) - crlf
	cr := bytes.Count(text, []byte("\r")) - crlf
	switch {
	case crlf > lf && crlf >= cr:
		f.end = "\r\n"
	case cr > lf:
		f.end = "\r"
	}
	return f
}

// encode returns a text of the wiki in this form.
func (f form) encode(text []byte) ([]byte, error) {
	if f.end != "\n" {
		text = bytes.ReplaceAll(text, []byte("\n"), []byte(f.end))
	}
	return f.mark.Encode(text)
}
