package geotag

import (
	"bytes"
	"encoding/binary"
	"regexp"
	"slices"
)

// MP4, MOV and 3GP are trees of boxes: a length, a type, and a content. The position is in one of the few boxes with
// metadata, so the frames need not be read.

// isBoxes reports whether a file that is no photo begins like such a video. An old MOV has no ftyp.
func isBoxes(head []byte) bool {
	return slices.Contains([]string{"ftyp", "moov", "mdat", "wide", "free", "skip"}, string(within(head, 4, 4)))
}

const shortHeader, longHeader = 8, 16

// boxAt reads the header with which head begins. size counts the header, and is toEnd for the last box of a file.
// kind is "" if there is no valid header.
func boxAt(head []byte) (kind string, header, size int64) {
	if len(head) < shortHeader {
		return "", 0, 0
	}
	header, size = shortHeader, int64(binary.BigEndian.Uint32(head))
	switch {
	case size == 0:
		size = toEnd
	case size == 1 && len(head) >= longHeader:
		header, size = longHeader, min(int64(binary.BigEndian.Uint64(head[shortHeader:])), toEnd)
	}
	if size < header {
		return "", 0, 0
	}
	return string(head[4:shortHeader]), header, size
}

// iso6709 is a position as text, such as +52.5200+013.4000+034.000/. Apple and FFmpeg store it under keys of their choice.
var iso6709 = regexp.MustCompile(`^[+-]\d{1,6}(?:\.\d+)?[+-]\d{1,7}(?:\.\d+)?[^\x00/]{0,40}/?`)

// positionBoxes returns the boxes in data that hold only a position: that of Android and QuickTime, and that of 3GPP.
func positionBoxes(data []byte) (boxes [][]byte) {
	const longest = 1 << 10
	for _, at := range slices.Concat(placesOf(data, "\xa9xyz"), placesOf(data, "loci\x00\x00\x00\x00")) {
		start := int64(at) - 4
		kind, _, size := boxAt(within(data, start, shortHeader))
		if box := within(data, start, size); kind != "" && box != nil && size <= longest {
			boxes = append(boxes, box)
		}
	}
	return boxes
}

// positionTexts returns the values of a list of metadata that are a position.
func positionTexts(data []byte) (texts [][]byte) {
	const textValue, localeSize, longest = "data\x00\x00\x00\x01", 4, 100
	for _, at := range placesOf(data, textValue) {
		start := int64(at) - 4
		_, _, size := boxAt(within(data, start, shortHeader))
		valueAt := int64(at + len(textValue) + localeSize)
		value := within(data, valueAt, start+size-valueAt)
		if len(value) <= longest && iso6709.Match(value) && bytes.ContainsAny(value, "./") {
			texts = append(texts, value)
		}
	}
	return texts
}

// cleanVideoTags overwrites the positions in the metadata of a video, also of one within a motion photo.
func cleanVideoTags(data []byte) {
	for _, box := range positionBoxes(data) {
		copy(box[4:], "free") // players skip this type
		clear(box[shortHeader:])
	}
	for _, text := range positionTexts(data) {
		clear(text)
	}
}

// hasVideoPosition finds what cleanVideoTags overwrites, and Android's tag in a damaged box: a name, a length, a
// language, and a signed latitude.
func hasVideoPosition(data []byte) bool {
	const name, signAt = "\xa9xyz\x00", 8
	isSigned := func(at int) bool {
		return at+signAt < len(data) && (data[at+signAt] == '+' || data[at+signAt] == '-')
	}
	return len(positionBoxes(data)) > 0 || len(positionTexts(data)) > 0 || slices.ContainsFunc(placesOf(data, name), isSigned)
}

// cleanMetadataBox cleans a box with tags. Cameras also put XMP there, and a preview with Exif.
func cleanMetadataBox(box []byte) error {
	cleanVideoTags(box)
	cleanEmbedded(box)
	const sonyLatitude = `name="Latitude"` // Sony repeats it beside each frame
	if hasVideoPosition(box) || hasExif(box) || hasXMP(box) || bytes.Contains(box, []byte(sonyLatitude)) {
		return ErrStays
	}
	return nil
}

// checkTrack refuses the description of a track in which a camera records its way among the frames: that of GoPro,
// of Google's 360° format, of DJI and of Apple.
func checkTrack(description []byte) error {
	const formatAt = 20 // behind the header, the version, the count and the length of the first entry
	format := string(within(description, formatAt, 4))
	if slices.Contains([]string{"gpmd", "camm", "djmd"}, format) || bytes.Contains(description, []byte("location.ISO6709")) {
		return ErrStays
	}
	return nil
}

const (
	matroskaSignature = "\x1a\x45\xdf\xa3" // also of WebM
	// matroskaHead is how much of such a file is searched. FFmpeg writes the tags before the frames.
	matroskaHead = 256 << 10
)

// checkMatroska finds the tag that a video keeps when it is converted. A checksum may cover it, so it is not overwritten.
func checkMatroska(head []byte) error {
	const longest = 32 // bytes from the name of a tag to its value
	for _, at := range placesOf(head, "LOCATION") {
		for from := at; from < min(at+longest, len(head)); from++ {
			if iso6709.Match(head[from:]) {
				return ErrStays
			}
		}
	}
	return errUnknownFormat
}
