package filetree

import (
	"archive/zip"
	"encoding/binary"
	"io"
	"slices"
)

// The records with which a zip file begins and ends, and their sizes without names and comments.
const (
	headerMagic, headerSize = "PK\x03\x04", 30
	endMagic, endSize       = "PK\x05\x06", 22
)

// isCutOff reports whether r shows only an archive within content. Package zip takes the last directory that it finds.
// In a download that has broken off, that can be the one of a stored entry, such as a Word file. It then neither ends
// the file, nor lists the entry that begins it.
func isCutOff(content io.ReaderAt, size int64, r *zip.Reader) bool {
	var header [headerSize]byte
	if _, err := content.ReadAt(header[:], 0); err != nil || string(header[:len(headerMagic)]) != headerMagic {
		return false
	}
	var end [len(endMagic)]byte
	if _, err := content.ReadAt(end[:], size-endSize-int64(len(r.Comment))); err == nil && string(end[:]) == endMagic {
		return false
	}
	nameSize := int64(binary.LittleEndian.Uint16(header[26:]))
	extraSize := int64(binary.LittleEndian.Uint16(header[28:]))
	return !slices.ContainsFunc(r.File, func(f *zip.File) bool {
		offset, err := f.DataOffset()
		return err == nil && offset == headerSize+nameSize+extraSize
	})
}
