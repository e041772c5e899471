package thumbnail

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

func jpegSegment(marker byte, data ...byte) []byte {
	return append(binary.BigEndian.AppendUint16([]byte{0xFF, marker}, uint16(len(data)+2)), data...)
}

// progressive returns a square JPEG with a component for each sampling factor. Its scans are complete up to 1,024 pixels a side.
func progressive(edge, scans int, factors ...byte) []byte {
	frame := []byte{8, byte(edge >> 8), byte(edge), byte(edge >> 8), byte(edge), byte(len(factors))}
	for i, factor := range factors {
		frame = append(frame, byte(i+1), factor, 0)
	}
	onlyEmptyRuns := slices.Concat([]byte{0x10, 1}, make([]byte, 15), []byte{0xE0})
	scan := append(jpegSegment(startOfScan, 1, 1, 0, 1, 63, 0), 0, 0)
	return slices.Concat([]byte{0xFF, 0xD8}, jpegSegment(progressiveFrame, frame...), jpegSegment(0xC4, onlyEmptyRuns...),
		bytes.Repeat(scan, scans), []byte{0xFF, endOfImage})
}

func pngHeader(width, height uint32, depth, interlace byte) []byte {
	header := binary.BigEndian.AppendUint32([]byte("IHDR"), width)
	header = append(binary.BigEndian.AppendUint32(header, height), depth, 6, 0, 0, interlace)
	return binary.BigEndian.AppendUint32(append([]byte("\x89PNG\r\n\x1a\n\x00\x00\x00\x0d"), header...), crc32.ChecksumIEEE(header))
}

func TestWorkIsBounded(t *testing.T) {
	photo := progressive(4000, 10, 0x22, 0x11, 0x11)
	likeScans := bytes.Repeat(jpegSegment(startOfScan), 100)
	for name, c := range map[string]struct {
		file []byte
		want bool
	}{
		"a large photo":           {photo, true},
		"with a video behind it":  {slices.Concat(photo, likeScans), true},
		"with other data in it":   {slices.Concat(photo[:2], jpegSegment(0xE2, likeScans...), photo[2:]), true},
		"a phone's 50 megapixels": {slices.Concat(photo[:3], []byte{baselineFrame}, progressive(7100, 1, 0x21, 0x11, 0x11)[4:]), true},
		"as many, progressive":    {progressive(7100, 1, 0x22, 0x11, 0x11), false},
		"the most scans":          {progressive(64, maxScans, 0x11), true},
		"too many scans":          {progressive(64, maxScans+1, 0x11), false},
		"small in CMYK":           {progressive(1000, 1, 0x11, 0x11, 0x11, 0x11), true},
		"large in CMYK":           {progressive(4000, 1, 0x11, 0x11, 0x11, 0x11), false},
		"a deep PNG":              {pngHeader(4000, 4000, 16, 0), true},
		"a deep, interlaced PNG":  {pngHeader(4000, 4000, 16, 1), false},
		"a PNG with one long row": {pngHeader(16_000_000, 1, 8, 0), false},
	} {
		if got := isAffordable(c.file); got != c.want {
			t.Errorf("%s: affordable is %v", name, got)
		}
	}
	if convert(t.Context(), progressive(64, maxScans+1, 0x11)).byWidth[side] != nil {
		t.Error("too many scans were decoded")
	}
}

// onRead is an empty reader that calls itself.
type onRead func()

func (f onRead) Read([]byte) (int, error) {
	f()
	return 0, io.EOF
}

func TestInterruptedWorkIsNotKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, file := inMemory(), progressive(64, maxScans, 0x11)
		want := func(ctx context.Context, beforeDecoding onRead, want error) {
			t.Helper()
			if _, err := m.Of(ctx, versionOf(file), io.MultiReader(beforeDecoding, bytes.NewReader(file))); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		}
		ctx, cancel := context.WithCancel(t.Context())
		want(ctx, onRead(cancel), context.Canceled)
		want(t.Context(), func() { timing.Pause(maxWait + time.Second) }, ErrUnusable)
		want(t.Context(), func() {}, nil)
	})
}

func FuzzCost(f *testing.F) {
	f.Add(progressive(64, 3, 0x22, 0x11, 0x11))
	f.Add(pngHeader(10, 10, 8, 0))
	f.Fuzz(func(t *testing.T, file []byte) {
		isAffordable(file)
		for marker, data := range segments(file) {
			if !bytes.Contains(file, jpegSegment(marker, data...)) {
				t.Fatalf("the file has no segment %x with %x", marker, data)
			}
		}
	})
}
