package importer

import (
	"strings"

	"github.com/erwik/erwik/internal/api"
)

const (
	// halfOfWords is the resemblance from which two texts are versions of one.
	halfOfWords = 50
	// minTelling is the length in bytes below which any edit may change most words of a text.
	minTelling = 20
)

// resemblance returns the percentage of words that an entry shares with an earlier import under its name.
func (e *entry) resemblance() int {
	switch {
	case e.result.Resemblance != nil && e.former != nil:
		return max(*e.result.Resemblance, e.former.resemblance())
	case e.result.Resemblance != nil:
		return *e.result.Resemblance
	case e.result.Outcome == api.ImportUnchanged:
		return 100
	}
	return 0
}

// wasImported reports whether a source at the same path has imported something under the entry's name.
func (e *entry) wasImported() bool { return e.result.Resemblance != nil && e.result.Origin == "" }

// isTelling reports whether a text is long enough to show by its words where it comes from.
func isTelling(text string) bool { return len(strings.TrimSpace(text)) >= minTelling }

// isAnotherSource recognizes a source that only has the path of an earlier one: most of the pages whose names they
// share have less than half of their words in common. Attachments do not count, since unrelated exports share icons.
func isAnotherSource(entries []*entry) bool {
	var alike, unlike, telling, added int
	for _, e := range entries {
		switch {
		case e.Sum != "":
		case e.result.Outcome == api.ImportCreated:
			added++
		case e.result.Outcome == api.ImportUnchanged:
			alike++
		case !e.wasImported():
		case e.resemblance() >= halfOfWords:
			alike++
		case e.telling:
			unlike++
			telling++
		default:
			unlike++
		}
	}
	if added > 0 {
		return unlike >= alike
	}
	return telling > alike
}

// replaces reports whether the import would put an entry in the place of what does not resemble it.
func (e *entry) replaces() bool {
	outcome := e.result.Outcome
	return e.wasImported() && e.resemblance() < halfOfWords && (outcome == api.ImportUpdated || outcome == api.ImportMerged)
}
