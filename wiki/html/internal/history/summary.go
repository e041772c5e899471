package history

import (
	"context"
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/web"
)

const (
	maxBriefBytes = 4 << 20 // texts that one page of the history compares
	maxBriefLines = 40      // lines of a difference in which the first change is looked for
	maxBriefWords = 28      // characters of either side of a change
)

// describeEdits describes the edits that have no summary by their first change.
func (h *Handler) describeEdits(ctx context.Context, name page.Name, edits []*web.Revision) error {
	left := maxBriefBytes
	for _, rev := range edits {
		if left < 0 {
			return nil
		}
		if rev.What() != "Edited" {
			continue
		}
		hash, err := storage.ParseHash(rev.Hash)
		if err != nil {
			return err
		}
		d, err := h.pages.Diff(ctx, name, storage.Hash{}, hash)
		if errors.Is(err, page.ErrNoRevision) || errors.Is(err, storage.ErrErased) { // the one before is revoked, or just erased
			continue
		}
		if err != nil {
			return err
		}
		left -= len(d.Before) + len(d.After)
		hunks, _, err := d.Hunks(ctx, maxBriefLines)
		if err != nil {
			return err
		}
		rev.Change = brief(hunks)
	}
	return nil
}

// brief returns the first change of a difference, such as "10–14 → 10–13" or "+ Closed on
// Monday".
func brief(hunks []merge.Hunk) string {
	for _, hunk := range hunks {
		for i, line := range hunk.Lines {
			if line.Op == merge.Same || strings.TrimSpace(line.Text) == "" {
				continue
			}
			if line.Op == merge.Add {
				return "+ " + clip(line.Text)
			}
			for _, other := range hunk.Lines[i:] {
				if other.Op == merge.Add && line.Spans != nil && other.Spans != nil {
					return briefWords(line.Spans, other.Spans)
				}
			}
			if next := hunk.Lines[i+1:]; len(next) > 0 && next[0].Op == merge.Add && strings.TrimSpace(next[0].Text) != "" {
				return clip(line.Text) + " → " + clip(next[0].Text)
			}
			return "− " + clip(line.Text)
		}
	}
	return ""
}

// briefWords returns the first words in which two lines differ.
func briefWords(old, new []merge.Span) string {
	before, removed := firstChanged(old)
	after, added := firstChanged(new)
	switch {
	case removed == "" || added != "" && after < before:
		return "+ " + clip(added)
	case added == "" || before < after:
		return "− " + clip(removed)
	}
	return clip(removed) + " → " + clip(added)
}

// firstChanged returns the first changed words of a line, and how much is before them.
func firstChanged(spans []merge.Span) (before int, words string) {
	for _, s := range spans {
		if s.Changed && strings.TrimSpace(s.Text) != "" {
			return before, s.Text
		}
		before += len(s.Text)
	}
	return before, ""
}

// clip shortens the words of a line, and leaves out the marks at its start.
func clip(words string) string {
	if bare := strings.TrimLeft(words, "#>*-+ \t"); bare != "" {
		words = bare
	}
	words = strings.TrimSpace(words)
	if utf8.RuneCountInString(words) <= maxBriefWords {
		return words
	}
	return strings.TrimSpace(string([]rune(words)[:maxBriefWords-1])) + "…"
}
