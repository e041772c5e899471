package geotag

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"encoding/hex"
	"hash/crc32"
	"io"
	"iter"
)

// cleanJPEG cleans all APP1 segments, also those of the further pictures that phones append to the first.
func cleanJPEG(file []byte) {
	for _, at := range placesOf(file, exifPrefix) {
		cleanExif(app1At(file, at))
	}
	for _, prefix := range []string{"http://ns.adobe.com/xap/1.0/\x00", "http://ns.adobe.com/xmp/extension/\x00"} {
		for _, at := range placesOf(file, prefix) {
			cleanXMP(app1At(file, at))
		}
	}
}

// app1At returns the content of an APP1 segment if that begins at a place, or else nil.
func app1At(file []byte, at int) []byte {
	header := within(file, int64(at)-4, 4)
	if !bytes.HasPrefix(header, []byte("\xff\xe1")) {
		return nil
	}
	return within(file, int64(at), int64(binary.BigEndian.Uint16(header[2:]))-2) // the length counts itself
}

func cleanWebP(file []byte) {
	const headerSize = 8 // type and length
	for at := int64(HeadSize); within(file, at, headerSize) != nil; {
		size := int64(binary.LittleEndian.Uint32(file[at+4:]))
		data := within(file, at+headerSize, size)
		switch string(file[at : at+4]) {
		case "EXIF":
			cleanExif(data)
		case "XMP ":
			cleanXMP(data)
		}
		at += headerSize + size + size%2
	}
}

const pngSignature = "\x89PNG\r\n\x1a\n"

// chunk is one of PNG: length, type, data and checksum.
type chunk []byte

func (c chunk) kind() string { return string(c[4:8]) }
func (c chunk) data() []byte { return c[8 : len(c)-4] }
func (c chunk) seal()        { binary.BigEndian.PutUint32(c[len(c)-4:], crc32.ChecksumIEEE(c[4:len(c)-4])) }

func chunksOf(file []byte) iter.Seq[chunk] {
	const frameSize = 12
	return func(yield func(chunk) bool) {
		for rest := file[len(pngSignature):]; len(rest) >= frameSize; {
			c := within(rest, 0, frameSize+int64(binary.BigEndian.Uint32(rest)))
			if c == nil || !yield(c) {
				return
			}
			rest = rest[len(c):]
		}
	}
}

func cleanPNG(file []byte) {
	for c := range chunksOf(file) {
		switch c.kind() {
		case "eXIf":
			cleanExif(c.data())
			c.seal()
		case "iTXt", "tEXt":
			cleanXMP(c.data())
			c.seal()
		}
	}
	for _, c := range encodedPositions(file) { // these cannot be changed in place
		copy(c[4:], "voId") // a private type, which decoders skip
		clear(c.data())
		c.seal()
	}
}

// The limits of the texts of a PNG or JPEG XL that are decoded.
const (
	maxTexts    = 16
	maxTextSize = 1 << 20
)

// encodedPositions returns the text chunks that have a position once they are decoded.
func encodedPositions(file []byte) (found []chunk) {
	texts := 0
	for c := range chunksOf(file) {
		if isPositionTag(c) && len(found) < maxPlaces {
			found = append(found, c)
		}
		isProfile := bytes.HasPrefix(c.data(), []byte("Raw profile type "))
		if texts == maxTexts || !isProfile && !bytes.HasPrefix(c.data(), []byte("XML:com.adobe.xmp\x00")) {
			continue
		}
		text := c.text()
		if isProfile {
			text = decodeProfile(text)
		}
		if hasExif(text) || hasXMP(text) {
			found = append(found, c)
		}
		texts++
	}
	return found
}

// isPositionTag reports the text chunks in which ImageMagick repeats a coordinate or the altitude.
func isPositionTag(c chunk) bool {
	keyword, _, _ := bytes.Cut(c.data(), []byte{0})
	return bytes.HasPrefix(keyword, []byte("exif:GPS")) && bytes.HasSuffix(keyword, []byte("itude"))
}

// text returns that of a text chunk, as far as it can be read.
func (c chunk) text() []byte {
	_, text, _ := bytes.Cut(c.data(), []byte{0})
	if len(text) < 2 {
		return nil
	}
	switch c.kind() {
	case "tEXt":
		return text
	case "zTXt":
		return inflate(text[1:])
	case "iTXt":
		isCompressed := text[0] != 0
		fields := bytes.SplitN(text[2:], []byte{0}, 3) // language, translated keyword, text
		text = fields[len(fields)-1]
		if isCompressed {
			return inflate(text)
		}
		return text
	}
	return nil
}

func inflate(compressed []byte) []byte {
	in, err := zlib.NewReader(bytes.NewReader(compressed))
	if err != nil {
		return nil
	}
	text, _ := io.ReadAll(io.LimitReader(in, maxTextSize)) // what precedes a damage can have a position
	return text
}

// decodeProfile reads metadata as ImageMagick and GIMP store it: a blank line, a name, a length, and lines of hex digits.
func decodeProfile(text []byte) []byte {
	lines := bytes.SplitN(text[:min(len(text), maxTextSize)], []byte("\n"), 4)
	digits := bytes.ReplaceAll(lines[len(lines)-1], []byte("\n"), nil)
	profile, _ := hex.AppendDecode(nil, digits) // as in inflate
	return profile
}
