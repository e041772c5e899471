package render

import (
	"context"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/ui/richdiff"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// Diff returns the screen for d, the difference between two versions of a page. The screen data passed in already
// compares their Markdown line by line; Diff adds a comparison of the formatted texts. It leaves that comparison out if
// a version is larger than [richdiff.MaxBytes], or if the formatted texts show no change. Comparing is expensive, so it
// counts against the limit on concurrent renderings.
func (r Renderer) Diff(ctx context.Context, d *page.Difference, show *web.Diff) (screens.Screen, error) {
	if len(show.Hunks) == 0 || max(len(d.Before), len(d.After)) > richdiff.MaxBytes {
		return screens.Diff(show), nil
	}
	r.media.ForComparison = true
	before, err := r.Part(ctx, d.Name, d.Before)
	if err != nil {
		return nil, err
	}
	after, err := r.Part(ctx, d.Name, d.After)
	if err != nil {
		return nil, err
	}
	select {
	case r.cache.renders <- struct{}{}:
		defer func() { <-r.cache.renders }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	result, err := richdiff.Compare(ctx, richdiff.Text{Source: d.Before, HTML: before.Whole()}, richdiff.Text{Source: d.After, HTML: after.Whole()})
	if err == nil {
		show.Parts, show.Incomplete = result.Parts, result.Incomplete
	}
	return screens.Diff(show), err
}
