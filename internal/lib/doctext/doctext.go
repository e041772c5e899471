// Package doctext describes the text inside a document, for the code that
// extracts it and the code that searches it. It reads no document itself, so
// that the search does not depend on the parsers.
//
// The reader is wiki/extract. It has these methods:
//
//	Extract(ctx context.Context, format Format, file io.ReaderAt, size int64) (Text, error)
//	LeavesOutPDFs() bool
//	Close() error
//
// Extract returns a [Failure] for a document that gives no text. Any other
// error says nothing about the document: it is the error of file or of ctx,
// unchanged, or the reader could not start.
//
// A [Collector] keeps the text that the reader of a format finds within the limits.
package doctext

import (
	"path"
	"strings"
)

// Version numbers the rules of extraction. Raise it when the same document
// gives another result, so that stored results are made again.
const Version = 3

// MaxText is the most bytes in the parts of a [Text] together, and MaxHidden
// the most in its hidden text. A printed page has about 3,000.
const (
	MaxText   = 4 << 20
	MaxHidden = 1 << 20
)

// Format names the way in which a document is read.
type Format string

// The formats that can be read.
const (
	PDF          Format = "pdf"
	Word         Format = "word"
	Excel        Format = "excel"
	PowerPoint   Format = "powerpoint"
	OpenDocument Format = "opendocument"
	Plain        Format = "plain"
)

// FormatOf returns the format that the ending of name stands for, in either
// case. It returns false for a file that is not read.
func FormatOf(name string) (Format, bool) {
	switch strings.ToLower(path.Ext(name)) {
	case ".pdf":
		return PDF, true
	case ".docx", ".docm", ".dotx", ".dotm":
		return Word, true
	case ".xlsx", ".xlsm", ".xltx", ".xltm":
		return Excel, true
	case ".pptx", ".pptm", ".potx", ".potm", ".ppsx", ".ppsm":
		return PowerPoint, true
	case ".odt", ".ott", ".ods", ".ots", ".odp", ".otp", ".odg", ".otg":
		return OpenDocument, true
	case ".txt", ".text", ".csv", ".tsv", ".log", ".json", ".jsonl", ".xml",
		".yaml", ".yml", ".toml", ".ini", ".conf", ".sql", ".vtt", ".srt",
		".md", ".markdown", ".rst", ".adoc", ".org", ".tex", ".bib":
		return Plain, true
	}
	return "", false
}

// Text is what a document says. Its strings are valid UTF-8, with no control
// character but the line feed.
type Text struct {
	// Parts holds the visible text. For a PDF, Parts[i] is page i+1, and is
	// empty if that page has no text. Other formats have one part.
	Parts []string
	// Hidden holds what the document carries but does not show, such as
	// tracked deletions, comments, properties and the targets of links.
	Hidden string
	// Truncated says that some text, visible or hidden, was not read: the
	// document is too long, or a piece of it is damaged or not UTF-8.
	Truncated bool
}

// Failure is the reason why a document gave no text. Its values may be stored.
type Failure string

const (
	// NoText means that the document shows no text, as a scan does. It is
	// the only failure that comes with a [Text], for the hidden text.
	NoText Failure = "no_text"
	// Password means that the document is encrypted.
	Password Failure = "password"
	// TooLong means that the document unpacks beyond the limit before it
	// gives any text.
	TooLong Failure = "too_long"
	// Damaged means that the content is not of the format.
	Damaged Failure = "damaged"
	// Time means that reading ran out of time.
	Time Failure = "time"
	// Memory means that reading ran out of memory.
	Memory Failure = "memory"
	// PDFsLeftOut means that the machine has too little memory for any PDF.
	PDFsLeftOut Failure = "pdfs_left_out"
)

// Error describes the failure for a log.
func (f Failure) Error() string {
	return "the document was not read: " + strings.ReplaceAll(string(f), "_", " ")
}

// Temporary reports whether the failure depends on the machine, so that
// another try may succeed. For [PDFsLeftOut] that takes a new reader.
func (f Failure) Temporary() bool {
	return f == Time || f == Memory || f == PDFsLeftOut
}
