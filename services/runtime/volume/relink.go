package volume

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
)

// A mount in a working directory has two names, of which one is a link. A program may delete, rename or replace that
// link, and mean the data. This file then does the same to the data, and makes the other name the link. Both names
// are on the volume, so no write waits for this to be durable.

// ReplacedName is the folder that has, for each mount, what it held when its link was last deleted or replaced.
const ReplacedName = AsideName + "/replaced"

// target is the end of the text of a mount's link. It tells that from the program's links, also in a copy of the volume.
func (m workMount) target() string {
	if m.Reversed {
		return "/" + WorkName + "/../" + m.Path
	}
	return "/" + m.inWorkDir()
}

func (d Dir) isLinkTo(m workMount, name string) bool {
	text, _ := os.Readlink(d.Path(name)) // empty for all else
	return strings.HasSuffix(text, m.target())
}

func (d Dir) hasLink(m workMount) bool {
	_, link := m.names()
	return d.isLinkTo(m, link)
}

func (d Dir) link(m workMount) error {
	_, link := m.names()
	if err := os.MkdirAll(d.Path(path.Dir(link)), 0o755); err != nil {
		return err
	}
	return os.Symlink(string(d)+m.target(), d.Path(link))
}

// AreLinked reports whether both names of each mount lead to the same data. It is cheap, and needs no lock.
func (d Dir) AreLinked(mounts []string) bool {
	for _, mount := range mounts {
		place := placeOf(mount)
		if !d.hasLink(workMount{Path: place}) && !d.hasLink(workMount{Path: place, Reversed: true}) {
			return false
		}
	}
	return true
}

// Relink makes [Dir.AreLinked] true, and returns the mounts that it has changed. The program may run meanwhile.
func (d Dir) Relink() (changed []string, err error) {
	_, changed, err = d.relink()
	return changed, err
}

func (d Dir) relink() (s workState, changed []string, err error) {
	s, _, err = d.readWork()
	if err != nil || !s.Linked {
		return s, nil, err
	}
	if err := d.remakeLinks(s); err != nil {
		return s, nil, err
	}
	for i, m := range s.Mounts {
		if d.hasLink(m) {
			continue
		}
		if s.Mounts[i], err = d.reverse(m); err != nil {
			return s, nil, fmt.Errorf("--mount %s: %w", m.Path, err)
		}
		changed = append(changed, m.Path)
	}
	if err := d.noteDeleted(s); err != nil || len(changed) == 0 {
		return s, nil, err
	}
	if err := d.syncAbove(s); err != nil {
		return s, nil, err
	}
	return s, changed, d.writeWork(s)
}

// remakeLinks puts back those that have gone with the whole working directory. Nobody has meant their data by that.
func (d Dir) remakeLinks(s workState) error {
	if !d.isAbsent(WorkName) {
		return nil
	}
	for _, m := range s.Mounts {
		if !m.Reversed {
			continue
		}
		if err := d.link(m); err != nil {
			return err
		}
	}
	return nil
}

// reverse makes a link of the name that has the data.
func (d Dir) reverse(m workMount) (workMount, error) {
	reversed := workMount{Path: m.Path, Reversed: !m.Reversed}
	if d.hasLink(reversed) { // a crash came before the note of it
		return reversed, nil
	}
	if data, _ := m.names(); !d.isAbsent(data) {
		place := d.placeOfLink(m)
		for _, suffix := range d.present(place) {
			if err := removeAll(d.Path(place + suffix)); err != nil {
				return m, err
			}
		}
		if err := d.renameWithJournals(data, place); err != nil {
			return m, err
		}
	}
	return reversed, d.link(reversed)
}

// placeOfLink returns the name that a program has given to the link of a mount, or else one below [ReplacedName].
func (d Dir) placeOfLink(m workMount) string {
	data, _ := m.names()
	place := path.Join(ReplacedName, m.Path)
	fs.WalkDir(os.DirFS(string(d)), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil: // the program is at work
		case entry.IsDir() && name == data:
			return fs.SkipDir
		case entry.Type() == fs.ModeSymlink && name != data && d.isLinkTo(m, name):
			place = name
			return fs.SkipAll
		}
		return nil
	})
	return place
}

// noteDeleted keeps the source from seeding a mount again. A folder that has vanished from $DATA_DIR, or along with
// the working directory, counts as lost instead if the program does not know that place: a person has removed it.
func (d Dir) noteDeleted(s workState) error {
	before := d.lines(deletedName)
	deleted := slices.Clone(before)
	for _, m := range s.Mounts {
		deleted = slices.DeleteFunc(deleted, func(place string) bool { return place == m.Path })
		data, _ := m.names()
		viaDataDir := d.isAbsent(WorkName) || m.Reversed && slices.Contains(d.mounts(), m.Path+"/")
		if d.isAbsent(data) && (!viaDataDir || s.UsesDataDir) {
			deleted = append(deleted, m.Path)
		}
	}
	if slices.Equal(deleted, before) {
		return nil
	}
	return d.writeLines(deletedName, deleted)
}
