package thumbnail

import (
	"bytes"
	"image"

	"github.com/bep/imagemeta"
)

// orientation is the EXIF tag that says how to turn or mirror a picture for display, from 1 to 8. Cameras store
// the pixels as the sensor saw them.
type orientation uint16

const upright orientation = 1

// orientationOf reads the tag of a JPEG file. Without a readable one, the picture is upright, as in browsers.
func orientationOf(jpeg []byte) orientation {
	found := upright
	_, _ = imagemeta.Decode(imagemeta.Options{
		R:           bytes.NewReader(jpeg),
		ImageFormat: imagemeta.JPEG,
		Sources:     imagemeta.EXIF,
		ShouldHandleTag: func(tag imagemeta.TagInfo) bool {
			return tag.Namespace == "IFD0" && tag.Tag == "Orientation"
		},
		HandleTag: func(tag imagemeta.TagInfo) error {
			if value, ok := tag.Value.(uint16); ok && value >= 1 && value <= 8 {
				found = orientation(value)
			}
			return imagemeta.ErrStopWalking
		},
	})
	return found
}

// apply returns a stored square as it is meant to be seen.
func (o orientation) apply(stored *image.RGBA) *image.RGBA {
	transposes := o >= 5
	mirrors := o == 2 || o == 3 || o == 6 || o == 7
	flips := o == 3 || o == 4 || o == 7 || o == 8
	shown := image.NewRGBA(stored.Bounds())
	for y := range side {
		for x := range side {
			to := image.Pt(x, y)
			if transposes {
				to = image.Pt(y, x)
			}
			if mirrors {
				to.X = side - 1 - to.X
			}
			if flips {
				to.Y = side - 1 - to.Y
			}
			shown.SetRGBA(to.X, to.Y, stored.RGBAAt(x, y))
		}
	}
	return shown
}
