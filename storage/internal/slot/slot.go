// Package slot is the format of small files that are overwritten without a sync. Such a file has two slots, which are
// written in turn, so that one is always whole. A slot is: version, turn, payload, zeros, CRC-32C.
package slot

import (
	"encoding/binary"
	"hash/crc32"
	"io"
)

const (
	version    = 1
	headerSize = 1 + 8
)

// Write replaces the slot of a turn. Turns count from 1, and the payload must fit.
func Write(file io.WriterAt, size int, turn uint64, payload []byte) error {
	b := make([]byte, size-crc32.Size, size)
	b[0] = version
	binary.BigEndian.PutUint64(b[1:], turn)
	copy(b[headerSize:], payload)
	b = binary.BigEndian.AppendUint32(b, checksum(b))
	_, err := file.WriteAt(b, int64(turn%2)*int64(size))
	return err
}

// Read returns slot 0 or 1, with the zeros behind its payload. The turn is 0 if the slot is unwritten or damaged.
func Read(file io.ReaderAt, size, index int) (turn uint64, payload []byte) {
	b := make([]byte, size)
	n, _ := file.ReadAt(b, int64(index*size)) // an error leaves n short
	body, sum := b[:size-crc32.Size], b[size-crc32.Size:]
	if n < size || body[0] != version || checksum(body) != binary.BigEndian.Uint32(sum) {
		return 0, nil
	}
	return binary.BigEndian.Uint64(body[1:]), body[headerSize:]
}

func checksum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }
