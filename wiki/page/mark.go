package page

import (
	"context"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge"
	"github.com/erwik/erwik/wiki/merge/blockmerge"
)

// maxMarked bounds, in bytes, a text with conflict markers.
const maxMarked = 4 * MaxText

// Marked is one text that holds several versions. Conflicting lines stand between
// conflict markers.
type Marked struct {
	Text string
	// Marker is the length of the markers, 0 if there are none. No line of the
	// versions looks like a marker of this length.
	Marker int
	// Left counts the versions that are not in Text, because it would be too long.
	Left int
}

// source is a text of which a marked text is made.
type source struct {
	name  string // name of the text in the markers
	text  []byte
	heads []storage.Hash // heads that hold the text. For an unsaved text: heads on which it was made
}

// VersionLabel returns how the words behind a conflict marker begin.
func VersionLabel(c *storage.Commit, author string) string {
	return c.Hash.String()[:10] + " by " + author
}

// versionSources names the versions that are not deletions.
func versionSources(versions []Version) []source {
	var all []source
	for _, v := range versions {
		if v.Deleted {
			continue
		}
		name := VersionLabel(v.Commit, v.Commit.Author.Name)
		if slices.ContainsFunc(versions, func(o Version) bool {
			return o.Commit != v.Commit && !o.Deleted && o.Commit.Author.Name == v.Commit.Author.Name
		}) {
			name += ", on " + v.Commit.Committer.Name
		}
		all = append(all, source{name, v.Text, v.Heads})
	}
	return all
}

// mark merges sources into one text. Sources without a common ancestor are merged over
// base. Without a base, all differences conflict.
func mark(ctx context.Context, g Graph, base *View, sources []source) (Marked, error) {
	if len(sources) == 0 {
		return Marked{}, nil
	}
	texts := make([]string, len(sources))
	for i, s := range sources {
		texts[i] = string(s.text)
	}
	m := Marked{Text: texts[0], Marker: merge.MarkerSize(texts...)}
	above, heads, marks := sources[0].name, slices.Clone(sources[0].heads), false
	history := historyOf(g)
	for _, s := range sources[1:] {
		if len(m.Text)+len(s.text) > maxMarked {
			m.Left++
			continue
		}
		result, err := markTwo(ctx, history, base, source{text: []byte(m.Text), heads: heads}, s, marks)
		if err != nil {
			return Marked{}, err
		}
		m.Text = result.WithMarkers(above, s.name, m.Marker)
		above, heads, marks = "all above", append(heads, s.heads...), marks || !result.Clean()
	}
	if !marks {
		m.Marker = 0
	}
	return m, nil
}

// markTwo is one step of mark. If a has markers already, whole lines are merged, so that nothing moves across those.
func markTwo(ctx context.Context, h *blockmerge.History, base *View, a, b source, hasMarkers bool) (result merge.Result, err error) {
	propose := func(m blockmerge.Result, err error) (merge.Result, error) {
		if err != nil {
			return merge.Result{}, err
		}
		return m.Propose(ctx)
	}
	if hasMarkers {
		byLine := newMerger(ctx, h.Graph)
		byLine.byLine = true
		result, err = byLine.mergeTwo(a.text, a.heads, b.text, b.heads)
	} else {
		result, err = propose(mergeByBlocks(ctx, h, a, b))
	}
	if err != nil || result.Sections != nil {
		return result, err
	}

	textA, textB := string(a.text), string(b.text)
	if base != nil {
		switch shared, err := shareTypedText(h.Graph, a.heads, b.heads); {
		case err != nil:
			return result, err
		case shared: // the base lacks that text, so a merge over it could double it
		case hasMarkers:
			return merge.ThreeByLine(ctx, string(base.Text), textA, textB)
		default:
			return propose(blockmerge.Merge(ctx, string(base.Text), textA, textB))
		}
	}
	result, err = merge.Two(ctx, textA, textB)
	if hasMarkers {
		return result, err
	}
	return result.Widened(textA, textB), err
}

// Marked returns the versions of a page in conflict, or of a merge with warnings, as one text.
func (s *Service) Marked(ctx context.Context, p *Page) (Marked, error) {
	key, marked := setKey(p.Heads), s.caches().marked
	for _, v := range p.Versions { // p may have been read before an erasure
		if v.Commit.Erased {
			key += v.Commit.Hash.String()
		}
	}
	if m, ok := marked.Get(key); ok {
		return m, nil
	}
	select {
	case s.viewing <- struct{}{}:
		defer func() { <-s.viewing }()
	case <-ctx.Done():
		return Marked{}, ctx.Err()
	}
	versions, err := versionsOf(s.store, p.View)
	if err != nil {
		return Marked{}, fmt.Errorf("read versions of %q: %w", p.Name, err)
	}
	sources := versionSources(versions)
	g, err := s.graphOfVersions(ctx, p.Name, sources)
	if err != nil {
		return Marked{}, fmt.Errorf("read history of %q: %w", p.Name, err)
	}
	m, err := mark(ctx, g, nil, sources)
	if err != nil {
		return Marked{}, fmt.Errorf("merge versions of %q: %w", p.Name, err)
	}
	m.Left += p.Omitted()
	marked.Put(key, m, len(m.Text)+256)
	return m, nil
}

// MarkUnrelated merges an edit whose base is unknown with the current page. All
// differences conflict.
func (s *Service) MarkUnrelated(ctx context.Context, yours string, now *Page) (Marked, error) {
	sources := []source{{"yours", []byte(yours), nil}}
	if now.Live {
		sources = append(sources, source{"current", now.Text, now.Heads})
	}
	return mark(ctx, s.byName.store, nil, sources)
}
