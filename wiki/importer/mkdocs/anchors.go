package mkdocs

import (
	"context"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/mdtext"
	"github.com/erwik/erwik/wiki/markdown"
)

// The wiki spells the anchors of headings as GitHub does, and MkDocs otherwise: "Backup & restore" is backup--restore
// here, and backup-restore there. A heading gets the anchor of MkDocs only if a link of the site needs it.

var (
	// linkedAnchor matches an address without a scheme in a link, a definition or HTML. The group is its fragment.
	linkedAnchor = lazyregexp.New(`(?:\]\(|\]:|href=["'])[^#:()"'\n]*#([\w-]+)`)
	notInAnchor  = lazyregexp.New(`[^\w\s-]`)
	separators   = lazyregexp.New(`[-\s]+`)
	// hasAnchor matches the end of a heading whose author has chosen its anchor, or given it other attributes.
	hasAnchor = lazyregexp.New(`\{[: ]*([#.]|[\w-]+=)[^{}]*\}$`)
)

// IsSite reports whether the source has the settings of MkDocs.
func (s Site) IsSite() bool { return s.config != nil }

// NoteLinks records the anchors to which text links. Call it for all pages, before any is converted. The anchors of a
// site that computes them by a function of its own are unknown, and stay those of the wiki.
func (s Site) NoteLinks(text string) {
	if !s.IsSite() || s.config.hasOwnAnchors {
		return
	}
	for _, found := range linkedAnchor.FindAllStringSubmatch(text, -1) {
		s.linked[found[1]] = true
	}
}

// withAnchors returns text with the linked anchors that its headings have only in MkDocs, and how many those are.
func (s Site) withAnchors(ctx context.Context, text string) (anchored string, added int, err error) {
	if len(s.linked) == 0 {
		return text, 0, nil
	}
	headings, err := s.inv.HeadingsOf(ctx, text)
	if err != nil {
		return "", 0, err
	}
	inWiki := map[string]bool{}
	for _, heading := range headings {
		inWiki[heading.ID] = true
	}
	var out strings.Builder
	done := 0
	earlier := anchorCounts{}
	for _, heading := range markdown.Blocks(text).Headings {
		at := strings.LastIndex(mdtext.FirstLine(text[heading.Start:]), heading.Text)
		if at < 0 || heading.Text == "" || heading.Start < done || hasAnchor.MatchString(heading.Text) {
			continue
		}
		words, err := s.inv.TitleOf(ctx, "# "+heading.Text)
		if err != nil {
			return "", 0, err
		}
		if anchor := earlier.next(words); s.linked[anchor] && !inWiki[anchor] {
			end := heading.Start + at + len(heading.Text)
			out.WriteString(text[done:end] + " " + attributeFor(anchor))
			done = end
			added++
		}
	}
	return out.String() + text[done:], added, nil
}

// anchorCounts says how many headings of a page have had each anchor.
type anchorCounts map[string]int

// next returns the anchor that MkDocs gives the next heading, which shows words. It keeps only ASCII, and numbers
// repeated and empty anchors.
func (c anchorCounts) next(words string) string {
	anchor := notInAnchor.ReplaceAllString(norm.NFKD.String(words), "")
	anchor = separators.ReplaceAllString(strings.ToLower(strings.TrimSpace(anchor)), "-")
	number := c[anchor]
	c[anchor]++
	if anchor == "" {
		number++
	}
	if number == 0 {
		return anchor
	}
	return anchor + "_" + strconv.Itoa(number)
}

// attributeFor returns the markup that gives a heading anchor. The short form cannot begin with a digit or a hyphen.
func attributeFor(anchor string) string {
	if strings.ContainsAny(anchor[:1], "-0123456789") {
		return `{: id="` + anchor + `"}`
	}
	return "{#" + anchor + "}"
}
