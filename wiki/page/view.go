package page

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/merge/mergecheck"
)

// MaxShown is the largest number of versions of a page that are merged. A conflict with more
// versions shows this many, and counts the others. The texts have a limit, too: see
// maxVersionBytes.
const MaxShown = 64

// Graph is where a view reads commits. The view of a set of heads changes only when one of them, or of
// their ancestors, is erased.
type Graph interface {
	// Commit returns a visible commit, or storage.ErrNotFound.
	Commit(h storage.Hash) (*storage.Commit, error)
	// Content returns its text, which must not be modified.
	Content(h storage.Hash) ([]byte, error)
}

// Version is one of several texts that heads of a page hold.
type Version struct {
	Commit  *storage.Commit // the head with the smallest hash of those with this text
	Heads   []storage.Hash  // all heads with this text, in order
	Deleted bool            // these heads delete the page
	Text    []byte
}

// View is a page as readers see it. It depends only on the set of heads.
type View struct {
	Heads []storage.Hash // sorted
	// Live: readers see a text. A page is not live if it has no heads, or if
	// all of them delete it.
	Live bool
	Text []byte
	// Conflict: the heads conflict. Text is then the text of the head with the smallest
	// hash, deletions left out. Versions holds all texts.
	Conflict bool
	Versions []Version // at most MaxShown, in order of their smallest hash; only in a conflict
	// LeftOut are heads whose texts did not fit into Versions; with those, at most MaxShown.
	LeftOut []*storage.Commit
	// Distinct is the number of different versions, 1 for most pages. Beyond MaxShown or
	// maxVersionBytes, each head counts as a version, even if texts are equal.
	Distinct int
	// Merged: Text is a merge, and no head holds this text.
	Merged bool
	// Warnings say why that merge may mean something else than its versions.
	Warnings []string
	// Latest is the last edit: the head with the longest chain of ancestors, and of equal
	// ones the head with the greater hash. Nil without heads.
	Latest *storage.Commit
}

// Omitted returns how many versions of a conflict are not in Versions.
func (v *View) Omitted() int {
	if !v.Conflict {
		return 0
	}
	return v.Distinct - len(v.Versions)
}

// Clean reports whether the page is not in conflict.
func (v *View) Clean() bool { return !v.Conflict }

// Commit returns the commit that holds the whole page. It is nil for a merge, a conflict
// and a page without heads.
func (v *View) Commit() *storage.Commit {
	if v.Merged || v.Conflict {
		return nil
	}
	return v.Latest
}

// TextCommit returns the commit that holds Text. It is nil for a merge and for a page
// without heads.
func (v *View) TextCommit() *storage.Commit {
	for _, version := range v.Versions {
		if !version.Deleted {
			return version.Commit // the page is in conflict
		}
	}
	return v.Commit()
}

// Newest returns the last version of a conflict by the clocks of the authors. Otherwise it
// returns Latest, which does not depend on clocks.
func (v *View) Newest() *storage.Commit {
	newest := v.Latest
	for i, version := range v.Versions {
		if i == 0 || version.Commit.Author.Time > newest.Author.Time {
			newest = version.Commit
		}
	}
	return newest
}

// isPageKind reports whether commits of kind k are texts or deletions of a page.
func isPageKind(k storage.Kind) bool { return k == storage.KindPage || k == storage.KindDelete }

// ViewOf computes the view of a set of heads. The order of heads and repeats among them make
// no difference. Commits that are neither a text nor a deletion of a page are ignored.
// It follows the merge rules alone; the pages of a [Service] may have further warnings.
func ViewOf(ctx context.Context, g Graph, heads []storage.Hash) (*View, error) {
	heads = sortedSet(heads)
	v := &View{Heads: heads}
	if len(heads) == 1 {
		return v, v.single(g)
	}
	versions, err := v.group(g)
	if err != nil || len(versions) == 0 {
		return v, err
	}
	if v.Distinct == 1 {
		v.Live, v.Text = !versions[0].Deleted, versions[0].Text
		return v, nil
	}
	if err := v.merge(ctx, g, versions); err != nil {
		return nil, err
	}
	return v, nil
}

// single fills in the view of one head.
func (v *View) single(g Graph) error {
	c, err := g.Commit(v.Heads[0])
	if err != nil {
		return fmt.Errorf("read head %s: %w", v.Heads[0], err)
	}
	if !isPageKind(c.Kind) {
		return nil
	}
	v.Latest, v.Distinct = c, 1
	if c.Kind == storage.KindDelete {
		return nil
	}
	v.Live = true
	v.Text, err = textOf(g, c)
	return err
}

func sortedSet(heads []storage.Hash) []storage.Hash {
	if slices.IsSortedFunc(heads, storage.Hash.Compare) && len(slices.Compact(slices.Clone(heads))) == len(heads) {
		return heads
	}
	heads = slices.Clone(heads)
	slices.SortFunc(heads, storage.Hash.Compare)
	return slices.Compact(heads)
}

// identity identifies a version by its text. A deletion differs from an empty text.
type identity struct {
	deleted bool
	erased  bool
	text    [sha256.Size]byte
}

// group puts heads with equal texts together, in order of hashes, and finds the latest head.
// It returns at most MaxShown versions with at most maxVersionBytes. Each further head counts
// as one version. Ignored heads stay in v.Heads, because an edit still names them as parents.
func (v *View) group(g Graph) ([]Version, error) {
	var versions []Version
	index := map[identity]int{}
	left := maxVersionBytes
	leaveOut := func(c *storage.Commit) {
		if v.Distinct++; len(versions)+len(v.LeftOut) < MaxShown {
			v.LeftOut = append(v.LeftOut, c)
		}
	}
	for _, h := range v.Heads {
		c, err := g.Commit(h)
		if err != nil {
			return nil, fmt.Errorf("read head %s: %w", h, err)
		}
		if !isPageKind(c.Kind) {
			continue
		}
		if v.Latest == nil || cmp.Or(cmp.Compare(c.Generation, v.Latest.Generation), c.Hash.Compare(v.Latest.Hash)) > 0 {
			v.Latest = c
		}
		version := Version{Commit: c, Heads: []storage.Hash{h}, Deleted: c.Kind == storage.KindDelete}
		if len(versions) == MaxShown || left < 0 {
			leaveOut(c) // without reading the text
			continue
		}
		if version.Text, err = textOf(g, c); err != nil {
			return nil, err
		}
		id := identity{version.Deleted, c.Erased && !version.Deleted, sha256.Sum256(version.Text)}
		if i, known := index[id]; known {
			versions[i].Heads = append(versions[i].Heads, h)
			continue
		}
		if left -= len(version.Text); left < 0 {
			leaveOut(c)
			continue
		}
		index[id] = len(versions)
		versions = append(versions, version)
	}
	v.Distinct += len(versions)
	return versions, nil
}

// merge sets the text of v to a merge of the versions, or marks v as a conflict.
func (v *View) merge(ctx context.Context, g Graph, versions []Version) error {
	v.Live = true
	lacksText := slices.ContainsFunc(versions, func(x Version) bool { return x.Deleted || x.Commit.Erased })
	if !lacksText && len(versions) == v.Distinct {
		var warnings []string
		m := newMerger(ctx, g)
		m.onClean = func(step mergecheck.Merge) { warnings = mergecheck.Add(warnings, mergecheck.Warnings(step)...) }
		text, clean, err := m.mergeAll(versions)
		if err != nil {
			return err
		}
		if clean {
			v.Text, v.Merged, v.Warnings = text, true, warnings
			return nil
		}
	}
	v.Conflict = true
	v.Versions = versions
	for _, version := range v.Versions {
		if !version.Deleted {
			v.Text = version.Text
			break
		}
	}
	return nil
}

// textOf returns the text of a commit, nothing for a delete, and a mark for an erased one.
func textOf(g Graph, c *storage.Commit) ([]byte, error) {
	if c.Kind != storage.KindPage {
		return nil, nil
	}
	if c.Erased {
		return []byte(format.ErasedMark), nil
	}
	text, err := g.Content(c.Hash)
	if err != nil {
		return nil, fmt.Errorf("read text of %s: %w", c.Hash, err)
	}
	return text, nil
}
