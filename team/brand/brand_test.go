package brand

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"image"
	"image/jpeg"
	"image/png"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage/format"
)

// noise returns a PNG that cannot be compressed.
func noise(t *testing.T, width, height int) string {
	picture := image.NewNRGBA(image.Rect(0, 0, width, height))
	rand.Read(picture.Pix)
	var file strings.Builder
	if err := png.Encode(&file, picture); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

func TestLogoFitsARecord(t *testing.T) {
	for size, want := range map[image.Point]image.Point{{192, 192}: {192, 192}, {768, 2}: {192, 1}, {16, 32}: {16, 32}} {
		stored, err := newLogo([]byte(noise(t, size.X, size.Y)))
		if err != nil {
			t.Fatal(err)
		}
		got, err := png.DecodeConfig(bytes.NewReader(stored.Data))
		if err != nil || image.Pt(got.Width, got.Height) != want {
			t.Errorf("%v: got %v and %v, want %v", size, got, err, want)
		}
		if value, _ := json.Marshal(stored); len(value) > format.MaxRecordValue {
			t.Errorf("%v: got %d bytes, want at most %d", size, len(value), format.MaxRecordValue)
		}
	}
}

func TestRefusedChanges(t *testing.T) {
	for field, values := range map[string][]string{
		"site": {"a\r\nBcc: b@example.org", "a\u202eb", "\xff", strings.Repeat("字", maxName+1)},
		"logo": {
			"<html><svg/></html>", noise(t, maxSide+1, 1), noise(t, 9, 9)[:60],
			`<svg xmlns="http://www.w3.org/2000/svg"/>` + strings.Repeat(" ", maxSVG),
		},
	} {
		for _, value := range values {
			if _, err := new(Service).Prepare(url.Values{field: {value}}); err == nil {
				t.Errorf("%s %.40q: got no error, want a refusal", field, value)
			}
		}
	}
}

func TestLogoStandsUpright(t *testing.T) {
	const quarterTurn = "\xff\xe1\x00\x22Exif\x00\x00MM\x00\x2a\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00\x06\x00\x00\x00\x00\x00\x00"
	var photo bytes.Buffer
	if err := jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 16, 32)), nil); err != nil {
		t.Fatal(err)
	}
	stored, err := newLogo(slices.Insert(photo.Bytes(), 2, []byte(quarterTurn)...))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := png.DecodeConfig(bytes.NewReader(stored.Data)); err != nil || got.Width != 32 || got.Height != 16 {
		t.Errorf("got %d by %d pixels and %v, want 32 by 16", got.Width, got.Height, err)
	}
}
