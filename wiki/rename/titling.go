// This file gives the text of a page the title that somebody has typed into a form.
//
// Readers then see exactly those words as the title, also if they look like markup. The other words of the text stay.

package rename

import (
	"context"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// SetTitle changes the title where it stands, or else adds it. name is the one under which the text will be saved.
func SetTitle(ctx context.Context, renderer *markdown.Renderer, text []byte, name page.Name, title string) ([]byte, error) {
	titled, found, err := renderer.Retitle(ctx, text, title)
	if err == nil && !found {
		var headed string
		headed, err = AddTitle(ctx, renderer, string(text), name, title)
		titled = []byte(headed)
	}
	if len(titled) > page.MaxText {
		return nil, &page.EditError{Field: "to", Why: "the page would be too long with this title"}
	}
	return titled, err
}

// AddTitle begins text with a heading, unless the page name has that title without one. Imports follow the same rule.
func AddTitle(ctx context.Context, renderer *markdown.Renderer, text string, name page.Name, title string) (string, error) {
	outline, err := renderer.Outline(ctx, []byte(text))
	if err != nil || outline.Title == "" && name.Title() == title { // an undo could not raise lowered headings again
		return text, err
	}
	return renderer.AddTitle(ctx, text, name.Title(), title)
}
