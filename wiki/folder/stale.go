package folder

import (
	"context"
	"fmt"
	"slices"

	"github.com/erwik/erwik/wiki/internal/similar"
	"github.com/erwik/erwik/wiki/page"
)

// staleSummary explains the conflict that a possibly stale save causes.
const staleSummary = "saved in a folder without a recent edit; the editor may have shown an older text"

// mayBeStale reports whether a saved text lacks an edit that was written to its file since the
// user's previous save. A deliberate revert and an outdated editor buffer produce the same bytes,
// so only a person can choose between the two versions.
func (f *Folder) mayBeStale(ctx context.Context, n *baseline, text string) (bool, error) {
	if len(n.Older) == 0 {
		return false, nil
	}
	latest, err := page.ViewOf(ctx, f.cfg.Store, n.Heads)
	if err != nil {
		return false, fmt.Errorf("read the baseline of %s: %w", n.File, err)
	}
	for _, heads := range slices.Backward(n.Older) {
		older, err := page.ViewOf(ctx, f.cfg.Store, heads)
		if err != nil {
			return false, fmt.Errorf("read what %s showed before: %w", n.File, err)
		}
		before, after := string(older.Text), string(latest.Text)
		if similar.Quotes(text, before, after) {
			continue
		}
		if seen, err := similar.Includes(ctx, text, before, after); err != nil || !seen {
			return true, err
		}
	}
	return false, nil
}
