package geotag

import (
	"bytes"
	"io"

	"github.com/andybalholm/brotli"
)

// searchCompressedBoxes looks into the Exif and XMP that a JPEG XL keeps in Brotli. isComplete is false if a damage or a
// limit has left some of it unread.
func searchCompressedBoxes(file []byte) (found, isComplete bool) {
	isComplete = true
	for opened := 0; len(file) > 0; {
		kind, content, rest := cutBox(file)
		if kind == "" {
			return false, false
		}
		file = rest
		isMetadata := bytes.HasPrefix(content, []byte("Exif")) || bytes.HasPrefix(content, []byte("xml "))
		if kind != "brob" || !isMetadata {
			continue
		}
		if opened == maxTexts {
			return false, false
		}
		opened++
		text, err := io.ReadAll(io.LimitReader(brotli.NewReader(bytes.NewReader(content[4:])), maxTextSize+1))
		if hasExif(text) || hasXMP(text) {
			return true, isComplete
		}
		if err != nil || len(text) > maxTextSize {
			isComplete = false
		}
	}
	return false, isComplete
}

// cutBox splits the first box off data. kind is "" if there is no whole one.
func cutBox(data []byte) (kind string, content, rest []byte) {
	kind, header, size := boxAt(data)
	if size == toEnd {
		size = int64(len(data))
	}
	if kind == "" || size < header || size > int64(len(data)) {
		return "", nil, nil
	}
	return kind, data[header:size], data[size:]
}
