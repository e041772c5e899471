package orientation

import (
	"image"
	"image/color"
	"testing"
)

func TestFirstPixelMoves(t *testing.T) {
	red := color.RGBA{R: 255, A: 255}
	stored := image.NewRGBA(image.Rect(0, 0, 3, 2))
	stored.SetRGBA(0, 0, red)
	for tag, at := range map[Tag]image.Point{1: {0, 0}, 2: {2, 0}, 3: {2, 1}, 4: {0, 1}, 5: {0, 0}, 6: {1, 0}, 7: {1, 2}, 8: {0, 2}} {
		if got := tag.Apply(stored).RGBAAt(at.X, at.Y); got != red {
			t.Errorf("tag %d: got %v at %v, want red", tag, got, at)
		}
	}
}
