package mediawiki

import (
	"net/url"
	"strconv"
	"strings"

	"github.com/erwik/erwik/wiki/importer/draft"
)

var legacyEscapes = strings.NewReplacer("+", "_", "%3A", ":", "~", ".7E", "%", ".")

// SectionID implements [oldwiki.Markup]. A heading has two anchors: its words, and an older form with .C3.B6 for ö.
// Links to either have the same older form.
func (s *Site) SectionID(words string, repeats int) string {
	id := strings.ToLower(legacyEscapes.Replace(url.QueryEscape(spaced(words))))
	if repeats > 0 {
		id += "_" + strconv.Itoa(repeats+1)
	}
	return id
}

// anchor returns the token for the id among attributes, or "".
func (c *conversion) anchor(attributes string) string {
	return c.d.Anchor(draft.Unescape(valueOf(attributes, "id")))
}
