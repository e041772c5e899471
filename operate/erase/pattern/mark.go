package pattern

import (
	"bytes"
	"slices"
	"unicode"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/frontmatter"
	"github.com/erwik/erwik/storage/format"
)

// Square brackets are syntax in many places of Markdown and YAML. There the mark has round ones, or none. An escape
// would need a parser, because it is shown in code, and differs among the styles of YAML.

const (
	bareMark = "erased"
	// maxLookBack is how many bytes before a match decide about its mark. No wikilink is longer.
	maxLookBack = 3000
)

// Replace puts a mark that forms no syntax in the place of each match.
func (p *Pattern) Replace(content []byte) []byte {
	body := frontmatter.FrozenLength(content)
	isDefined := bytes.Contains(content, []byte(format.ErasedMark+":")) // all such marks may be links
	diagrams := diagramsIn(content)
	return p.replace(content, func(s span) string {
		if s.from < body {
			return api.RoundErasedMark
		}
		before, after := content[max(body, s.from-maxLookBack):s.from], content[s.to:]
		switch {
		case needsLetters(before, after), slices.ContainsFunc(diagrams, func(d span) bool { return d.from <= s.from && s.from < d.to }):
			return bareMark
		case isDefined, wouldLink(before, after):
			return api.RoundErasedMark
		}
		return format.ErasedMark
	})
}

// ReplacePlain uses [format.ErasedMark] everywhere, as in the pages that release 0.5.0 has cleaned.
func (p *Pattern) ReplacePlain(content []byte) []byte {
	return p.replace(content, func(span) string { return format.ErasedMark })
}

// replace leaves out what a mark and its surroundings form of the text.
func (p *Pattern) replace(content []byte, markFor func(span) string) []byte {
	for p.Find(content).Found() {
		var cleaned []byte
		done := 0
		for s := range p.spans(content, 0) {
			if s.from < done { // the brackets of a link had its beginning
				continue
			}
			if bytes.HasSuffix(content[done:s.from], []byte("[[")) && bytes.HasPrefix(content[s.to:], []byte("]]")) {
				s = span{s.from - 2, s.to + 2} // the link would lead nowhere
			}
			cleaned = append(cleaned, content[done:s.from]...)
			cleaned = append(cleaned, markFor(s)...)
			done = s.to
		}
		content = append(cleaned, content[done:]...)
		markFor = func(span) string { return "" }
	}
	return content
}

// diagramsIn returns the blocks of Mermaid, in which all brackets are syntax.
//
// It must not ask the Markdown parser, which changes between releases. A node repeats [Pattern.Replace] to rebuild a
// revision that another node has cleaned, and the result counts only if it has the same hash.
func diagramsIn(content []byte) (all []span) {
	at, isInside := 0, false
	for line := range bytes.Lines(content) {
		at += len(line)
		if bytes.Contains(line, []byte("```")) || bytes.Contains(line, []byte("~~~")) && !isInside {
			isInside = bytes.Contains(line, []byte("mermaid"))
			if isInside {
				all = append(all, span{at, at})
			}
		} else if isInside {
			all[len(all)-1].to = at
			isInside = !bytes.HasSuffix(bytes.TrimSpace(line), []byte("~~~")) // within a line, that is an edge
		}
	}
	return all
}

// needsLetters reports whether any bracket would change what its neighbors mean. Whether a sign begins or ends an
// emphasis within a word depends on the punctuation beside it.
func needsLetters(before, after []byte) bool {
	if bytes.HasSuffix(before, []byte("]")) || bytes.HasSuffix(before, []byte(`\`)) {
		return true
	}
	const signs = "*_~"
	left := bytes.TrimRight(bytes.TrimSuffix(before, []byte("==")), signs)
	right := bytes.TrimLeft(bytes.TrimPrefix(after, []byte("==")), signs)
	last, _ := utf8.DecodeLastRune(left)
	first, _ := utf8.DecodeRune(right)
	return len(left) < len(before) && isLetterOrDigit(last) || len(right) < len(after) && isLetterOrDigit(first)
}

// wouldLink reports whether square brackets would make or break a link, a footnote, or the definition of either.
func wouldLink(before, after []byte) bool {
	line := before[bytes.LastIndexByte(before, '\n')+1:]
	switch {
	case bytes.HasPrefix(after, []byte("(")), bytes.HasPrefix(after, []byte("[")), bytes.HasSuffix(before, []byte("^")):
		return true
	case bytes.HasPrefix(after, []byte(":")) && beginsBlock(line):
		return true
	}
	return bytes.Count(line, []byte("[")) > bytes.Count(line, []byte("]"))
}

// beginsBlock reports whether a line has only the signs of lists and quotes so far, or the label of a footnote.
func beginsBlock(line []byte) bool {
	return !bytes.ContainsFunc(line, unicode.IsLetter) || bytes.HasSuffix(bytes.TrimSpace(line), []byte("]:"))
}
