package thumbnail

import (
	"bytes"
	"context"
	"encoding/binary"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"
	"runtime/debug"
	"slices"

	"github.com/erwik/erwik/internal/lib/orientation"
)

// This file makes the copies and the thumbnail of a picture.

const (
	// Density is how many pixels a fine screen has for one of the page.
	Density = 2
	// LightBytes is the size of a file below which a copy is not worth the work.
	LightBytes = 128 << 10
	// screenshotBytes is the size up to which a PNG is taken for a screenshot or a chart.
	screenshotBytes = 1 << 20

	side          = 96 // of a thumbnail, in pixels
	maxCopyWidth  = 1600
	maxCopyPixels = 6_000_000 // enough for an upright photo of 9:21
	quality       = 85
	// manyPixels is the size of a picture whose memory is freed before the next one is decoded.
	manyPixels = 8_000_000
)

// Widths returns those of a picture's copies, in ascending order.
func Widths() []int { return []int{200, 400, 800, maxCopyWidth} }

// IsLossless reports whether a file and its copies are PNG, by its name.
func IsLossless(name string) bool { return hasEnding(name, ".png") }

// IsPhoto reports whether pages show a copy of a file even if they set no width, by its name and size.
func IsPhoto(name string, size int64) bool {
	return mayHaveCopies(name, size) && (!IsLossless(name) || size > screenshotBytes)
}

func mayHaveCopies(name string, size int64) bool {
	return Fits(name, size) && size >= LightBytes && !hasEnding(name, ".gif")
}

// CopyWidth returns the width of the copy for a file that is shown so many pixels wide, or 0 if it gets none.
func CopyWidth(name string, size int64, shown int) int {
	if !mayHaveCopies(name, size) || shown > maxCopyWidth {
		return 0
	}
	for _, width := range Widths() {
		if width >= Density*shown {
			return width
		}
	}
	return maxCopyWidth
}

// copies is all that one decoding of a picture yields.
type copies struct {
	shape   Shape
	byWidth map[int][]byte // with the thumbnail, but without copies that would be no lighter than the original
}

// convert decodes file, and scales each copy from the next wider one. It makes none of an unusable file, or if ctx ends.
func convert(ctx context.Context, file []byte) copies {
	made := copies{shapeOf(file), map[int][]byte{}}
	if int64(made.shape.Width)*int64(made.shape.Height) >= manyPixels {
		defer debug.FreeOSMemory() // otherwise a list of photos would pile up several of them
	}
	picture, format := decode(ctx, file)
	if picture == nil || picture.Bounds().Empty() {
		return made
	}
	turn, model := orientation.Of(file, format), picture.ColorModel()
	forThumbnail := picture
	for _, width := range slices.Backward(Widths()) {
		if len(file) < LightBytes || !made.shape.hasCopy(width) {
			continue
		}
		size := image.Pt(width, int(made.shape.HeightAt(width)))
		small := scale(picture, picture.Bounds(), turn.Size(size))
		if encoded := encodeLike(file, format, model, turn.Apply(small)); len(encoded) < len(file) {
			made.byWidth[width] = encoded
		}
		picture = small
		if size.Y >= Density*side {
			forThumbnail = small
		}
	}
	made.byWidth[side] = encodePNG(turn.Apply(middleSquare(forThumbnail)))
	return made
}

func middleSquare(picture image.Image) *image.RGBA {
	whole := picture.Bounds()
	edge := min(whole.Dx(), whole.Dy())
	square := image.Rect(0, 0, edge, edge).Add(whole.Min).Add(image.Pt(whole.Dx()-edge, whole.Dy()-edge).Div(2))
	return scale(picture, square, image.Pt(side, side))
}

// encodeLike encodes a copy of file, which has the given format and colour model. Of the file's metadata, the copy
// gets only what its colours mean, and so no GPS position.
func encodeLike(file []byte, format string, model color.Model, small image.Image) []byte {
	switch {
	case format == "png":
		return slices.Insert(encodePNG(small), pngHeaderEnd, colourChunks(file)...)
	case model == color.YCbCrModel:
		return encodeJPEG(small, colourProfile(file))
	default: // the profile is for other channels than those of the copy
		return encodeJPEG(small, nil)
	}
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

func encodePNG(picture image.Image) []byte {
	var out bytes.Buffer
	_ = png.Encode(&out, picture)   // a buffer takes everything
	return bytes.Clone(out.Bytes()) // without spare capacity, since it may be kept
}
