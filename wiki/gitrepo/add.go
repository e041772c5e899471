package gitrepo

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"

	"github.com/erwik/erwik/storage/format"
)

// open is a commit whose parents are being added.
type open struct {
	commit
	text    []byte
	parents []format.Hash
	seen    int
}

func (c *Change) open(h format.Hash) (*open, error) {
	text, err := c.read(h, Commit)
	if err != nil {
		return nil, fmt.Errorf("commit %s: %w", h, err)
	}
	o := &open{text: text}
	o.hash = h
	head, _, _ := strings.Cut(string(text), "\n\n")
	for line := range strings.Lines(head) {
		key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		var err error
		switch {
		case key == "tree" && o.tree.IsZero():
			o.tree, err = format.ParseHash(value)
		case key == "parent":
			var parent format.Hash
			parent, err = format.ParseHash(value)
			o.parents = append(o.parents, parent)
		case key == "committer":
			if fields := strings.Fields(value[strings.LastIndexByte(value, '>')+1:]); len(fields) > 0 {
				o.time, err = strconv.ParseInt(fields[0], 10, 64)
			}
		}
		if err != nil || len(o.parents) > format.MaxParents {
			return nil, fmt.Errorf("%w: commit %s", ErrObject, h)
		}
	}
	return o, nil
}

// Add adds a commit that follows the tip, and its unknown ancestors. It fails if an object is
// missing.
func (c *Change) Add(tip format.Hash) error {
	if _, known := c.number(tip); known {
		return nil
	}
	o, err := c.open(tip)
	if err != nil {
		return err
	}
	for stack := []*open{o}; len(stack) > 0; {
		o := stack[len(stack)-1]
		if o.seen < len(o.parents) {
			parent := o.parents[o.seen]
			o.seen++
			if _, known := c.number(parent); !known {
				next, err := c.open(parent)
				if err != nil {
					return err
				}
				stack = append(stack, next)
			}
			continue
		}
		stack = stack[:len(stack)-1]
		if _, known := c.number(o.hash); known {
			continue // two children have asked for it
		}
		if err := c.append(o); err != nil {
			return fmt.Errorf("commit %s: %w", o.hash, err)
		}
	}
	return nil
}

// append adds a commit whose parents are known.
func (c *Change) append(o *open) error {
	n := uint32(len(c.commits))
	b := &builder{c: c, number: n, gone: make(map[format.Hash]bool)}
	same := false
	var trees []format.Hash
	for _, h := range o.parents {
		p, _ := c.number(h)
		o.commit.parents = append(o.commit.parents, p)
		trees = append(trees, c.commits[p].tree)
		same = same || c.commits[p].tree == o.tree
	}
	if err := b.add(o.hash, Object{Kind: Commit, Data: o.text}, format.Hash{}); err != nil {
		return err
	}
	if !same {
		w := walker{c: c, seen: b.note, file: b.file, folder: b.folder}
		if err := w.compare("", o.tree, trees); err != nil {
			return err
		}
	}
	head := append(append([]byte{}, o.hash[:]...), o.tree[:]...)
	head = binary.BigEndian.AppendUint64(head, uint64(o.time))
	for _, p := range o.commit.parents {
		head = binary.BigEndian.AppendUint32(head, p)
	}
	c.Batch.Set(commitKey('c', n), head)
	c.Batch.Set(commitKey('i', n), b.list())
	c.numbers[o.hash] = n
	c.commits = append(c.commits, o.commit)
	return nil
}
