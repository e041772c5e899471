package brand

import (
	"bytes"
	"encoding/xml"
	"image"
	_ "image/jpeg" // for image.Decode
	"image/png"
	"io"
	"net/http"
	"slices"

	"golang.org/x/image/draw"
	_ "golang.org/x/image/webp" // for image.Decode

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/orientation"
)

// docs/reference/limits.md lists these limits. What is stored must fit into one record, in base64.
const (
	maxUpload  = 4 << 20
	maxSide    = 4096 // pixels of an upload
	storedSide = 192
	maxSVG     = 128 << 10
)

const typePNG, typeSVG = "image/png", "image/svg+xml"

// logo is a picture as it is stored and served.
type logo struct {
	Type string `json:"type"`
	Data []byte `json:"data"`
}

// isKnown is false without a logo, and for a type that this release would not have stored.
func (l logo) isKnown() bool { return l.Type == typePNG || l.Type == typeSVG }

func errLogo() error {
	return api.Refuse(http.StatusBadRequest, "bad_request", "choose another picture",
		"a logo is a PNG, JPEG or WebP of at most %d MiB and %d pixels a side, or an SVG of at most %d KiB", maxUpload>>20, maxSide, maxSVG>>10)
}

// newLogo judges an upload by its content. Pixels are scaled down, turned upright and encoded anew, which also drops their metadata.
// An SVG stays as it is; see [Service.serveLogo].
func newLogo(upload []byte) (*logo, error) {
	if len(upload) <= maxSVG && isSVG(upload) {
		return &logo{typeSVG, upload}, nil
	}
	size, format, err := image.DecodeConfig(bytes.NewReader(upload))
	isTooLarge := len(upload) > maxUpload || max(size.Width, size.Height) > maxSide
	if err != nil || isTooLarge || !slices.Contains([]string{"png", "jpeg", "webp"}, format) {
		return nil, errLogo()
	}
	picture, _, err := image.Decode(bytes.NewReader(upload))
	if err != nil {
		return nil, errLogo()
	}
	var encoded bytes.Buffer
	err = png.Encode(&encoded, orientation.Of(upload, format).Apply(scaled(picture)))
	return &logo{typePNG, encoded.Bytes()}, err
}

// scaled returns picture in its proportions, with at most storedSide pixels a side.
func scaled(picture image.Image) *image.RGBA {
	size := picture.Bounds().Size()
	size = size.Mul(storedSide).Div(max(size.X, size.Y, storedSide))
	small := image.NewRGBA(image.Rect(0, 0, max(size.X, 1), max(size.Y, 1)))
	draw.BiLinear.Scale(small, small.Bounds(), picture, picture.Bounds(), draw.Src, nil)
	return small
}

// isSVG reports whether the first element of text is that of an SVG.
func isSVG(text []byte) bool {
	decoder := xml.NewDecoder(bytes.NewReader(text))
	decoder.Strict = false // drawing programs declare entities, and other encodings
	decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	for {
		token, err := decoder.Token()
		if err != nil {
			return false
		}
		if root, found := token.(xml.StartElement); found {
			return root.Name == xml.Name{Space: "http://www.w3.org/2000/svg", Local: "svg"}
		}
	}
}
