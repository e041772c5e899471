package gitrepo

import (
	"fmt"
	"strings"

	"github.com/erwik/erwik/storage/format"
)

// maxDepth bounds the nesting of folders.
const maxDepth = 500

// Edit is a change of a file.
type Edit struct {
	Commit format.Hash
	Path   string
	Mode   string      // empty if the file is deleted
	Blob   format.Hash // zero if the file is deleted
}

// Edits calls fn with the edits of all commits after another one, parents first. Only what a commit
// changes itself counts: a merge that takes a file from one of its parents does not edit it.
func (c *Change) Edits(after format.Hash, fn func(Edit) error) error {
	first := 0
	if n, found := c.number(after); found {
		first = int(n) + 1
	}
	for i := first; i < len(c.commits); i++ {
		var trees []format.Hash
		for _, p := range c.commits[i].parents {
			trees = append(trees, c.commits[p].tree)
		}
		if err := c.edits(c.commits[i].hash, c.commits[i].tree, trees, fn); err != nil {
			return fmt.Errorf("commit %s: %w", c.commits[i].hash, err)
		}
	}
	return nil
}

// Differences calls fn with each file that differs between two trees. Edit.Commit is zero.
func (c *Change) Differences(old, now format.Hash, fn func(Edit) error) error {
	return c.edits(format.Hash{}, now, []format.Hash{old}, fn)
}

func (c *Change) edits(commit, tree format.Hash, olds []format.Hash, fn func(Edit) error) error {
	w := walker{c: c, strict: true, file: func(path string, d *difference, _ format.Hash) error {
		e := Edit{Commit: commit, Path: path, Blob: d.newHash()}
		if d.new != nil {
			e.Mode = d.new.Mode
		}
		return fn(e)
	}}
	return w.compare("", tree, olds)
}

// walker visits new files and folders of a tree: no other tree has the same at the same place.
type walker struct {
	c      *Change
	strict bool // a tree that is not sorted is an error
	// seen gets all differences of a folder from that of the first tree.
	seen func([]difference)
	// file gets a new or deleted file. before is the blob of the first tree there, or zero.
	file func(path string, d *difference, before format.Hash) error
	// folder gets a new folder after all that is below it.
	folder func(tree format.Hash, text []byte, before format.Hash) error
}

// compare visits a tree. A path that is not empty ends in a slash.
func (w *walker) compare(path string, tree format.Hash, olds []format.Hash) error {
	if strings.Count(path, "/") > maxDepth {
		return fmt.Errorf("folders are nested more than %d deep", maxDepth)
	}
	text, err := w.c.read(tree, Tree)
	if err == nil && w.strict {
		err = checkOrder(text)
	}
	texts := make([][]byte, max(len(olds), 1))
	for i := 0; i < len(olds) && err == nil; i++ {
		texts[i], err = w.c.read(olds[i], Tree)
	}
	var all []difference
	if err == nil {
		_, all, err = compareTrees(texts[0], text)
	}
	if err != nil {
		return fmt.Errorf("folder %q: %w", path, err)
	}
	if w.seen != nil {
		w.seen(all)
	}
	for i := range all {
		if err := w.difference(path, &all[i], texts[1:]); err != nil {
			return err
		}
	}
	if w.folder == nil || tree.IsZero() {
		return nil
	}
	var before format.Hash
	if len(olds) > 0 {
		before = olds[0]
	}
	return w.folder(tree, text, before)
}

func (w *walker) difference(path string, d *difference, others [][]byte) error {
	olds, now := []format.Hash{d.oldHash()}, d.newHash()
	for _, other := range others {
		h := find(other, d.name, d.folder())
		if h == now {
			return nil // taken over from a parent
		}
		olds = append(olds, h)
	}
	if d.folder() {
		return w.compare(path+d.name+"/", now, olds)
	}
	return w.file(path+d.name, d, olds[0])
}
