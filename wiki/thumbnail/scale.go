package thumbnail

import (
	"image"
	"image/draw"
)

const channels = 4 // of image.RGBA

// scale returns a part of a picture in another size. Each new pixel is the average of the area that it covers, so thin
// lines neither vanish nor flicker. It needs memory for only one row besides the result, whereas the good scalers of
// x/image take 32 bytes for each column of the result and row of the source.
func scale(picture image.Image, part image.Rectangle, size image.Point) *image.RGBA {
	small := image.NewRGBA(image.Rectangle{Max: size})
	columns := cover(part.Dx(), size.X)
	row, rowAt := image.NewRGBA(image.Rect(0, 0, part.Dx(), 1)), -1
	sums := make([]float32, len(row.Pix))
	for y, rows := range cover(part.Dy(), size.Y) {
		clear(sums)
		for _, from := range rows {
			if from.at != rowAt {
				draw.Draw(row, row.Rect, picture, part.Min.Add(image.Pt(0, from.at)), draw.Src)
				rowAt = from.at
			}
			addRow(sums, row.Pix, from.weight)
		}
		narrowRow(small.Pix[y*small.Stride:], sums, columns)
	}
	return small
}

// share is how much a row or column of the source contributes to one of the result.
type share struct {
	at     int
	weight float32
}

// cover returns the shares of each new pixel, if a length of before pixels becomes one of after. Their weights add up to 1.
func cover(before, after int) [][]share {
	all := make([][]share, after)
	oldPixel, newPixel := int64(after), int64(before) // their lengths, in a unit that makes both whole
	for i := range all {
		start := int64(i) * newPixel
		end := start + newPixel
		for at := start / oldPixel; at*oldPixel < end; at++ {
			overlap := min(end, (at+1)*oldPixel) - max(start, at*oldPixel)
			all[i] = append(all[i], share{int(at), float32(overlap) / float32(newPixel)})
		}
	}
	return all
}

func addRow(sums []float32, row []byte, weight float32) {
	sums = sums[:len(row)]
	for i, value := range row {
		sums[i] += float32(value) * weight
	}
}

// narrowRow writes a pixel for each of columns, from a row in the width of the source.
func narrowRow(to []byte, row []float32, columns [][]share) {
	for x, shares := range columns {
		var r, g, b, a float32
		for _, from := range shares {
			pixel := (*[channels]float32)(row[from.at*channels:])
			r += pixel[0] * from.weight
			g += pixel[1] * from.weight
			b += pixel[2] * from.weight
			a += pixel[3] * from.weight
		}
		*(*[channels]byte)(to[x*channels:]) = [channels]byte{byte(r + 0.5), byte(g + 0.5), byte(b + 0.5), byte(a + 0.5)}
	}
}
