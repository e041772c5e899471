package thumbnail

import (
	"bytes"
	"image"
	"image/color"

	_ "golang.org/x/image/bmp" // formats of which only the size is read
	_ "golang.org/x/image/webp"

	"github.com/erwik/erwik/internal/lib/orientation"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// Shape is what the headers of a picture say. It is zero for a file in a format that this package cannot read.
type Shape struct {
	// Width and Height are in pixels, as the picture is seen after it was turned upright.
	Width, Height int
	// Scalable means a JPEG that is not in CMYK, or a PNG that is no animation. Only those get smaller copies.
	// Browsers convert CMYK by its profile, which this package cannot, so a copy would have other colours.
	Scalable bool
}

// HeightAt returns the height of the picture at another width. The shape must not be zero.
func (s Shape) HeightAt(width int) int64 {
	return max(1, (int64(s.Height)*int64(width)+int64(s.Width)/2)/int64(s.Width))
}

// hasCopy reports whether the picture is scaled down to a width.
func (s Shape) hasCopy(width int) bool {
	return s.Scalable && width < s.Width && s.HeightAt(width)*int64(width) <= maxCopyPixels
}

// shapeOf takes a file, or its beginning.
func shapeOf(file []byte) Shape {
	c, format, err := image.DecodeConfig(bytes.NewReader(file))
	if err != nil || c.Width < 1 || c.Height < 1 {
		return Shape{}
	}
	size := orientation.Of(file, format).Size(image.Pt(c.Width, c.Height))
	scalable := format == "jpeg" && c.ColorModel != color.CMYKModel || format == "png" && !isAnimatedPNG(file)
	return Shape{Width: size.X, Height: size.Y, Scalable: scalable}
}

func isAnimatedPNG(file []byte) bool {
	headers, _, _ := bytes.Cut(file, []byte("IDAT"))
	return bytes.Contains(headers, []byte("acTL"))
}

// Shape returns the shape of the picture v. It decodes no pixels and fetches nothing, so the shape is not known while
// this node has neither the first chunk of the file nor copies of it.
func (m *Maker) Shape(v *page.FileVersion) (shape Shape, isKnown bool) {
	if len(v.Manifest.Chunks) == 0 {
		return Shape{}, true
	}
	id := idOf(v)
	if shape, isKnown = m.shapes.Get(id); isKnown {
		return shape, true
	}
	if shape, isKnown = m.folder.shape(id); !isKnown {
		head, err := m.readChunk(v.Manifest.Chunks[0])
		if err != nil {
			return Shape{}, false
		}
		shape = shapeOf(head)
	}
	m.shapes.Put(id, shape, 1)
	return shape, true
}

func (m *Maker) readChunk(id storage.ChunkID) ([]byte, error) {
	chunk, err := m.chunks.OpenChunk(id)
	if err != nil {
		return nil, err
	}
	defer chunk.Close()
	content := make([]byte, chunk.Size)
	if n, err := chunk.ReadAt(content, 0); n < len(content) {
		return nil, err
	}
	return content, nil
}
