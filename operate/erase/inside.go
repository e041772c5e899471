package erase

import (
	"context"
	"strings"
	"unicode"

	"github.com/erwik/erwik/internal/lib/doctext"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/operate/erase/selection"
)

// This file looks for an erased text in what search has read of documents. It only names them: nodes differ in what
// they have read, and must agree on what an erasure takes.

// insides is what is known about the versions of documents that outlast the erasure of a text.
type insides struct {
	having map[string]bool // the paths whose current version has the text
	unread int             // the versions whose text was not searched in full
}

// lookInside searches the documents that outlast selected, which must be that of a text.
func (s *Service) lookInside(ctx context.Context, selected *selection.Selection) (insides, error) {
	found := insides{having: map[string]bool{}}
	versions, err := s.lastingVersions(selected, "", hasText)
	if err != nil {
		return found, err
	}
	for path, commits := range versions {
		if err := ctx.Err(); err != nil {
			return found, err
		}
		for _, commit := range commits {
			text, isWhole := s.cfg.Wiki.DocumentText(path, commit)
			if selected.Pattern.Has(text) || !selected.WholeWords && hasLoosely(text, selected.Phrase()) {
				found.having[path] = true
			}
			if !isWhole && isPacked(path) { // the bytes of the others were searched
				found.unread++
			}
		}
	}
	return found, nil
}

func hasText(path string) bool {
	_, canBeRead := doctext.FormatOf(path)
	return canBeRead || isPacked(path)
}

// isPacked reports whether the file at path is a document or an archive whose bytes do not show its text.
func isPacked(path string) bool {
	format, canBeRead := doctext.FormatOf(path)
	return canBeRead && format != doctext.Plain || packedFormat.MatchString(path)
}

// hasLoosely reports whether text has phrase, whatever their capitals and blanks are. The layout of a document can
// change both, as when a line of Chinese is broken.
func hasLoosely(text, phrase string) bool {
	squeeze := func(r rune) rune {
		if unicode.IsSpace(r) {
			return -1
		}
		return unicode.ToLower(r)
	}
	return strings.Contains(strings.Map(squeeze, text), strings.Map(squeeze, phrase))
}

// insideNotes names the documents that have the text, and counts those that may.
func (s *Service) insideNotes(found insides) (all []i18n.Message) {
	if len(found.having) > 0 {
		all = append(all, i18n.Format("these documents have it in their visible or hidden text, and keep it until you erase them as files: %s",
			s.longList(found.having)))
	}
	if found.unread > 0 {
		all = append(all, i18n.Format("it may stay in unread versions of documents, which are old, deleted, truncated or not indexed: %d", found.unread))
	}
	return all
}
