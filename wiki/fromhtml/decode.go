package fromhtml

import (
	"bytes"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/internal/lib/textfile"
)

// maxHead is how many bytes of a file are searched for the declaration of its encoding.
const maxHead = 8 << 10

// declaration matches the encoding that a file names in a meta element, or as XML does.
var declaration = lazyregexp.New(`(?i)(?:<meta\b[^>]*\bcharset|<\?xml\b[^>]*\bencoding)\s*=\s*["']?([\w-]+)`)

// comment matches a comment, in which a declaration does not count. Its end may share the dashes of its start, or lie
// beyond the bytes that are searched.
var comment = lazyregexp.New(`(?s)<!--(?:-?>|.*?(?:-->|\z))`)

// Decode returns an HTML file as UTF-8. A file that is UTF-8 already stays so whatever it declares, because an editor
// that converts a file leaves the declaration in it. Any other must declare its encoding.
func Decode(source []byte) ([]byte, error) {
	if len(source) > MaxHTML {
		return nil, ErrTooLarge
	}
	text, err := textfile.Decode(source)
	head := source[:min(len(source), maxHead)]
	found := declaration.FindSubmatch(comment.ReplaceAll(head, nil))
	if found == nil {
		return text, err
	}
	label := string(found[1])
	// This encoding consists of ASCII and escapes, so it passes for UTF-8.
	isEscaped := strings.EqualFold(label, "iso-2022-jp") && bytes.Contains(source, []byte("\x1b$"))
	if err == nil && !isEscaped {
		return text, nil
	}
	return textfile.DecodeAs(label, source)
}
