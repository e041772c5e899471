package thumbnail

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"image"
	"image/color"
	"image/jpeg"
	"io"
	"slices"
	"time"
)

// This file makes the copies for pictures that a page shows in a given width.

const (
	// A copy is minCopyWidth pixels wide, or twice, four or eight times that. So a picture has at most four.
	minCopyWidth, maxCopyWidth = 200, 1600
	maxCopyPixels              = 4_000_000
	// density is how many pixels a fine screen has for one of the page.
	density = 2
	// minCopyBytes is the size of a file below which a copy is not worth the work.
	minCopyBytes = 128 << 10
	// maxCopyWait is how long a reader waits for a copy, also behind other pictures.
	maxCopyWait = 30 * time.Second
	quality     = 85
)

// CopyWidth returns the width of the copy for a file that is shown so many pixels wide, or 0 if it gets none.
func CopyWidth(name string, size int64, shown int) int {
	if !Fits(name, size) || size < minCopyBytes || shown > maxCopyWidth {
		return 0
	}
	width := minCopyWidth
	for width < min(density*shown, maxCopyWidth) {
		width *= 2
	}
	return width
}

// Copy returns a picture in its own format and a width of [CopyWidth]. id is equal for equal files. The error is
// [ErrUnusable] if the original should be shown.
func (m *Maker) Copy(ctx context.Context, id string, file io.Reader, width int) ([]byte, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, maxCopyWait, ErrUnusable)
	defer cancel()
	return m.get(ctx, fmt.Sprint(id, " ", width), file, func(ctx context.Context, file []byte) []byte { return narrow(ctx, file, width) })
}

// narrow is the conversion for a copy.
func narrow(ctx context.Context, file []byte, width int) []byte {
	c, format, err := image.DecodeConfig(bytes.NewReader(file))
	if err != nil || mayMove(file, format) {
		return nil
	}
	turn := orientationOf(file, format)
	shown := turn.size(image.Pt(c.Width, c.Height))
	if shown.X <= width {
		return nil
	}
	height := (int64(shown.Y)*int64(width) + int64(shown.X)/2) / int64(shown.X)
	if height == 0 || height*int64(width) > maxCopyPixels {
		return nil
	}
	picture, _ := decode(ctx, file)
	if picture == nil {
		return nil
	}
	small := turn.apply(scale(picture, picture.Bounds(), turn.size(image.Pt(width, int(height)))))
	var encoded []byte
	switch {
	case format == "png":
		encoded = slices.Insert(encodePNG(small), pngHeaderEnd, colourChunks(file)...)
	case c.ColorModel == color.YCbCrModel:
		encoded = encodeJPEG(small, colourProfile(file))
	default: // the profile is for other channels than those of the copy
		encoded = encodeJPEG(small, nil)
	}
	if len(encoded) >= len(file) {
		return nil
	}
	return encoded
}

// mayMove reports whether a file may be an animation, of which a copy would have only the first frame.
func mayMove(file []byte, format string) bool {
	headers, _, _ := bytes.Cut(file, []byte("IDAT"))
	return format == "gif" || format == "png" && bytes.Contains(headers, []byte("acTL"))
}

// colourProfile returns the segments of a JPEG with its ICC profile. Without them, the photos of phones look dull.
func colourProfile(file []byte) (profile []byte) {
	const app2 = 0xE2
	for marker, data := range segments(file) {
		if marker == app2 && bytes.HasPrefix(data, []byte("ICC_PROFILE\x00")) {
			profile = binary.BigEndian.AppendUint16(append(profile, 0xFF, marker), uint16(len(data)+2))
			profile = append(profile, data...)
		}
	}
	return profile
}

// pngHeaderEnd is the length of the signature and the first chunk of a PNG.
const pngHeaderEnd = 33

// colourChunks returns those of a PNG that say what its colours mean.
func colourChunks(file []byte) (chunks []byte) {
	const colourTypeAt, hasColour, frame = 25, 2, 12 // the frame of a chunk is its length, type and checksum
	for rest := file[min(len(file), pngHeaderEnd):]; len(rest) >= frame; {
		end, kind := frame+int64(binary.BigEndian.Uint32(rest)), string(rest[4:8])
		if kind == "IDAT" || end > int64(len(rest)) {
			break
		}
		isProfile := kind == "iCCP" && file[colourTypeAt]&hasColour != 0 // one for grey does not fit the channels of the copy
		if isProfile || slices.Contains([]string{"cICP", "sRGB", "gAMA", "cHRM"}, kind) {
			chunks = append(chunks, rest[:end]...)
		}
		rest = rest[end:]
	}
	return chunks
}

func encodeJPEG(picture image.Image, profile []byte) []byte {
	var out bytes.Buffer
	_ = jpeg.Encode(&out, picture, &jpeg.Options{Quality: quality}) // a buffer takes everything, and maxCopyPixels bounds the height
	return slices.Concat(out.Bytes()[:2], profile, out.Bytes()[2:])
}
