package folder

import (
	"cmp"
	"context"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/internal/similar"
	"github.com/erwik/erwik/wiki/page"
)

const (
	// maxOrigins is how many vanished files of its name a new file is compared with, and how many of any name.
	maxOrigins = 32
	// While files of more than maxDeparted names are gone, an edited file is recognised only by its name.
	maxDeparted = 1000
)

// linkFolders matches the start of a link and the folders in its target.
var linkFolders = regexp.MustCompile(`(\[\[|\]\(|\]: |(?:src|href)=")[^\]|)"\n]*/`)

// findOrigin returns the vanished file of which a new file is the renamed version. Its baseline is
// nil if there is none.
func (f *Folder) findOrigin(ctx context.Context, c *compared) (filed, error) {
	if o := f.vanished(c, f.baselines.heldAt(c.shown.git)); o.baseline != nil {
		return o, nil
	}
	equal := func(sameName bool) (o filed) {
		if c.disk.size > 0 && f.baselines.hasSum(c.disk.sum) {
			for _, git := range f.baselines.paths(func(n *baseline) bool {
				return n.Sum == c.disk.sum && (path.Base(n.File) == path.Base(c.baseline.File)) == sameName
			}) {
				if o = f.vanished(c, git); o.baseline != nil {
					break
				}
			}
		}
		return o
	}
	if o := equal(true); o.baseline != nil {
		return o, nil
	}
	if o, err := f.similarOrigin(ctx, c, f.departedNamed(path.Base(c.shown.git))); o.baseline != nil || err != nil {
		return o, err
	}
	if o := equal(false); o.baseline != nil {
		return o, nil
	}
	return f.similarOrigin(ctx, c, append(f.departedPages(), f.baselines.heldPaths()...))
}

// departedNamed returns the git paths with a last segment whose files may have moved.
func (f *Folder) departedNamed(name string) []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Collect(maps.Keys(f.departed[name]))
}

// departedPages returns the git paths of all pages whose files may have moved, or none if they are too many.
func (f *Folder) departedPages() (paths []string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.departed) > maxDeparted {
		return nil
	}
	for name, departed := range f.departed {
		if strings.HasSuffix(name, storage.PageSuffix) {
			paths = slices.AppendSeq(paths, maps.Keys(departed))
		}
	}
	return paths
}

// vanished returns the baseline of a path if its file is gone and of the same kind as c.
func (f *Folder) vanished(c *compared, git string) filed {
	if n := f.baselines.get(git); n != nil && n.known() && (&shown{git: git}).isPage() == c.shown.isPage() {
		if d, err := f.locate(c.root, n.File); err == nil && !d.there {
			return filed{n, git}
		}
	}
	return filed{}
}

// similarOrigin finds among some git paths a page that moved and was edited on the way, as happens
// when an editor rewrites links.
func (f *Folder) similarOrigin(ctx context.Context, c *compared, candidates []string) (best filed, err error) {
	if !c.shown.isPage() || len(candidates) == 0 {
		return best, nil
	}
	text, err := c.disk.text()
	if err != nil {
		return best, err
	}
	to := c.shown.git
	slices.SortFunc(candidates, func(a, b string) int {
		return cmp.Or(commonSuffix(b, to)-commonSuffix(a, to), cmp.Compare(a, b))
	})
	highest := 0.0
	for _, git := range candidates[:min(len(candidates), maxOrigins)] {
		o := f.vanished(c, git)
		if o.baseline == nil {
			continue
		}
		old, err := page.ViewOf(ctx, f.cfg.Store, o.Heads)
		if err != nil {
			return filed{}, err
		}
		score := similar.Score(linkFolders.ReplaceAllString(string(old.Text), "$1"), linkFolders.ReplaceAllString(string(text), "$1"))
		if score >= similar.Threshold && score > highest {
			best, highest = o, score
		}
	}
	return best, nil
}

// depart notes that a file may have left its place, before the file that it became is compared.
func (f *Folder) depart(git string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	name := path.Base(git)
	if f.departed[name] == nil {
		f.departed[name] = map[string]bool{}
	}
	f.departed[name][git] = true
}

func commonSuffix(a, b string) (n int) {
	for n < min(len(a), len(b)) && a[len(a)-1-n] == b[len(b)-1-n] {
		n++
	}
	return n
}
