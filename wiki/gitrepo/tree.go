package gitrepo

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/erwik/erwik/storage/format"
)

// ErrObject means that a git object is malformed.
var ErrObject = errors.New("malformed git object")

// The modes of a file, an executable file, a link, a submodule and a folder.
const (
	ModeFile       = "100644"
	ModeExecutable = "100755"
	ModeLink       = "120000"
	ModeSubmodule  = "160000"
	ModeFolder     = "40000"
)

// Entry is an entry of a tree.
type Entry struct {
	Mode string
	Name []byte // a part of the tree
	Hash format.Hash
	Size int // of the entry in the tree, in bytes
}

// IsFolder reports whether the entry is a tree.
func (e *Entry) IsFolder() bool { return e.Mode == ModeFolder || e.Mode == "040000" }

// ParseEntry returns the first entry of a tree.
func ParseEntry(tree []byte) (e Entry, err error) {
	space := bytes.IndexByte(tree[:min(len(tree), 8)], ' ')
	zero := bytes.IndexByte(tree, 0)
	if space <= 0 || zero <= space+1 || len(tree) < zero+21 {
		return e, ErrObject
	}
	switch string(tree[:space]) { // avoids an allocation
	case ModeFile:
		e.Mode = ModeFile
	case ModeFolder:
		e.Mode = ModeFolder
	default:
		e.Mode = string(tree[:space])
	}
	e.Name, e.Hash, e.Size = tree[space+1:zero], format.Hash(tree[zero+1:zero+21]), zero+21
	return e, nil
}

// CompareEntries compares names in git's order, in which the name of a folder ends in a slash.
// Nil comes last.
func CompareEntries(a, b *Entry) int {
	switch {
	case b == nil:
		return -1
	case a == nil:
		return 1
	}
	n := min(len(a.Name), len(b.Name))
	if c := bytes.Compare(a.Name[:n], b.Name[:n]); c != 0 {
		return c
	}
	return int(a.after(n)) - int(b.after(n))
}

func (e *Entry) after(n int) byte {
	if len(e.Name) > n {
		return e.Name[n]
	}
	if e.IsFolder() {
		return '/'
	}
	return 0
}

func appendEntry(b []byte, mode string, name []byte, h format.Hash) []byte {
	b = append(append(b, mode...), ' ')
	b = append(append(b, name...), 0)
	return append(b, h[:]...)
}

// checkOrder returns an error unless a tree is sorted, and has valid names, each once.
func checkOrder(tree []byte) error {
	var last *Entry
	for len(tree) > 0 {
		e, err := ParseEntry(tree)
		if err != nil {
			return err
		}
		if bytes.IndexByte(e.Name, '/') >= 0 {
			return fmt.Errorf("the name %q holds a slash", e.Name)
		}
		if last != nil && (CompareEntries(last, &e) >= 0 || bytes.Equal(last.Name, e.Name)) {
			return errors.New("a folder is not sorted, or has a name twice")
		}
		last, tree = &e, tree[e.Size:]
	}
	return nil
}

// difference is a difference between two trees, at one name.
type difference struct {
	name     string
	old, new *Entry // nil: the tree has no such entry
}

func (d *difference) folder() bool {
	if d.new != nil {
		return d.new.IsFolder()
	}
	return d.old.IsFolder()
}

func (d *difference) oldHash() (h format.Hash) {
	if d.old != nil {
		h = d.old.Hash
	}
	return h
}

func (d *difference) newHash() (h format.Hash) {
	if d.new != nil {
		h = d.new.Hash
	}
	return h
}

// compareTrees walks two sorted trees side by side. It returns their differences, and the delta that
// makes new from old. This takes microseconds per 1,000 entries; a general search for a delta takes
// milliseconds.
func compareTrees(old, new []byte) (delta []byte, all []difference, err error) {
	d := newDelta(len(old), len(new))
	a, b := old, new
	for len(a) > 0 || len(b) > 0 {
		if zero := bytes.IndexByte(b, 0); zero >= 0 && len(a) >= zero+21 && len(b) >= zero+21 && bytes.Equal(a[:zero+21], b[:zero+21]) {
			d.copy(len(old)-len(a), zero+21)
			a, b = a[zero+21:], b[zero+21:]
			continue
		}
		var x, y *Entry
		if len(a) > 0 {
			e, err := ParseEntry(a)
			if err != nil {
				return nil, nil, err
			}
			x = &e
		}
		if len(b) > 0 {
			e, err := ParseEntry(b)
			if err != nil {
				return nil, nil, err
			}
			y = &e
		}
		switch order := CompareEntries(x, y); {
		case order < 0:
			y = nil
		case order > 0:
			x = nil
		}
		if y == nil {
			all = append(all, difference{string(x.Name), x, nil})
		} else {
			all = append(all, difference{string(y.Name), x, y})
			if head := y.Size - 20; x != nil && x.Size == y.Size && bytes.Equal(a[:head], b[:head]) {
				d.copy(len(old)-len(a), head)
				d.insert(b[head:y.Size])
			} else {
				d.insert(b[:y.Size])
			}
			b = b[y.Size:]
		}
		if x != nil {
			a = a[x.Size:]
		}
	}
	return d.bytes(), all, nil
}

// find returns the hash of an entry that is, or is not, a folder. It is zero if there is none.
func find(tree []byte, name string, folder bool) (h format.Hash) {
	for len(tree) > 0 {
		e, err := ParseEntry(tree)
		if err != nil {
			return h
		}
		if string(e.Name) == name && e.IsFolder() == folder {
			return e.Hash
		}
		tree = tree[e.Size:]
	}
	return h
}
