package mdtext

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/markdown"
)

// RewriteLinks replaces the targets of links. A wikilink keeps the words that it showed.
func RewriteLinks(ctx context.Context, renderer *markdown.Renderer, text string, replace func(r markdown.Reference, written string) string) (string, error) {
	outline, err := renderer.Outline(ctx, []byte(text))
	if err != nil {
		return "", err
	}
	slices.SortFunc(outline.Links, func(a, b markdown.Reference) int { return cmp.Compare(a.Start, b.Start) })
	var b strings.Builder
	at := 0
	for _, r := range outline.Links {
		if r.Start < at || r.End <= r.Start { // several links can share one definition
			continue
		}
		before, written := text[:r.Start], text[r.Start:r.End]
		target := replace(r, written)
		if target != written && r.Wiki && strings.HasPrefix(text[r.End:], "]]") && !strings.HasSuffix(before, "![[") {
			target += LabelBar(text, r.Start) + written
		}
		b.WriteString(before[at:] + target)
		at = r.End
	}
	return b.String() + text[at:], nil
}

// LabelBar returns the separator of a wikilink's label, which is escaped on what may be a table row.
func LabelBar(text string, at int) string {
	line, _, _ := strings.Cut(text[strings.LastIndexByte(text[:at], '\n')+1:], "\n")
	if strings.HasPrefix(line, "|") || strings.Contains(line, " | ") {
		return `\|`
	}
	return "|"
}

// HasLinks reports whether a text may have links. That is much cheaper than to find them.
func HasLinks(text string) bool {
	return slices.ContainsFunc([]string{"](", "]:", "[[", "<a", "<A", "<i", "<I"}, func(sign string) bool {
		return strings.Contains(text, sign)
	})
}

// plainAddress escapes what would end an address in Markdown or in HTML.
var plainAddress = strings.NewReplacer("(", "%28", ")", "%29", "'", "%27", "&", "%26")

// Address returns the address of a page or file, as any link can hold it.
func Address(name string) string { return plainAddress.Replace(markdown.URL(name)) }

// CandidatePaths returns the paths that a link in a file can mean, from the top of the source.
func CandidatePaths(from, target string) []string {
	target = norm.NFC.String(target)
	if rooted, ok := strings.CutPrefix(target, "/"); ok {
		return []string{path.Clean(rooted)}
	}
	return []string{path.Join(norm.NFC.String(path.Dir(from)), target), path.Clean(target)}
}

// MediaEndings is a regular expression for the endings of the files that pages show or offer.
const MediaEndings = `a?png|jpe?g|gif|webp|avif|bmp|ico|svg|tiff?|heic|` +
	`pdf|docx?|xlsx?|pptx?|od[tsp]|drawio|mp[34]|m4a|mov|webm|og[gv]|wav`

var media = lazyregexp.New(`\.(?i:` + MediaEndings + `)$`)

// IsMedia reports whether a file is one that pages show or offer. A link to anything else, such as
// .aws/credentials, must not publish it.
func IsMedia(file string) bool { return media.MatchString(file) }
