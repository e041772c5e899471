package geotag

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// Exif is a TIFF structure. Its first directory points to one with the GPS tags.
const (
	littleTIFF, bigTIFF = "II*\x00", "MM\x00*"
	exifPrefix          = "Exif\x00\x00"

	gpsDirectoryTag           = 0x8825
	latitudeTag, longitudeTag = 2, 4

	countSize = 2  // a directory begins with the number of its entries
	entrySize = 12 // tag, type, count, and the value or its offset

	maxEntries = 512     // of a directory
	maxValue   = 1 << 10 // bytes of a GPS tag
)

// tiff is such a structure. Its offsets count from the start of data.
type tiff struct {
	data  []byte
	order binary.ByteOrder
}

// byteOrderOf returns that of the structure with which data begins, or nil. JPEG XR and the raw files of Panasonic
// and Olympus have signatures of their own.
func byteOrderOf(data []byte) binary.ByteOrder {
	const headerSize = 8
	if len(data) < headerSize {
		return nil
	}
	switch string(data[:4]) {
	case littleTIFF, "IIU\x00", "IIRO", "IIRS", "II\xbc\x01":
		return binary.LittleEndian
	case bigTIFF, "MMOR":
		return binary.BigEndian
	}
	return nil
}

// firstDirectory returns that of the structure with which data begins, or nil.
func firstDirectory(data []byte) (t tiff, directory []byte) {
	t = tiff{data, byteOrderOf(data)}
	if t.order == nil {
		return t, nil
	}
	return t, t.directory(data[4:])
}

// gpsDirectory returns the GPS directory of the structure with which data begins, or nil.
func gpsDirectory(data []byte) (t tiff, directory []byte) {
	t, first := firstDirectory(data)
	for _, entry := range entriesOf(first) {
		if t.order.Uint16(entry) == gpsDirectoryTag {
			return t, t.directory(entry[8:])
		}
	}
	return t, nil
}

// directory follows an offset. It returns the count and the entries, or nil.
func (t tiff) directory(offset []byte) []byte {
	at := int64(t.order.Uint32(offset))
	count := within(t.data, at, countSize)
	if count == nil || t.order.Uint16(count) > maxEntries {
		return nil
	}
	return within(t.data, at, countSize+entrySize*int64(t.order.Uint16(count)))
}

func entriesOf(directory []byte) [][]byte {
	if directory == nil {
		return nil
	}
	return slices.Collect(slices.Chunk(directory[countSize:], entrySize))
}

// value returns that of an entry if it is stored outside the entry, or else nil.
func (t tiff) value(entry []byte) []byte {
	sizeOfType := [...]int64{0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8}
	kind := int(t.order.Uint16(entry[2:]))
	if kind >= len(sizeOfType) {
		return nil
	}
	size := sizeOfType[kind] * int64(t.order.Uint32(entry[4:]))
	if size <= 4 || size > maxValue {
		return nil
	}
	return within(t.data, int64(t.order.Uint32(entry[8:])), size)
}

// isCoordinate reports a latitude or longitude other than zero, which is what cameras write without a signal.
func (t tiff) isCoordinate(entry []byte) bool {
	const fractionSize = 8
	if tag := t.order.Uint16(entry); tag != latitudeTag && tag != longitudeTag {
		return false
	}
	for fraction := range slices.Chunk(t.value(entry), fractionSize) {
		if len(fraction) == fractionSize && t.order.Uint32(fraction) != 0 {
			return true
		}
	}
	return false
}

// hasExif reports whether a structure anywhere in data has a position.
func hasExif(data []byte) bool {
	for _, at := range slices.Concat([]int{0}, placesOf(data, littleTIFF), placesOf(data, bigTIFF)) {
		t, directory := gpsDirectory(data[at:])
		if slices.ContainsFunc(entriesOf(directory), t.isCoordinate) {
			return true
		}
	}
	return false
}

// checkDirectory refuses a first directory that points to GPS tags, for a file in which those are out of reach.
func (t tiff) checkDirectory(data []byte) error {
	if len(data) < countSize {
		return nil
	}
	size := countSize + entrySize*int64(t.order.Uint16(data))
	for _, entry := range entriesOf(within(data, 0, size)) {
		if t.order.Uint16(entry) == gpsDirectoryTag {
			return ErrStays
		}
	}
	return nil
}

// hasCanonPosition finds the box of a CR3 whose first directory has the GPS tags.
func hasCanonPosition(data []byte) bool {
	const box = "CMT4"
	return slices.ContainsFunc(placesOf(data, box), func(at int) bool {
		t, directory := firstDirectory(data[at+len(box):])
		return slices.ContainsFunc(entriesOf(directory), t.isCoordinate)
	})
}

// cleanExif leaves an empty GPS directory, if that has a position.
func cleanExif(block []byte) {
	t, directory := gpsDirectory(bytes.TrimPrefix(block, []byte(exifPrefix)))
	entries := entriesOf(directory)
	if !slices.ContainsFunc(entries, t.isCoordinate) {
		return
	}
	for _, entry := range entries {
		clear(t.value(entry))
	}
	clear(directory)
}
