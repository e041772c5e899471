package thumbnail

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"image/png"
	"slices"
	"testing"
)

func TestCopyIsUprightAndKeepsItsColours(t *testing.T) {
	stored := image.NewRGBA(image.Rect(0, 0, 1400, 700))
	draw.Draw(stored, image.Rect(0, 0, 700, 350), image.NewUniform(color.RGBA{R: 255, A: 255}), image.Point{}, draw.Src)
	turned, profile := photo(t, 6)[2:38], jpegSegment(0xE2, []byte("ICC_PROFILE\x00\x01\x01colours")...)
	file := encodeJPEG(stored, slices.Concat(turned, profile))
	m := NewMaker()
	small, err := m.Copy(t.Context(), "a", bytes.NewReader(file), 200)
	if err != nil {
		t.Fatal(err)
	}
	got, err := jpeg.Decode(bytes.NewReader(small))
	if err != nil {
		t.Fatal(err)
	}
	if red, _, _, _ := got.At(150, 100).RGBA(); got.Bounds().Size() != image.Pt(200, 400) || red < 0xf000 {
		t.Errorf("size %v, red %#x at the top right", got.Bounds().Size(), red)
	}
	if !bytes.Contains(small, profile) || bytes.Contains(small, turned) {
		t.Error("want the profile, and no Exif")
	}
	if _, err := m.Copy(t.Context(), "a", bytes.NewReader(file), 800); !errors.Is(err, ErrUnusable) {
		t.Errorf("a copy wider than the picture: %v", err)
	}
}

func TestCopyOfPNGKeepsItsProfile(t *testing.T) {
	chunk := func(kind, data string) []byte {
		framed := append(binary.BigEndian.AppendUint32(nil, uint32(len(data))), kind+data...)
		return binary.BigEndian.AppendUint32(framed, crc32.ChecksumIEEE(framed[4:]))
	}
	note, profile := chunk("tEXt", "Title\x00Home"), chunk("iCCP", "P3\x00\x00colours")
	size := image.Rect(0, 0, 1400, 700)
	for picture, keeps := range map[image.Image]bool{image.NewRGBA(size): true, image.NewGray(size): false} {
		file := slices.Insert(encodePNG(picture), pngHeaderEnd, slices.Concat(note, profile)...)
		small := narrow(t.Context(), file, 200)
		if _, err := png.Decode(bytes.NewReader(small)); err != nil {
			t.Fatal(err)
		}
		if bytes.Contains(small, profile) != keeps || bytes.Contains(small, note) {
			t.Errorf("the copy of %T begins with %.90q", picture, small)
		}
	}
}

func TestCopyWidth(t *testing.T) {
	for shown, want := range map[int]int{1: 200, 200: 400, 300: 800, 1600: 1600, 1601: 0} {
		if got := CopyWidth("a.JPG", 5<<20, shown); got != want {
			t.Errorf("shown in %d pixels: %d, want %d", shown, got, want)
		}
	}
}
