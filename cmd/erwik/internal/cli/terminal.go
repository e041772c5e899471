package cli

import (
	"io"
	"os"
	"sync"
	"unicode"

	"golang.org/x/term"
	"golang.org/x/text/runes"
	"golang.org/x/text/transform"
)

// IsTerminal reports whether w is a terminal.
func IsTerminal(w io.Writer) bool {
	f, ok := Verbatim(w).(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// controlFilter marks control characters in place of letting a terminal obey them. Commands quote what other people
// have written, which could otherwise clear the screen, or fake a line. It is safe for concurrent use.
type controlFilter struct {
	terminal io.Writer

	mu       sync.Mutex
	filtered *transform.Writer // keeps the beginning of a character that is split between two writes
}

func newControlFilter(w io.Writer) *controlFilter {
	return &controlFilter{terminal: w, filtered: transform.NewWriter(w, runes.Map(Visible))}
}

// Write implements io.Writer.
func (f *controlFilter) Write(p []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.filtered.Write(p)
}

// Visible replaces one character by one, so that tables stay aligned. The pictures that Unicode has of control
// characters will not do: their bytes are controls again, to a terminal that does not read UTF-8.
func Visible(r rune) rune {
	switch {
	case r == '\n', r == '\t', !unicode.IsControl(r):
		return r
	case r == '\r': // it mostly ends a line from Windows
		return ' '
	}
	return unicode.ReplacementChar
}

// Filtered puts a [controlFilter] before a terminal. Pipes and files get all bytes as they are.
func Filtered(w io.Writer) io.Writer {
	if IsTerminal(w) {
		return newControlFilter(w)
	}
	return w
}

// Verbatim undoes filtered, for raw data that the user has asked for, and for erwik's own escape sequences.
func Verbatim(w io.Writer) io.Writer {
	if f, ok := w.(*controlFilter); ok {
		return f.terminal
	}
	return w
}
