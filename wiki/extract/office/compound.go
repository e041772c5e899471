package office

import (
	"bytes"
	"encoding/binary"
	"io"

	"github.com/erwik/erwik/internal/lib/doctext"
)

// A compound file is the container of encrypted Office files, and of the formats
// before 2007. These constants describe its header.
const (
	compoundSignature = "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"
	sectorShiftAt     = 30
	directoryAt       = 48
	maxSectorShift    = 12
)

// compoundFailure reports whether file is a compound file, and why it is not read.
// An old format under a new ending is damaged, and any other is encrypted.
func compoundFailure(file io.ReaderAt) (doctext.Failure, bool) {
	var header [directoryAt + 4]byte
	n, _ := file.ReadAt(header[:], 0) // a short file is no archive either
	if !bytes.HasPrefix(header[:n], []byte(compoundSignature)) {
		return "", false
	}
	sector := int64(binary.LittleEndian.Uint32(header[directoryAt:]))
	directory := make([]byte, 1<<maxSectorShift)
	n, _ = file.ReadAt(directory, (sector+1)<<min(header[sectorShiftAt], maxSectorShift))
	names := bytes.ReplaceAll(directory[:n], []byte{0}, nil) // they are in UTF-16
	for _, old := range []string{"WordDocument", "Workbook", "PowerPoint Document"} {
		if bytes.Contains(names, []byte(old)) {
			return doctext.Damaged, true
		}
	}
	return doctext.Password, true
}
