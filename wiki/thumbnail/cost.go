package thumbnail

import (
	"bytes"
	"encoding/binary"
	"image"
	"image/color"
	"iter"
	"slices"
)

// This file tells from the headers of a picture what decoding it would cost. The size of the file does not.

// docs/reference/limits.md lists these limits.
const (
	maxPixels = 70_000_000
	maxMemory = 128 << 20 // that a decoder allocates
	maxScans  = 32        // of a JPEG; each passes over all pixels, and encoders write about ten
)

func isAffordable(file []byte) bool {
	c, format, err := image.DecodeConfig(bytes.NewReader(file))
	if err != nil || int64(c.Width)*int64(c.Height) > maxPixels {
		return false
	}
	switch format {
	case "jpeg":
		memory, scans := jpegCost(c, file)
		return memory <= maxMemory && scans <= maxScans
	case "png":
		return pngMemory(c, file) <= maxMemory
	}
	return format == "gif" // one byte for each pixel of the first frame
}

func pngMemory(c image.Config, file []byte) int64 {
	const typeAt, depthAt, interlaceAt = 12, 24, 28 // in a file that begins with its header, as it should
	isKnown := len(file) > interlaceAt && bytes.HasPrefix(file[typeAt:], []byte("IHDR"))
	memory := 4 * int64(c.Width) * int64(c.Height+2) // two rows are buffers
	if !isKnown || file[depthAt] == 16 {
		memory *= 2
	}
	if !isKnown || file[interlaceAt] != 0 { // each pass is a picture of its own at first
		memory *= 2
	}
	return memory
}

// Markers of JPEG.
const (
	baselineFrame, extendedFrame, progressiveFrame = 0xC0, 0xC1, 0xC2
	firstRestart, lastRestart                      = 0xD0, 0xD7
	endOfImage, startOfScan                        = 0xD9, 0xDA
)

func jpegCost(c image.Config, file []byte) (memory int64, scans int) {
	const padding = 31 // to whole blocks
	pixels := int64(c.Width+padding) * int64(c.Height+padding)
	if c.ColorModel == color.CMYKModel || c.ColorModel == color.RGBAModel {
		memory = 4 * pixels // the decoder converts these into a second picture
	}
	for marker, data := range segments(file) {
		switch marker {
		case baselineFrame, extendedFrame:
			memory += samples(data, pixels)
		case progressiveFrame:
			memory += (1 + 4) * samples(data, pixels) // each keeps its coefficient until the last scan
		case startOfScan:
			scans++
		}
	}
	return memory, scans
}

// samples counts those of all components in the header of a frame. Colours often have fewer than there are pixels.
func samples(frame []byte, pixels int64) int64 {
	const componentsAt, componentSize = 6, 3
	sum, most := int64(0), int64(1)
	for component := range slices.Chunk(frame[min(len(frame), componentsAt):], componentSize) {
		if len(component) == componentSize {
			blocks := int64(component[1]>>4) * int64(component[1]&0xF)
			sum, most = sum+blocks, max(most, blocks)
		}
	}
	return pixels * sum / most
}

// segments yields the markers of a JPEG with their data. Like the decoder, it skips whatever stands between them.
func segments(file []byte) iter.Seq2[byte, []byte] {
	return func(yield func(byte, []byte) bool) {
		rest := file[min(len(file), 2):]
		for {
			_, rest, _ = bytes.Cut(rest, []byte{0xFF})
			if len(rest) < 3 || rest[0] == endOfImage {
				return
			}
			marker := rest[0]
			if marker == 0 || marker == 0xFF || firstRestart <= marker && marker <= lastRestart {
				continue
			}
			end := 1 + int(binary.BigEndian.Uint16(rest[1:]))
			if end < 3 || end > len(rest) || !yield(marker, rest[3:end]) {
				return
			}
			rest = rest[end:]
		}
	}
}
