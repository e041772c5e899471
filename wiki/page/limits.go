package page

import "github.com/erwik/erwik/internal/lib/budget"

// The limits of views and merges. docs/reference/limits.md lists them, and a test compares
// the two.
const (
	// maxViewMerges and maxEditMerges are how many views of several heads are made at once,
	// and how many edits are merged; more wait. Either is work for the processor,
	// and may take twenty times the memory of a text.
	maxViewMerges, maxEditMerges = 4, 4
	// viewCacheCost bounds the cache of views of pages with several heads, in bytes of
	// their texts; one of a quarter of that or less is kept.
	viewCacheCost = budget.MergedPages
	// lineageCacheCost bounds, in bytes, what is kept about the pages that names have held.
	lineageCacheCost = budget.PageNames
	// maxMoves is how many renames of one page are followed.
	maxMoves = 10_000
	// maxVersionBytes bounds the texts of a conflict. The versions beyond it are
	// counted, not shown.
	maxVersionBytes = 4 << 20
	// MaxBlame is how many lines one answer about authors has.
	MaxBlame = 5000
	// maxBlameSteps bounds the search for the authors of lines: the bytes of the texts, and
	// the steps to compare them.
	maxBlameSteps = 32 << 20
	// stepsOfRevision are the steps for reading a revision.
	stepsOfRevision = 4 << 10
)
