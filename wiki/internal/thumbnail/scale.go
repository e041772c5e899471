package thumbnail

import (
	"image"

	"golang.org/x/image/draw"
)

// scale returns a part of a picture in another size. The library's good scalers take 32 bytes for each column of the
// result and row of the source, so averages come first, and its fast scaler does the rest of less than a half.
func scale(picture image.Image, part image.Rectangle, size image.Point) *image.RGBA {
	if factor := min(part.Dx()/size.X, part.Dy()/size.Y); factor > 1 {
		picture = average(picture, part, factor)
		part = picture.Bounds()
	}
	small := image.NewRGBA(image.Rectangle{Max: size})
	draw.ApproxBiLinear.Scale(small, small.Bounds(), picture, part, draw.Src, nil)
	return small
}

// average makes one pixel of each square with an edge of factor.
func average(picture image.Image, part image.Rectangle, factor int) *image.RGBA {
	const channels = 4
	small := image.NewRGBA(image.Rectangle{Max: part.Size().Div(factor)})
	row := image.NewRGBA(image.Rect(0, 0, small.Rect.Dx()*factor, 1))
	columns := make([]uint32, len(row.Pix)) // the sums of factor rows
	for y := range small.Rect.Dy() {
		clear(columns)
		for line := range factor {
			draw.Draw(row, row.Rect, picture, part.Min.Add(image.Pt(0, y*factor+line)), draw.Src)
			for i, value := range row.Pix {
				columns[i] += uint32(value)
			}
		}
		for i := range small.Stride {
			first, sum := i/channels*channels*factor+i%channels, 0
			for column := range factor {
				sum += int(columns[first+column*channels])
			}
			small.Pix[y*small.Stride+i] = uint8(sum / (factor * factor))
		}
	}
	return small
}
