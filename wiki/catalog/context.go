package catalog

import (
	"bytes"
	"context"
	"hash/crc32"

	"github.com/erwik/erwik/wiki/page"
)

// This file finds the words around a link. They would double the memory of the catalog, so it keeps only their
// checksum. That tells whether a few lines, parsed alone, give the same words as the whole page.

// contextBytes is about how much text around links is kept.
const contextBytes = 4 << 20

// linkID is a link in a version of a page.
type linkID struct {
	from    page.Name
	version string
	number  int
	context uint32
}

func contextSum(around string) uint32 { return crc32.ChecksumIEEE([]byte(around)) }

// contextOf returns the text around the link of a page with this number.
func (c *Catalog) contextOf(ctx context.Context, from page.Name, number int, l link) (string, error) {
	id := linkID{from, c.pages.Version(from), number, l.context} // an edit after this line makes it outdated
	if around, ok := c.contexts.Get(id); ok {
		return around, nil
	}
	p, err := c.pages.Page(ctx, from)
	if err != nil {
		return "", err
	}
	around, err := c.parseContext(ctx, p.Text, number, l)
	if err != nil {
		return "", err
	}
	c.contexts.Put(id, around, len(around)+200)
	return around, nil
}

// parseContext tries the line of a link, then its paragraph, then the whole text.
func (c *Catalog) parseContext(ctx context.Context, text []byte, number int, l link) (string, error) {
	tried := 0
	for _, border := range []string{"\n", "\n\n"} {
		part := bytes.TrimSpace(between(text, int(l.start), border))
		if len(part) == tried || len(part) > len(text)/2 {
			continue
		}
		tried = len(part)
		outline, err := c.markdown.Outline(ctx, part)
		if err != nil {
			return "", err
		}
		for _, r := range outline.Links {
			if around := outline.Context(r); contextSum(around) == l.context {
				return around, nil
			}
		}
	}
	outline, err := c.markdown.Outline(ctx, text)
	if err != nil || number >= len(outline.Links) { // it has just been edited
		return "", err
	}
	return outline.Context(outline.Links[number]), nil
}

// between returns the part of a text from the last border before a place to the first one behind it.
func between(text []byte, at int, border string) []byte {
	at = max(0, min(at, len(text)))
	from := max(0, bytes.LastIndex(text[:at], []byte(border)))
	rest, _, _ := bytes.Cut(text[at:], []byte(border))
	return text[from : at+len(rest)]
}
