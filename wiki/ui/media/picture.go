package media

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/net/html"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/thumbnail"
)

// textWidth is the greatest width of a page's text in style.css, in pixels. A gallery has two pictures in a row.
const textWidth = 704

// autoAttribute tells the style sheet, and the conversion of pasted HTML, which measures are not the author's: "size"
// (both), "width" or "height". It is "absent" for a photo that this node has yet to see.
const autoAttribute = "data-auto"

// Sanitized HTML has no angle brackets or quotation marks within values, so patterns can look ahead of the tokenizer.
var (
	onlyPhotos = regexp.MustCompile(`^\s*(?:<img (?:[^>]* )?src="[^"]*\.(?i:jpe?g)"[^>]*>(?:\s|<br/?>)*){2,}</p>`)
	ownLayout  = regexp.MustCompile(` (?:width|height|align|class)="`)
)

// isGallery reports whether a paragraph has several JPEGs and nothing else, and its author has not arranged them.
// Any other picture may be a screenshot, which is unreadable at half the width. rest is the HTML behind its start tag.
func isGallery(paragraph html.Token, rest []byte) bool {
	if !bytes.HasPrefix(bytes.TrimSpace(rest), []byte("<img ")) {
		return false
	}
	pictures := onlyPhotos.Find(rest)
	return pictures != nil && !ownLayout.Match(pictures) && !ownLayout.MatchString(paragraph.String())
}

// completePicture adds to an img what lets a browser reserve its place, choose a copy, and load it late.
func (w *writer) completePicture(tag *html.Token, inGallery bool) {
	isFirst := !w.hasPicture && !w.ForComparison
	w.hasPicture = true
	v := w.fileAt(get(*tag, "src"))
	if v == nil {
		return
	}
	shape, isKnown := w.Shapes.Shape(v)
	if !isKnown {
		w.inputs.absent = append(w.inputs.absent, v)
	}
	isPhoto := thumbnail.IsPhoto(v.Path, v.Manifest.Size)
	switch {
	case shape.Width > 0:
		reservePlace(tag, shape)
		if isPhoto && shape.Scalable {
			offerCopies(tag, v, shape, inGallery)
		}
	case isPhoto && pixels(*tag, "width") == 0:
		// A srcset would stretch a picture that turns out to be narrow.
		set(tag, "src", addressFor(*tag, textWidth))
		if !isKnown && get(*tag, "width") == "" && get(*tag, "height") == "" {
			set(tag, autoAttribute, "absent")
		}
	case v.Manifest.Size < thumbnail.LightBytes:
		return // without a reserved place, it had better arrive before the reader does
	}
	if !isFirst {
		set(tag, "loading", "lazy")
	}
}

// pixels returns a measure of an img, or 0 if it has none in pixels.
func pixels(tag html.Token, key string) int {
	n, _ := strconv.Atoi(strings.TrimSuffix(get(tag, key), "px"))
	return n
}

// reservePlace adds the measures that the author has left out.
func reservePlace(tag *html.Token, shape thumbnail.Shape) {
	hasWidth, hasHeight := get(*tag, "width") != "", get(*tag, "height") != ""
	switch width, height := pixels(*tag, "width"), pixels(*tag, "height"); {
	case !hasWidth && !hasHeight:
		set(tag, "width", fmt.Sprint(shape.Width))
		set(tag, "height", fmt.Sprint(shape.Height))
		set(tag, autoAttribute, "size")
	case width > 0 && !hasHeight:
		set(tag, "height", fmt.Sprint(shape.HeightAt(width)))
		set(tag, autoAttribute, "height")
	case height > 0 && !hasWidth:
		sideways := thumbnail.Shape{Width: shape.Height, Height: shape.Width}
		set(tag, "width", fmt.Sprint(sideways.HeightAt(height)))
		set(tag, autoAttribute, "width")
	}
}

// offerCopies lists the copies of the photo v, and says how wide it is shown.
func offerCopies(tag *html.Token, v *page.FileVersion, shape thumbnail.Shape, inGallery bool) {
	inRow := 1
	if inGallery {
		inRow = 2
	}
	shown := min(cmp.Or(pixels(*tag, "width"), textWidth), textWidth/inRow)
	narrowest := 0
	if thumbnail.IsLossless(v.Path) { // it may be a large screenshot, whose letters blur in a copy that only just fits
		narrowest = thumbnail.CopyWidth(v.Path, v.Manifest.Size, shown)
	}
	var candidates []string
	for _, width := range thumbnail.Widths() {
		if width < narrowest {
			continue
		}
		candidates = append(candidates, fmt.Sprintf("%s %dw", addressFor(*tag, width/thumbnail.Density), min(width, shape.Width)))
		if width >= shape.Width { // that address sends the original
			break
		}
	}
	set(tag, "srcset", strings.Join(candidates, ", "))
	set(tag, "sizes", fmt.Sprintf("(max-width: %dpx) %dvw, %dpx", shown*inRow, 100/inRow, shown))
}

// addressFor returns the address of the copy that is sharp on a fine screen if the picture is shown so many pixels wide.
func addressFor(tag html.Token, shown int) string {
	original, _, _ := strings.Cut(get(tag, "src"), "?")
	return original + "?width=" + strconv.Itoa(shown)
}
