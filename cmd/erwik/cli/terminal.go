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

// IsTerminal reports whether w writes to a terminal, directly or through the filter that [Filtered] has added.
func IsTerminal(w io.Writer) bool {
	f, ok := Verbatim(w).(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// controlFilter is a writer that replaces control characters before a terminal can obey them. Commands quote what other
// people have written, which could otherwise clear the screen, or fake a line. It is safe for concurrent use.
type controlFilter struct {
	terminal io.Writer

	mu       sync.Mutex
	filtered *transform.Writer // keeps the beginning of a character that is split between two writes
}

func newControlFilter(w io.Writer) *controlFilter {
	return &controlFilter{terminal: w, filtered: transform.NewWriter(w, runes.Map(Visible))}
}

// Write passes p on to the terminal with control characters replaced, so that text from the wiki cannot inject escape
// sequences. It is safe for concurrent use.
func (f *controlFilter) Write(p []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.filtered.Write(p)
}

// Visible maps r to a rune that is safe to print on a terminal. A carriage return becomes a space, and other control
// characters except newline and tab become U+FFFD. The mapping is one to one, so tables stay aligned. It avoids
// Unicode's Control Pictures, such as ␛, because a non-UTF-8 terminal would interpret their bytes as control codes.
func Visible(r rune) rune {
	switch {
	case r == '\n', r == '\t', !unicode.IsControl(r):
		return r
	case r == '\r': // it mostly ends a line from Windows
		return ' '
	}
	return unicode.ReplacementChar
}

// Filtered returns a writer that replaces control characters, if w is a terminal, so that the text of a page cannot
// inject escape sequences. For a pipe or a file it returns w, because those must get every byte unchanged.
func Filtered(w io.Writer) io.Writer {
	if IsTerminal(w) {
		return newControlFilter(w)
	}
	return w
}

// Verbatim returns the terminal behind w if w comes from [Filtered], and otherwise w. Use it where control characters
// must pass: for raw data that the user has asked for, and for erwik's own escape sequences.
func Verbatim(w io.Writer) io.Writer {
	if f, ok := w.(*controlFilter); ok {
		return f.terminal
	}
	return w
}
