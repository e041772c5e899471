package media

import (
	"strings"

	"golang.org/x/net/html"
)

// drawingEnding is how Excalidraw and its plug-ins name an SVG that can be edited again.
const drawingEnding = ".excalidraw.svg"

// markDrawing gives the img of a drawing the attribute data-drawing, for which the page's script offers Edit. Its value
// is "conflict" if the picture shows only one of several versions.
func (w *writer) markDrawing(tag *html.Token) {
	address, _, _ := strings.Cut(get(*tag, "src"), "?")
	if w.ForComparison || !strings.HasSuffix(strings.ToLower(address), drawingEnding) {
		return
	}
	switch f := w.lookUp(get(*tag, "src")); {
	case f.Conflict:
		set(tag, "data-drawing", "conflict")
	case f.Shown != nil:
		set(tag, "data-drawing", "")
	}
}
