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
	maxBriefBytes = 4 << 20 // bytes of text after which describeEdits stops comparing
	maxBriefLines = 40      // lines of a difference in which the first change is looked for
	maxBriefWords = 28      // characters of either side of a change
)

// describeEdits gives each entry of edits, which are versions of the named page, an excerpt of its first change, such
// as "10–14 → 10–13", if the entry would otherwise just say "Edited". To bound the work of one request, it stops after
// comparing maxBriefBytes of text. An edit whose previous version is erased or unavailable is skipped.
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
		d, err := h.Wiki.Pages.Diff(ctx, name, storage.Hash{}, hash)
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

// brief returns an excerpt of the first change in hunks, the difference between two texts: "+ Closed on Monday" for an
// addition, "− Closed on Monday" for a removal, and "10–14 → 10–13" for a replacement. Blank lines are ignored; if
// nothing else has changed, the result is "".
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

// briefWords returns an excerpt of the first change within one line, whose two versions old and new are divided into
// changed and unchanged spans. If the first changed words of both begin at the same offset, the result is a
// replacement, "a → b". Otherwise it is the earlier of the addition, "+ b", and the removal, "− a".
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

// firstChanged returns the text of the first span in spans that is changed and not blank, and the number of bytes
// before it in the line. If there is no such span, words is "".
func firstChanged(spans []merge.Span) (before int, words string) {
	for _, s := range spans {
		if s.Changed && strings.TrimSpace(s.Text) != "" {
			return before, s.Text
		}
		before += len(s.Text)
	}
	return before, ""
}

// clip shortens a piece of a Markdown line for the excerpt of an edit. It drops the leading marks of headings, quotes
// and lists, unless there is nothing else, and cuts the rest to maxBriefWords characters, ending in "…" if it was
// longer.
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
