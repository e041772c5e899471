package server

import (
	"net/http"
	"path"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/wiki/page"
)

// FilesPath begins the address of every file.
const FilesPath = "/" + page.FilesFolder

// FileTypes are the types that browsers may open, by the ending of the name. It is
// read-only. With nosniff, a wrong ending shows a broken image but runs nothing.
var FileTypes = map[string]string{
	".png": "image/png", ".jpg": "image/jpeg", ".jpeg": "image/jpeg", ".gif": "image/gif", ".webp": "image/webp",
	".avif": "image/avif", ".bmp": "image/bmp", ".ico": "image/x-icon", ".svg": "image/svg+xml",
	".mp3": "audio/mpeg", ".ogg": "audio/ogg", ".oga": "audio/ogg", ".opus": "audio/ogg", ".wav": "audio/wav",
	".flac": "audio/flac", ".m4a": "audio/mp4",
	".mp4": "video/mp4", ".m4v": "video/mp4", ".webm": "video/webm", ".ogv": "video/ogg", ".mov": "video/quicktime",
	".pdf": "application/pdf",
	".txt": textType, ".text": textType, ".log": textType, ".csv": textType, ".tsv": textType, ".json": textType,
	".diff": textType, ".patch": textType, ".yaml": textType, ".yml": textType, ".toml": textType, ".ini": textType,
}

const (
	textType    = "text/plain; charset=utf-8"
	unknownType = "application/octet-stream"
)

// TypeOf returns the content type of a file, and whether a browser may show it. If the
// name has no known ending, the first bytes decide. Types that could hold a program are
// never shown.
func TypeOf(name string, head []byte) (contentType string, inline bool) {
	known, ok := FileTypes[strings.ToLower(path.Ext(name))]
	switch {
	case known == "image/svg+xml":
		return known, false // in an image element it is harmless, as a page it is a program
	case ok && known != textType:
		return known, true
	}
	sniffed := http.DetectContentType(head)
	kind, _, _ := strings.Cut(sniffed, "/")
	switch {
	case sniffed == textType && validText(head), ok && validText(head):
		return textType, true
	case !ok && (kind == "image" || kind == "audio" || kind == "video" || sniffed == "application/pdf"):
		return sniffed, true
	}
	return unknownType, false
}

// TypeNeedsContent reports whether [TypeOf] looks at the beginning of a file with this name.
func TypeNeedsContent(name string) bool {
	known, ok := FileTypes[strings.ToLower(path.Ext(name))]
	return !ok || known == textType
}

// validText reports whether the beginning of a file is UTF-8 without control
// characters that no text has; a character that is cut at its end does not
// count.
func validText(head []byte) bool {
	for cut := 0; cut < utf8.UTFMax && cut <= len(head); cut++ {
		if text := head[:len(head)-cut]; utf8.Valid(text) {
			return strings.IndexFunc(string(text), func(r rune) bool { return r < ' ' && r != '\n' && r != '\r' && r != '\t' && r != '\f' }) < 0
		}
	}
	return false
}

// The policies under which files are shown: they load nothing and run nothing,
// and are of no origin. Browsers show no PDF in a sandbox.
const (
	FilePolicy = "default-src 'none'; style-src 'unsafe-inline'; img-src 'self' data:; media-src 'self'; frame-ancestors 'self'; sandbox"
	PDFPolicy  = "default-src 'none'; style-src 'unsafe-inline'; object-src 'self'; frame-ancestors 'self'"
)
