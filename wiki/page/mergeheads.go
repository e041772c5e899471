package page

import (
	"context"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/merge/mergecheck"
	"github.com/erwik/erwik/wiki/page/ancestry"
)

const (
	// maxBases is how many best common ancestors two commits may have to be merged.
	maxBases = 16
	// maxMergeBytes bounds the texts, in bytes, that one view merges.
	maxMergeBytes = 16 * MaxText
)

// merger merges versions of a page.
type merger struct {
	ctx  context.Context
	g    Graph
	left *int // bytes that it may still read
	// ofBases: the versions are common ancestors themselves.
	ofBases bool
	byLine  bool // words are not merged
	// onClean, if not nil, gets each clean merge of two versions.
	onClean func(mergecheck.Merge)
}

func newMerger(ctx context.Context, g Graph) merger {
	return merger{ctx: ctx, g: g, left: new(maxMergeBytes)}
}

func (m merger) mergeThree(base, a, b string) (merge.Result, error) {
	if m.byLine {
		return merge.ThreeByLine(m.ctx, base, a, b)
	}
	return merge.Three(m.ctx, base, a, b)
}

// mergeAll merges the versions one after the other. It is clean only if every merge is.
func (m merger) mergeAll(versions []Version) (text []byte, clean bool, err error) {
	text = versions[0].Text
	tips := slices.Clone(versions[0].Heads)
	for _, next := range versions[1:] {
		result, err := m.mergeTwo(text, tips, next.Text, next.Heads)
		if err != nil || !result.Clean() {
			return nil, false, err
		}
		text = []byte(result.Text())
		tips = append(tips, next.Heads...)
	}
	return text, true, nil
}

// mergeTwo merges the texts of two sets of commits. The base is a merge of their best common
// ancestors. If these conflict, each of them must give the same result. Independently
// created pages conflict, also after a deletion; the result then has no sections. So do sides that hold the same
// typed text; see [ancestry.Fork.MergeBases].
func (m merger) mergeTwo(a []byte, tipsA []storage.Hash, b []byte, tipsB []storage.Hash) (merge.Result, error) {
	conflict := merge.Result{Conflicts: 1}
	fork, err := ancestry.ForkOf(m.g, tipsA, tipsB)
	if err != nil {
		return conflict, err
	}
	commits := fork.MergeBases()
	if len(commits) == 0 || len(commits) > maxBases {
		return conflict, nil
	}
	bases := make([]Version, len(commits))
	for i, c := range commits {
		if c.Kind == storage.KindDelete || c.Erased { // an older base would bring removed text back
			return conflict, nil
		}
		bases[i] = Version{Commit: c, Heads: []storage.Hash{c.Hash}}
		if bases[i].Text, err = textOf(m.g, c); err != nil {
			return conflict, err
		}
	}
	if len(bases) > 1 && !m.ofBases {
		text, clean, err := merger{ctx: m.ctx, g: m.g, left: m.left, ofBases: true}.mergeAll(bases)
		if err != nil {
			return conflict, err
		}
		if clean {
			bases = []Version{{Text: text}}
		}
	}
	var merged merge.Result
	for i, base := range bases {
		if *m.left -= len(base.Text) + len(a) + len(b); *m.left < 0 {
			return conflict, nil
		}
		result, err := m.mergeThree(string(base.Text), string(a), string(b))
		if err == nil && result.Clean() && i == 0 && m.onClean != nil {
			m.onClean(mergecheck.Merge{Base: string(base.Text), A: string(a), B: string(b), Result: result.Text()})
		}
		if err != nil || len(bases) == 1 {
			return result, err
		}
		if !result.Clean() || i > 0 && result.Text() != merged.Text() {
			return conflict, nil
		}
		merged = result
	}
	return merged, nil
}
