package gitsource

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/go-git/go-git/v5/plumbing"
)

// change is the change of one file by a commit, compared with its first parent.
type change struct {
	file int32
	now  content
}

// content identifies a text and its mode.
type content struct {
	blob       plumbing.Hash
	executable bool
}

var (
	gone  = content{}                 // the file does not exist, or is not a page
	unfit = content{executable: true} // the text cannot be a page
)

// findChanges compares each commit with its first parent. It begins with the newest,
// because git packs trees in this order.
func (p *Plan) findChanges(ctx context.Context, step func(done, total int)) error {
	f := &differ{d: &p.source.db}
	f.found = func(path []byte, now *treeEntry) error {
		n := p.files.get(path)
		c, mayBePage, err := p.contentOf(n, now)
		if err == nil && mayBePage {
			p.changes = append(p.changes, change{n, c})
		}
		return err
	}
	for i := len(p.commits) - 1; i >= 0; i-- {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if i%64 == 0 {
			step(len(p.commits)-i, len(p.commits))
		}
		c := &p.commits[i]
		c.first = int32(len(p.changes))
		old := plumbing.ZeroHash
		if len(c.parents) > 0 {
			old = p.commits[c.parents[0]].tree
		}
		if err := f.compare(old, c.tree); err != nil {
			return fmt.Errorf("commit %s: %w", c.hash, err)
		}
	}
	return nil
}

// readTip lists the other files of the newest commit, and counts its Markdown files that
// cannot be pages.
func (p *Plan) readTip() error {
	d := &p.source.db
	f := &differ{d: d, found: func(path []byte, now *treeEntry) error {
		switch x := &p.files.all[p.files.get(path)]; {
		case now.mode == "120000" || now.mode == "160000":
			return nil
		case x.skip == skipOther:
			p.others = append(p.others, File{x.path, now.hash})
			return nil
		case x.skip != "":
			p.lost++
			return nil
		}
		reason, err := d.skipBlob(now.hash)
		if reason != "" {
			p.lost++
		}
		return err
	}}
	return f.compare(plumbing.ZeroHash, p.commits[len(p.commits)-1].tree)
}

// changesOf returns the changes of commit i, in git's order of names.
func (p *Plan) changesOf(i int32) []change {
	end := int32(len(p.changes))
	if i > 0 {
		end = p.commits[i-1].first
	}
	return p.changes[p.commits[i].first:end]
}

// contentOf returns the new content of a file, unless its name is not that of a page.
func (p *Plan) contentOf(n int32, now *treeEntry) (c content, mayBePage bool, err error) {
	skip := p.files.all[n].skip
	switch {
	case now == nil:
		return gone, skip == "", nil
	case now.mode == "120000":
		p.files.skip(n, skipLink)
		return gone, true, nil
	case now.mode == "160000":
		p.files.skip(n, skipModule)
		return gone, true, nil
	case skip != "":
		p.files.skip(n, skip)
		return gone, false, nil
	}
	reason, err := p.source.db.skipBlob(now.hash)
	if err != nil {
		return gone, false, fmt.Errorf("%.200q: %w", p.files.all[n].path, err)
	}
	if reason != "" {
		p.files.skip(n, reason)
		return unfit, true, nil
	}
	return content{now.hash, now.mode == "100755"}, true, nil
}

// touched returns the files that a merge may change. Their revisions differ between
// the parents, or the merge itself changed them.
func (p *Plan) touched(c *commit, changed map[int32]content) []int32 {
	all := make(map[int32]bool, len(changed))
	for n := range changed {
		all[n] = true
	}
	for _, other := range c.parents[1:] {
		differences(p.tries[c.parents[0]], p.tries[other], p.height, 0, func(n int32) { all[n] = true })
	}
	return slices.Sorted(maps.Keys(all))
}
