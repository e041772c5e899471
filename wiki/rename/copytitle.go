package rename

import (
	"context"
	"strings"

	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
)

// titleOfCopy lets the title tell a copy from its original. What the new name adds to the old one is added to the
// title; any other name replaces it.
func titleOfCopy(ctx context.Context, renderer *markdown.Renderer, text []byte, oldName, newName string) ([]byte, error) {
	outline, err := renderer.Outline(ctx, text)
	if err != nil {
		return nil, err
	}
	title := newName
	if added, isLonger := strings.CutPrefix(newName, oldName); isLonger {
		title = outline.Title + added
	}
	titled, _, err := renderer.Retitle(ctx, text, title)
	if len(titled) > page.MaxText {
		return text, err
	}
	return titled, err
}
