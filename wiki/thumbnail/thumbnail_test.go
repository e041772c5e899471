package thumbnail

import (
	"bytes"
	"errors"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"strings"
	"testing"
)

func TestThumbnailIsTheMiddle(t *testing.T) {
	red, wide := color.RGBA{R: 255, A: 255}, image.NewRGBA(image.Rect(0, 0, 900, 300))
	draw.Draw(wide, image.Rect(300, 0, 600, 300), image.NewUniform(red), image.Point{}, draw.Src)
	var file bytes.Buffer
	if err := png.Encode(&file, wide); err != nil {
		t.Fatal(err)
	}
	m, v := inMemory(), versionOf(file.Bytes())
	for range 2 { // the second time, the file has been read
		small, err := m.Of(t.Context(), v, &file)
		if err != nil {
			t.Fatal(err)
		}
		got, err := png.Decode(bytes.NewReader(small))
		if err != nil || got.Bounds().Dx() != side || color.RGBAModel.Convert(got.At(0, 0)) != red {
			t.Fatalf("got %v, %v", got.Bounds(), err)
		}
	}
}

func TestUnusableFiles(t *testing.T) {
	for id, file := range map[string]string{"text": "no picture", "empty": "", "huge": "GIF89a\xff\xff\xff\xff\x00\x00\x00"} {
		if _, err := inMemory().Of(t.Context(), versionOf([]byte(file)), strings.NewReader(file)); !errors.Is(err, ErrUnusable) {
			t.Errorf("%s: %v", id, err)
		}
	}
}
