package thumbnail

import (
	"bytes"
	"context"
	"image"
	_ "image/gif" // formats for image.Decode
	_ "image/jpeg"
	_ "image/png"
	"io"
)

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
