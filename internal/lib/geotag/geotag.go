// Package geotag finds and removes the GPS position of a photo or video.
//
// [Reader] cleans a stream, and [Find] a file that can be read anywhere. Both only overwrite the position: pixels, other
// tags and all offsets stay. Finding goes by signatures, so it also sees the previews and videos that cameras put into a
// photo. What is still found after cleaning is an error. A camera maker's private notes are not read.
package geotag

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
)

const (
	// HeadSize is how much of a file [IsPhoto] needs.
	HeadSize = 12
	// MaxBytes is how much of a file callers hold in memory. A file of this size may be cut off, so [Remove] fails for it.
	MaxBytes = 32 << 20
)

// ErrStays is the error for a file whose position cannot be removed.
var ErrStays = errors.New("the GPS position cannot be removed from this file")

// ErrUnchecked is the error for a file that may have a position, although none was found.
var ErrUnchecked = errors.New("this file cannot be checked for a GPS position")

// ErrLargePhoto is the [ErrUnchecked] for a photo of [MaxBytes] or more.
var ErrLargePhoto = fmt.Errorf("%w: only its first 32 MiB are searched", ErrUnchecked)

var errUnknownFormat = fmt.Errorf("%w: it is in none of the photo and video formats that erwik reads", ErrUnchecked)

type format int

const (
	notPhoto format = iota
	jpegFormat
	pngFormat
	webpFormat
	jxlFormat
	heifFormat // HEIC and AVIF
	tiffFormat
	otherFormat
)

func formatOf(file []byte) format {
	if len(file) < HeadSize {
		return notPhoto
	}
	head := string(file[:HeadSize])
	brands := []string{"heic", "heix", "heim", "heis", "hevc", "mif1", "msf1", "avif", "avis"}
	switch {
	case head[:3] == "\xff\xd8\xff":
		return jpegFormat
	case head[:8] == pngSignature:
		return pngFormat
	case head[:4] == "RIFF" && head[8:] == "WEBP":
		return webpFormat
	case head[4:8] == "JXL ":
		return jxlFormat
	case head[4:8] == "ftyp" && slices.Contains(brands, head[8:]):
		return heifFormat
	case head[:4] == littleTIFF, head[:4] == bigTIFF:
		return tiffFormat
	case head[:4] == "GIF8", head[:4] == "8BPS", head[4:8] == "jP  ": // GIF, Photoshop, JPEG 2000
		return otherFormat
	case head[:2] == "\xff\x0a", head[:4] == "\xff\x4f\xff\x51": // bare codestreams of JPEG XL and JPEG 2000
		return otherFormat
	case head[6:] == "HEAPCC", head[4:] == "ftypcrx ": // CRW, CR3
		return otherFormat
	case head[:8] == "FUJIFILM", head[:4] == "\x00MRM", head[:4] == "FOVb", byteOrderOf(file) != nil:
		return otherFormat
	}
	return notPhoto
}

// IsPhoto reports whether a file begins like one in which [Has] looks.
func IsPhoto(head []byte) bool { return formatOf(head) != notPhoto }

// Has reports whether a file is a photo with a position.
func Has(file []byte) bool { return errors.Is(check(file), ErrStays) }

// check returns [ErrStays] for a position, nil if there is none, or else [ErrUnchecked].
func check(file []byte) error {
	kind := formatOf(file)
	if kind == notPhoto {
		return errUnknownFormat
	}
	found, isComplete := false, true
	switch kind {
	case pngFormat:
		found = len(encodedPositions(file)) > 0
	case jxlFormat:
		found, isComplete = searchCompressedBoxes(file)
	}
	switch {
	case found, hasExif(file), hasCanonPosition(file), hasXMP(file), hasVideoPosition(file):
		return ErrStays
	case len(file) >= MaxBytes:
		return ErrLargePhoto
	case !isComplete:
		return fmt.Errorf("%w: it is damaged, or its compressed metadata are too large", ErrUnchecked)
	}
	return nil
}

// Remove overwrites the position of a photo. After [ErrStays], it may have overwritten some of it. After [ErrUnchecked],
// its only other error, the file is unchanged.
func Remove(file []byte) error {
	if len(file) >= MaxBytes { // the rest may repeat the position
		return check(file)
	}
	switch formatOf(file) {
	case jpegFormat:
		cleanJPEG(file)
		cleanVideoTags(file)
	case pngFormat:
		cleanPNG(file)
	case webpFormat:
		cleanWebP(file)
	case heifFormat, tiffFormat:
		cleanEmbedded(file)
		cleanVideoTags(file)
	}
	return check(file)
}

// cleanEmbedded cleans the Exif and XMP that lie anywhere in data, for containers without checksums.
func cleanEmbedded(data []byte) {
	for _, at := range slices.Concat(placesOf(data, littleTIFF), placesOf(data, bigTIFF)) {
		cleanExif(data[at:])
	}
	rest := data
	for range maxTexts {
		_, rest, _ = bytes.Cut(rest, []byte("<rdf:RDF"))
		var packet []byte
		packet, rest, _ = bytes.Cut(rest, []byte("</rdf:RDF>"))
		cleanXMP(packet[:min(len(packet), maxTextSize)])
	}
}

// maxPlaces bounds the places of one signature that are examined. A photo has a few.
const maxPlaces = 256

func placesOf(data []byte, signature string) (places []int) {
	for from := 0; len(places) < maxPlaces; {
		at := bytes.Index(data[from:], []byte(signature))
		if at < 0 {
			break
		}
		places = append(places, from+at)
		from += at + len(signature)
	}
	return places
}

// within returns some bytes of data, or nil if it lacks any of them.
func within(data []byte, offset, size int64) []byte {
	if offset < 0 || size < 0 || offset+size > int64(len(data)) {
		return nil
	}
	return data[offset : offset+size]
}
