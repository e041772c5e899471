package brand

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"image"
	"image/png"
	"net/url"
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
