package geotag

import (
	"bytes"
	"encoding/binary"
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
	const shortHeader, longHeader = 8, 16
	if len(data) < shortHeader {
		return "", nil, nil
	}
	header, size := uint64(shortHeader), uint64(binary.BigEndian.Uint32(data))
	switch {
	case size == 0: // the last box
		size = uint64(len(data))
	case size == 1 && len(data) >= longHeader:
		header, size = longHeader, binary.BigEndian.Uint64(data[shortHeader:])
	}
	if size < header || size > uint64(len(data)) {
		return "", nil, nil
	}
	return string(data[4:shortHeader]), data[header:size], data[size:]
}
