// This file reads files that consist of text, such as CSV and logs.
// Of a long file it reads only the beginning.

package extract

import (
	"bytes"
	"io"
	"regexp"

	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/internal/lib/textfile"
)

// maxRead bytes fill the text also in UTF-16.
const maxRead = 2 * doctext.MaxText

// readPlain returns the text of file, which has size bytes. Of a file that is not UTF-8 it returns what can be read
// nevertheless, which includes the words in ASCII, and notes that something is lost.
func readPlain(file io.ReaderAt, size int64) (doctext.Text, error) {
	raw := make([]byte, min(size, maxRead))
	if n, err := file.ReadAt(raw, 0); n < len(raw) {
		return doctext.Text{}, err
	}
	var out doctext.Collector
	decoded, err := textfile.Decode(raw)
	if err != nil {
		out.Lose(doctext.Damaged)
		decoded = bytes.ToValidUTF8(textfile.Unchecked(raw), []byte("\ufffd"))
	}
	if isBinary(decoded) {
		return doctext.Text{}, doctext.Damaged
	}
	colours := regexp.MustCompile("\x1b\\[[0-9;]*[mK]") // in a log, they would stick to words
	out.Show(string(colours.ReplaceAll(decoded, nil)))
	if size > maxRead {
		out.Lose(doctext.TooLong)
	}
	return out.Result()
}

// isBinary reports whether over 1 % of text are control characters that no text
// uses. Zeros do not count, because a crash leaves runs of them in a log.
func isBinary(text []byte) bool {
	odd := 0
	for _, b := range text {
		if b > 0 && b < '\a' || b > '\r' && b < 0x1a {
			odd++
		}
	}
	return odd > len(text)/100
}
