package report

import (
	"cmp"
	"maps"
	"slices"
)

// maxLostWords bounds the words that a [Loss] lists.
const maxLostWords = 200

// Loss lists the words that a source shows, and its page does not.
type Loss struct {
	File  string   `json:"file"` // or the title in another wiki
	Count int      `json:"count"`
	Words []string `json:"words"` // the first ones
}

// Lose records the words that the conversion of a file has lost, if any. It replaces an earlier record.
func (r *Report) Lose(file string, words []string) {
	if len(words) == 0 {
		delete(r.losses, file)
		return
	}
	r.losses[file] = Loss{File: file, Count: len(words), Words: slices.Clone(words[:min(len(words), maxLostWords)])}
}

// Losses returns the greatest loss first. The result is never nil.
func (r *Report) Losses() []Loss {
	losses := slices.AppendSeq([]Loss{}, maps.Values(r.losses))
	slices.SortFunc(losses, func(a, b Loss) int { return cmp.Or(b.Count-a.Count, cmp.Compare(a.File, b.File)) })
	return losses
}
