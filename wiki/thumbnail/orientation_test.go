package thumbnail

import (
	"bytes"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"image/png"
	"slices"
	"testing"
)

// photo returns a black JPEG with an orientation tag. Its first row starts red and ends green.
func photo(t *testing.T, tag byte) []byte {
	t.Helper()
	picture := image.NewRGBA(image.Rect(0, 0, 200, 200))
	draw.Draw(picture, image.Rect(0, 0, 100, 100), image.NewUniform(color.RGBA{R: 255, A: 255}), image.Point{}, draw.Src)
	draw.Draw(picture, image.Rect(100, 0, 200, 100), image.NewUniform(color.RGBA{G: 255, A: 255}), image.Point{}, draw.Src)
	var file bytes.Buffer
	if err := jpeg.Encode(&file, picture, nil); err != nil {
		t.Fatal(err)
	}
	segment := []byte("\xff\xe1\x00\x22Exif\x00\x00MM\x00\x2a\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00")
	segment = append(segment, tag, 0, 0, 0, 0, 0, 0)
	return slices.Insert(file.Bytes(), 2, segment...)
}

func TestPhotosStandUpright(t *testing.T) {
	const near, far = side / 4, side * 3 / 4
	topLeft, topRight := image.Pt(near, near), image.Pt(far, near)
	bottomLeft, bottomRight := image.Pt(near, far), image.Pt(far, far)
	for tag, want := range map[byte]struct{ red, green image.Point }{
		0: {topLeft, topRight}, // not valid
		1: {topLeft, topRight},
		2: {topRight, topLeft},
		3: {bottomRight, bottomLeft},
		4: {bottomLeft, bottomRight},
		5: {topLeft, bottomLeft},
		6: {topRight, bottomRight}, // a phone that is held upright
		7: {bottomRight, topRight},
		8: {bottomLeft, topLeft},
		9: {topLeft, topRight}, // not valid
	} {
		got, err := png.Decode(bytes.NewReader(convert(t.Context(), photo(t, tag)).byWidth[side]))
		if err != nil {
			t.Fatalf("orientation %d: %v", tag, err)
		}
		red, _, _, _ := got.At(want.red.X, want.red.Y).RGBA()
		_, green, _, _ := got.At(want.green.X, want.green.Y).RGBA()
		if red < 0xf000 || green < 0xf000 {
			t.Errorf("orientation %d: want red at %v and green at %v, got %#x and %#x", tag, want.red, want.green, red, green)
		}
	}
}
