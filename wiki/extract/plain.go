// This file reads files that consist of text, such as CSV and logs, in UTF-8,
// UTF-16 or a code page of Windows. Of a long file it reads only the beginning.

package extract

import (
	"io"
	"regexp"

	"github.com/erwik/erwik/internal/lib/codepage"
	"github.com/erwik/erwik/internal/lib/doctext"
)

// maxRead bytes fill the text also in UTF-16.
const maxRead = 2 * doctext.MaxText

// readPlain returns the text of file, which has size bytes.
func readPlain(file io.ReaderAt, size int64) (doctext.Text, error) {
	raw := make([]byte, min(size, maxRead))
	if n, err := file.ReadAt(raw, 0); n < len(raw) {
		return doctext.Text{}, err
	}
	decoded, err := codepage.OfText(raw).NewDecoder().Bytes(raw)
	if err != nil || isBinary(decoded) {
		return doctext.Text{}, doctext.Damaged
	}
	var out doctext.Collector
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
