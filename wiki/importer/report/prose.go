package report

import (
	"bytes"
	"context"
	"strings"

	"golang.org/x/net/html"

	"github.com/erwik/erwik/wiki/markdown"
)

// Prose is like [Meter.Shown], but leaves out code and properties.
func (m *LossMeter) Prose(ctx context.Context, text string) (string, error) {
	rendered, err := m.renderer.Render(ctx, markdown.WithoutProperties([]byte(text)), blankWiki{})
	if err != nil {
		return "", err
	}
	var prose strings.Builder
	depth := 0 // of code
	tokens := html.NewTokenizer(bytes.NewReader(rendered.Whole()))
	for tokens.Next() != html.ErrorToken {
		token := tokens.Token()
		isCode := token.Data == "code" || token.Data == "pre"
		switch {
		case token.Type == html.TextToken && depth == 0:
			prose.WriteString(token.Data)
		case token.Type == html.StartTagToken && isCode:
			depth++
		case token.Type == html.EndTagToken && isCode:
			depth--
		}
	}
	return prose.String(), nil
}
