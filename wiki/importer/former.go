package importer

import (
	"context"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/importer/report"
)

// compareFormer asks the node about the changed pages once more, in the form that earlier releases gave them. Their
// present form may have so few of those words that they would pass for pages of another source.
func (im *Import) compareFormer(ctx context.Context, node Node, entries []*entry) error {
	reworded, ok := im.source.(Reworded)
	if !ok {
		return nil
	}
	var questions []*entry
	for _, e := range entries {
		isChanged := e.result.Resemblance != nil && e.result.Outcome != api.ImportUnchanged
		if isChanged && e.Sum == "" && reworded.HasFormer(e.File) {
			e.former = &entry{Item: e.Item, reader: reworded.ReadFormer}
			questions = append(questions, e.former)
		}
	}
	err := im.submit(ctx, node, questions, true)
	if report.IsRefusal(err) { // a fixed table that no page can hold was never imported
		return nil
	}
	return err
}

// likeness returns the result that tells whether the wiki has got the entry from this source before.
func (e *entry) likeness() api.ImportResult {
	if e.former != nil && e.former.result.Outcome == api.ImportUnchanged {
		return e.former.result
	}
	return e.result
}

// predictRelated asks again about conflicts, once the origins are known that are earlier downloads of this source.
func (im *Import) predictRelated(ctx context.Context, node Node, conflicts []*entry) error {
	reworded := filter(conflicts, func(e *entry) bool { return e.former != nil && e.former.resemblance() >= halfOfWords })
	for _, e := range reworded {
		e.isReworded = true
	}
	return im.submit(ctx, node, conflicts, true)
}
