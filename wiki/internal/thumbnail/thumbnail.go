// Package thumbnail makes the small pictures of the list of files, and smaller copies for pages. It reads PNG, JPEG
// and GIF, one at a time, and keeps its results in memory.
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
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/lru"
)

const (
	// MaxBytes bounds the file of a picture.
	MaxBytes = 32 << 20
	// maxTime bounds how long one picture keeps the others waiting.
	maxTime   = 20 * time.Second
	side      = 96       // pixels
	keptBytes = 16 << 20 // of all thumbnails and copies
	// manyPixels is the size of a picture whose memory is freed before the next one is decoded.
	manyPixels = 8_000_000
)

// ErrUnusable is the error for a file that is no picture, or one that takes too much memory or time.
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

// Clear drops all pictures.
func (m *Maker) Clear() { m.kept.Clear() }

// Of returns the middle square of a picture, as a small PNG. id is equal for equal files.
func (m *Maker) Of(ctx context.Context, id string, file io.Reader) ([]byte, error) {
	return m.get(ctx, id, file, shrink)
}

// conversion makes a small picture of a file. It returns nil for an unusable file, or if ctx ends.
type conversion func(ctx context.Context, file []byte) []byte

func (m *Maker) get(ctx context.Context, id string, file io.Reader, convert conversion) ([]byte, error) {
	small, found := m.kept.Get(id)
	if !found {
		var err error
		small, err = m.create(ctx, id, file, convert)
		if err != nil {
			return nil, err
		}
	}
	if len(small) == 0 {
		return nil, ErrUnusable
	}
	return small, nil
}

// create waits for its turn, and keeps the result unless it was interrupted.
func (m *Maker) create(ctx context.Context, id string, file io.Reader, convert conversion) ([]byte, error) {
	select {
	case m.turn <- struct{}{}:
		defer func() { <-m.turn }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	if small, found := m.kept.Get(id); found { // made during the wait
		return small, nil
	}
	ctx, cancel := context.WithTimeoutCause(ctx, maxTime, ErrUnusable)
	defer cancel()
	whole, err := io.ReadAll(interruptible{ctx, io.LimitReader(file, MaxBytes), MaxBytes})
	if err != nil {
		return nil, fmt.Errorf("read a picture: %w", err)
	}
	if c, _, err := image.DecodeConfig(bytes.NewReader(whole)); err == nil && int64(c.Width)*int64(c.Height) >= manyPixels {
		defer debug.FreeOSMemory() // otherwise a list of photos would pile up several of them
	}
	small := convert(ctx, whole)
	if small == nil && ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	m.kept.Put(id, small, len(id)+len(small))
	return small, nil
}

// decodeStep is how many bytes a decoder gets at once. It is small, because a few bytes can be much work.
const decodeStep = 128

// interruptible is a reader that ends with a context. That is the only way to stop a decoder.
type interruptible struct {
	ctx  context.Context
	from io.Reader
	step int
}

// Read implements io.Reader.
func (r interruptible) Read(p []byte) (int, error) {
	if r.ctx.Err() != nil {
		return 0, context.Cause(r.ctx)
	}
	return r.from.Read(p[:min(len(p), r.step)])
}

// decode returns nil for an unusable file, or if ctx ends.
func decode(ctx context.Context, file []byte) (picture image.Image, format string) {
	if !isAffordable(file) {
		return nil, ""
	}
	picture, format, err := image.Decode(interruptible{ctx, bytes.NewReader(file), decodeStep})
	if err != nil {
		return nil, ""
	}
	return picture, format
}

// shrink is the conversion for a thumbnail.
func shrink(ctx context.Context, file []byte) []byte {
	picture, format := decode(ctx, file)
	if picture == nil {
		return nil
	}
	whole := picture.Bounds()
	edge := min(whole.Dx(), whole.Dy())
	square := image.Rect(0, 0, edge, edge).Add(whole.Min).Add(image.Pt(whole.Dx()-edge, whole.Dy()-edge).Div(2))
	small := scale(picture, square, image.Pt(side, side))
	return encodePNG(orientationOf(file, format).apply(small))
}

func encodePNG(picture image.Image) []byte {
	var out bytes.Buffer
	_ = png.Encode(&out, picture)   // a buffer takes everything
	return bytes.Clone(out.Bytes()) // without spare capacity, since it is kept
}
