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
	"maps"
	"slices"
	"testing"
)

func TestCopyIsUprightAndKeepsItsColours(t *testing.T) {
	stored := image.NewRGBA(image.Rect(0, 0, 1400, 700))
	draw.Draw(stored, image.Rect(0, 0, 700, 350), image.NewUniform(color.RGBA{R: 255, A: 255}), image.Point{}, draw.Src)
	turned, profile := photo(t, 6)[2:38], jpegSegment(0xE2, []byte("ICC_PROFILE\x00\x01\x01colours")...)
	file := heavy(encodeJPEG(stored, slices.Concat(turned, profile)))
	m := inMemory()
	small, err := m.Copy(t.Context(), versionOf(file), bytes.NewReader(file), 200)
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
	if _, err := m.Copy(t.Context(), versionOf(file), bytes.NewReader(file), 800); !errors.Is(err, ErrUnusable) {
		t.Errorf("a copy wider than the picture: %v", err)
	}
}

func chunk(kind, data string) []byte {
	framed := append(binary.BigEndian.AppendUint32(nil, uint32(len(data))), kind+data...)
	return binary.BigEndian.AppendUint32(framed, crc32.ChecksumIEEE(framed[4:]))
}

func TestCopyOfPNGKeepsItsProfile(t *testing.T) {
	note, profile := chunk("tEXt", "Title\x00Home"), chunk("iCCP", "P3\x00\x00colours")
	size := image.Rect(0, 0, 1400, 700)
	for picture, keeps := range map[image.Image]bool{image.NewRGBA(size): true, image.NewGray(size): false} {
		file := slices.Insert(encodePNG(picture), pngHeaderEnd, slices.Concat(note, profile)...)
		small := convert(t.Context(), heavy(file)).byWidth[200]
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

func TestAnimationGetsOnlyAThumbnail(t *testing.T) {
	still := encodePNG(image.NewGray(image.Rect(0, 0, 900, 20)))
	file := heavy(slices.Insert(still, pngHeaderEnd, chunk("acTL", "\x00\x00\x00\x02\x00\x00\x00\x00")...))
	if got := slices.Collect(maps.Keys(convert(t.Context(), file).byWidth)); !slices.Equal(got, []int{side}) {
		t.Errorf("got the widths %v, want only %d", got, side)
	}
}

func TestScalingKeepsColourAndTransparency(t *testing.T) {
	for _, want := range []color.RGBA{{255, 255, 255, 255}, {100, 50, 0, 128}, {}} {
		for _, edge := range []int{1, 97, 333} {
			got := scale(image.NewUniform(want), image.Rect(0, 0, edge, edge), image.Pt(side, side))
			if !bytes.Equal(got.Pix, bytes.Repeat([]byte{want.R, want.G, want.B, want.A}, side*side)) {
				t.Errorf("from %d pixels: got other colours, want only %v", edge, want)
			}
		}
	}
}

func TestCMYKGetsNoCopies(t *testing.T) {
	fourChannels := jpegSegment(baselineFrame, 8, 2, 0, 4, 0, 4, 1, 0x11, 0, 2, 0x11, 0, 3, 0x11, 0, 4, 0x11, 0)
	headers := slices.Concat([]byte{0xFF, 0xD8}, fourChannels, jpegSegment(startOfScan))
	if got, want := shapeOf(headers), (Shape{Width: 1024, Height: 512}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
