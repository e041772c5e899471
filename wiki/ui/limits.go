package ui

import "github.com/erwik/erwik/internal/lib/budget"

// The limits of the user interface. docs/reference/limits.md lists them, and a test compares
// the two.
const (
	// maxRenders is how many pages are rendered at once; more wait. Expensive pages
	// then leave processor time for the others.
	maxRenders = 4
	// CacheBytes bounds the cache of rendered pages.
	CacheBytes = budget.RenderedPages
	// viewCacheFactor times as much bounds the cache of whole responses, which counts the rendered pages again.
	viewCacheFactor = 1 + budget.WholeViews/budget.RenderedPages
)
