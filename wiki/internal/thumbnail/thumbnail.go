// Package thumbnail makes the small pictures of the list of files. It reads PNG, JPEG and GIF, one at a time, and keeps
// its results in memory.
package thumbnail

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	_ "image/gif" // formats for image.Decode
	_ "image/jpeg"
	"image/png"
	"io"
	"path"
	"slices"
	"strings"

	"golang.org/x/image/draw"

	"github.com/erwik/erwik/internal/lib/lru"
)

const (
	// MaxBytes bounds the file of a picture.
	MaxBytes = 16 << 20
	// maxPixels bounds the picture, which is whole in memory.
	maxPixels = 16_000_000
	side      = 96      // pixels
	keptBytes = 4 << 20 // of all thumbnails
)

// ErrUnusable is the error for a file that is no picture, or a too large one.
var ErrUnusable = errors.New("no thumbnail can be made of this file")

// Fits reports whether a file may have a thumbnail, by its name and size.
func Fits(name string, size int64) bool {
	return size <= MaxBytes && slices.Contains([]string{".png", ".jpg", ".jpeg", ".gif"}, strings.ToLower(path.Ext(name)))
}

// Maker is safe for concurrent use.
type Maker struct {
	turn chan struct{}
	kept *lru.Cache[string, []byte] // empty for an unusable file
}

// NewMaker returns a maker that has kept nothing.
func NewMaker() *Maker {
	return &Maker{make(chan struct{}, 1), lru.New[string, []byte](keptBytes, nil)}
}

// Of returns the middle square of a picture, as a small PNG. id is equal for equal files.
func (m *Maker) Of(ctx context.Context, id string, file io.Reader) ([]byte, error) {
	small, found := m.kept.Get(id)
	if !found {
		select {
		case m.turn <- struct{}{}:
			defer func() { <-m.turn }()
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		whole, err := io.ReadAll(io.LimitReader(file, MaxBytes))
		if err != nil {
			return nil, fmt.Errorf("read a picture: %w", err)
		}
		small = shrink(whole)
		m.kept.Put(id, small, len(id)+len(small))
	}
	if len(small) == 0 {
		return nil, ErrUnusable
	}
	return small, nil
}

// shrink returns nil for an unusable file.
func shrink(file []byte) []byte {
	size, _, err := image.DecodeConfig(bytes.NewReader(file))
	if err != nil || int64(size.Width)*int64(size.Height) > maxPixels {
		return nil
	}
	picture, format, err := image.Decode(bytes.NewReader(file))
	if err != nil {
		return nil
	}
	whole := picture.Bounds()
	edge := min(whole.Dx(), whole.Dy())
	square := image.Rect(0, 0, edge, edge).Add(whole.Min).Add(image.Pt(whole.Dx()-edge, whole.Dy()-edge).Div(2))
	small := image.NewRGBA(image.Rect(0, 0, side, side))
	draw.BiLinear.Scale(small, small.Bounds(), picture, square, draw.Src, nil)
	if format == "jpeg" {
		small = orientationOf(file).apply(small)
	}
	var out bytes.Buffer
	_ = png.Encode(&out, small) // a buffer takes everything
	return out.Bytes()
}
