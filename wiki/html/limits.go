package html

// The limits of the user interface. docs/LIMITS.md lists them, and a test compares
// the two.
const (
	// maxRenders is how many pages are rendered at once; more wait. Expensive pages
	// then leave processor time for the others.
	maxRenders = 4
	// defaultCacheBytes bounds the cache of rendered pages.
	defaultCacheBytes = 32 << 20
	// viewCacheFactor times as much bounds the cache of whole responses, which counts the rendered pages again.
	viewCacheFactor = 3
)
