package ingest

import (
	"cmp"
	"context"
	"slices"

	"github.com/erwik/erwik/wiki/merge/similar"
)

// maxCompared is how many revisions are tried as an item's base.
const maxCompared = 64

// lineage is how an item relates to the history of its target.
type lineage struct {
	known   bool      // the wiki has had this version since the source's last import
	stated  bool      // the client names last as the base of the item
	erased  bool      // the item may be derived from an erased revision
	base    *revision // from which the item is derived; nil if that is uncertain
	last    *revision // of this source
	witness *revision // of another origin: the equal revision, or the most likely base
}

// resemblance returns the percentage of words that an item shares with its last import, or else with the witness.
func (l lineage) resemblance(in *incoming) *int {
	other := cmp.Or(l.last, l.witness)
	switch {
	case other == nil || in.isEmpty(in.content):
		return nil
	case l.known, l.stated: // then no difference suggests another source
		return new(100)
	case in.isEmpty(other.content):
		return nil
	}
	score := similar.Score(other.content, in.content)
	if l.base != nil && l.base != other { // the item has later edits of the wiki
		score = max(score, similar.Score(l.base.content, in.content))
	}
	if !in.isFile() && l.last != nil && similar.Extends(in.content, other.content) {
		score = max(score, similar.Threshold)
	}
	return new(int(100 * score))
}

func (b *Batch) trace(ctx context.Context, in *incoming, t *target) (l lineage, err error) {
	if in.Last != "" {
		if _, l.known, err = b.Store.Imported(in.Last, in.draft.Path); l.known || err != nil {
			return l, err
		}
	}
	if in.First != "" {
		_, continued, err := b.Store.Imported(in.First, in.draft.Path)
		if err != nil {
			return l, err
		}
		if !continued {
			l.erased, err = b.hasErased(t.path)
			return l, err
		}
	}
	own := func(r *revision) bool {
		return r.Import == in.draft.Import || in.First != "" && r.Import != "" && !r.isMarked() || b.isStated(in, r)
	}
	history, err := b.history(ctx, t.path, own)
	if err != nil || len(history) == 0 {
		return l, err
	}
	isErased := func(r *revision) bool { return r.Erased }
	doubtful := history[0].Erased || !own(history[0]) && slices.ContainsFunc(history, isErased)
	history = slices.DeleteFunc(history, isErased)
	if doubtful && !slices.ContainsFunc(history, func(r *revision) bool { return r.content == in.content }) {
		return lineage{erased: true}, nil
	}
	if own(history[0]) {
		l.last, l.stated = history[0], b.isStated(in, history[0])
	}
	if i := slices.IndexFunc(history, func(r *revision) bool { return r.content == in.content }); i >= 0 && !in.Deleted {
		if l.known = true; !own(history[0]) {
			l.witness = history[i]
		}
		return l, nil
	}
	if in.First == "" && slices.ContainsFunc(history, func(r *revision) bool { return r.ended }) {
		return l, nil
	}
	if own(history[0]) {
		l.base, err = advance(ctx, in, history)
		if err == nil && b.Options.Unrelated && (in.isFile() || !similar.Extends(in.content, l.base.content)) {
			l.base = nil
		}
		return l, err
	}
	return b.infer(ctx, in, history)
}

// infer finds the base of an item that this source never imported under its present name. Similar
// text alone is no proof, since unrelated pages share templates: either the client has found the
// rest of the source in the same origin, or the item removes nothing.
func (b *Batch) infer(ctx context.Context, in *incoming, history []*revision) (l lineage, err error) {
	start, highest := 0, -1.0
	seen := map[string]bool{}
	for i, r := range slices.Backward(history) { // the last import of each source, or the first revision
		if len(seen) == maxCompared || seen[r.origin()] || !r.isMarked() && len(r.Parents) > 0 || r.From != nil {
			continue
		}
		seen[r.origin()] = true
		if score := similar.Score(r.content, in.content); score > highest {
			start, highest = i, score
		}
	}
	if highest < 0 {
		return l, nil
	}
	l.witness = history[start]
	base, err := advance(ctx, in, history[start:])
	if err != nil {
		return l, err
	}
	trusted := slices.Contains(b.Options.Related, l.witness.origin())
	if in.isFile() || in.Reworded {
		trusted = trusted && l.witness.isMarked()
	} else {
		trusted = (trusted || similar.Extends(in.content, base.content)) && similar.Score(base.content, in.content) >= similar.Threshold
	}
	if trusted {
		l.base = base
	}
	return l, nil
}

// advance moves the base from the first revision past the edits that the item contains, as it does
// after an export. It never passes an edit that the item would undo.
func advance(ctx context.Context, in *incoming, history []*revision) (*revision, error) {
	base := history[0]
	if in.isFile() || in.First != "" {
		return base, nil
	}
	for _, r := range history[max(1, len(history)-maxCompared):] {
		included, err := similar.Includes(ctx, in.content, base.content, r.content)
		if err != nil {
			return nil, err
		}
		if included {
			base = r
		}
	}
	return base, nil
}
