package gitrepo

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage/format"
)

// File is a new state of a file.
type File struct {
	Path string
	Blob format.Hash // zero: it is deleted
	Mode string      // empty: an existing file keeps its mode
}

// ChangeFiles stages the tree that has some files changed. Where a
// file and a folder have the same name, the folder stays; git allows only one of them. emptied
// lists the folders that have disappeared.
func (c *Change) ChangeFiles(tree format.Hash, files []File) (now format.Hash, emptied []string, err error) {
	now, err = c.changeFolder("", tree, files, &emptied)
	if now.IsZero() {
		now = c.Put(Tree, nil)
	}
	slices.Sort(emptied)
	return now, emptied, err
}

// slot is a name in a folder. While it is changed, a file and a folder can have it.
type slot struct {
	file, folder *Entry
	set          *File  // the file is changed
	below        []File // files in the folder are changed
}

// slotsOf sorts changed files by their first part after prefix, and finds the entries there.
func slotsOf(prefix string, tree []byte, files []File) (map[string]*slot, error) {
	slots := make(map[string]*slot)
	for i := range files {
		name, _, inside := strings.Cut(files[i].Path[len(prefix):], "/")
		s := slots[name]
		if s == nil {
			s = &slot{}
			slots[name] = s
		}
		if inside {
			s.below = append(s.below, files[i])
		} else {
			s.set = &files[i]
		}
	}
	for len(tree) > 0 {
		e, err := ParseEntry(tree)
		if err != nil {
			return nil, err
		}
		if s := slots[string(e.Name)]; s != nil && e.IsFolder() {
			s.folder = &e
		} else if s != nil {
			s.file = &e
		}
		tree = tree[e.Size:]
	}
	return slots, nil
}

// changeFolder returns the changed tree of a folder, or zero if it has become empty. The paths of
// files begin with prefix.
func (c *Change) changeFolder(prefix string, tree format.Hash, files []File, emptied *[]string) (now format.Hash, err error) {
	text, err := c.read(tree, Tree)
	if err != nil {
		return now, fmt.Errorf("folder %q: %w", prefix, err)
	}
	slots, err := slotsOf(prefix, text, files)
	if err != nil {
		return now, fmt.Errorf("folder %q: %w", prefix, err)
	}
	for name, s := range slots {
		switch {
		case s.set == nil:
		case s.set.Blob.IsZero():
			s.file = nil
		case s.file == nil:
			s.file = &Entry{Mode: cmp.Or(s.set.Mode, ModeFile), Name: []byte(name), Hash: s.set.Blob}
		default:
			s.file = &Entry{Mode: cmp.Or(s.set.Mode, s.file.Mode), Name: []byte(name), Hash: s.set.Blob}
		}
		if len(s.below) == 0 {
			continue
		}
		var old format.Hash
		if s.folder != nil {
			old = s.folder.Hash
		}
		h, err := c.changeFolder(prefix+name+"/", old, s.below, emptied)
		if err != nil {
			return now, err
		}
		if s.folder = nil; !h.IsZero() {
			s.folder = &Entry{Mode: ModeFolder, Name: []byte(name), Hash: h}
		} else if !old.IsZero() {
			*emptied = append(*emptied, prefix+name)
		}
	}
	if out := mergeSlots(text, slots); len(out) > 0 {
		now = c.Put(Tree, out)
	}
	return now, nil
}

// mergeSlots returns a tree with changed slots.
func mergeSlots(tree []byte, slots map[string]*slot) []byte {
	var changed []*Entry
	for _, s := range slots {
		switch {
		case s.folder != nil:
			changed = append(changed, s.folder)
		case s.file != nil:
			changed = append(changed, s.file)
		}
	}
	slices.SortFunc(changed, CompareEntries)
	out := make([]byte, 0, len(tree)+len(changed)*64)
	for len(tree) > 0 {
		e, err := ParseEntry(tree)
		if err != nil {
			break // slotsOf has read it already
		}
		for len(changed) > 0 && CompareEntries(changed[0], &e) < 0 {
			out = appendEntry(out, changed[0].Mode, changed[0].Name, changed[0].Hash)
			changed = changed[1:]
		}
		if slots[string(e.Name)] == nil {
			out = append(out, tree[:e.Size]...)
		}
		tree = tree[e.Size:]
	}
	for _, e := range changed {
		out = appendEntry(out, e.Mode, e.Name, e.Hash)
	}
	return out
}
