// Package orientation turns a photo as its camera has noted. It reads the EXIF tag of a JPEG or PNG file, and never
// fails: a picture without a readable tag stays as it is, as in browsers.
package orientation

import (
	"bytes"
	"image"

	"github.com/bep/imagemeta"
)

// Tag is the EXIF tag that says how to turn or mirror a picture for display, from 1 to 8. Cameras store
// the pixels as the sensor saw them.
type Tag uint16

const upright Tag = 1

// Of reads the tag of a JPEG or PNG file. Without a readable one, the picture is upright, as in browsers.
func Of(file []byte, format string) Tag {
	kind, hasTags := map[string]imagemeta.ImageFormat{"jpeg": imagemeta.JPEG, "png": imagemeta.PNG}[format]
	if !hasTags {
		return upright
	}
	found := upright
	_, _ = imagemeta.Decode(imagemeta.Options{
		R:           bytes.NewReader(file),
		ImageFormat: kind,
		Sources:     imagemeta.EXIF,
		ShouldHandleTag: func(tag imagemeta.TagInfo) bool {
			return tag.Namespace == "IFD0" && tag.Tag == "Orientation"
		},
		HandleTag: func(tag imagemeta.TagInfo) error {
			if value, ok := tag.Value.(uint16); ok && value >= 1 && value <= 8 {
				found = Tag(value)
			}
			return imagemeta.ErrStopWalking
		},
	})
	return found
}

func (o Tag) transposes() bool { return o >= 5 }

// Size turns the stored size of a picture into the one that is seen, and back.
func (o Tag) Size(of image.Point) image.Point {
	if o.transposes() {
		return image.Pt(of.Y, of.X)
	}
	return of
}

// Apply returns a stored picture as it is meant to be seen.
func (o Tag) Apply(stored *image.RGBA) *image.RGBA {
	if o == upright {
		return stored
	}
	mirrors := o == 2 || o == 3 || o == 6 || o == 7
	flips := o == 3 || o == 4 || o == 7 || o == 8
	size := o.Size(stored.Rect.Size())
	shown := image.NewRGBA(image.Rectangle{Max: size})
	for y := range stored.Rect.Dy() {
		for x := range stored.Rect.Dx() {
			to := image.Pt(x, y)
			if o.transposes() {
				to = image.Pt(y, x)
			}
			if mirrors {
				to.X = size.X - 1 - to.X
			}
			if flips {
				to.Y = size.Y - 1 - to.Y
			}
			shown.SetRGBA(to.X, to.Y, stored.RGBAAt(x, y))
		}
	}
	return shown
}
