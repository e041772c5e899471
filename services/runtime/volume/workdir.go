package volume

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/erwik/erwik/services/runtime/stray"
	"github.com/erwik/erwik/storage/datadir"
)

// A process with mounts has its working directory in its volume. While it runs, each mount is a real file or folder
// there, and $DATA_DIR/PATH is a link to that. Afterwards the mounts are renamed back, so that a deployment, a
// container and a copy all meet one layout. Every step can be repeated after a crash.

const (
	// WorkName is that of the working directory. It has no dot, because servers such as Express refuse to send a
	// file with a hidden folder anywhere in its path.
	WorkName = "erwik-work"
	// workStateName is the file with the [workState]. It is made before the directory, and removed after it.
	workStateName = OwnPrefix + "work"
)

// workState says what a working directory holds of its volume.
type workState struct {
	Mounts []workMount `json:"mounts,omitempty"`
	// Linked says that each mount has had its link, so that a missing one is the program's doing.
	Linked      bool `json:"linked,omitempty"`
	UsesDataDir bool `json:"uses_data_dir,omitempty"` // see [Layout]
	// Checksum guards against a flipped bit, by which a mount would be deleted along with the directory.
	Checksum uint32 `json:"checksum"`
}

// checksum is the CRC-32 of the state as JSON, with 0 in its own place.
func (s workState) checksum() uint32 {
	s.Checksum = 0
	text, _ := json.Marshal(s) // it cannot fail
	return crc32.ChecksumIEEE(text)
}

type workMount struct {
	Path string `json:"path"`
	// Reversed says that the data is at $DATA_DIR/PATH, and the link in the working directory.
	Reversed bool `json:"reversed,omitempty"`
}

func (m workMount) inWorkDir() string { return path.Join(WorkName, m.Path) }

// names returns where the data is, and where the link to it.
func (m workMount) names() (data, link string) {
	if m.Reversed {
		return m.Path, m.inWorkDir()
	}
	return m.inWorkDir(), m.Path
}

func (d Dir) readWork() (s workState, exists bool, err error) {
	text, err := os.ReadFile(d.Path(workStateName))
	if errors.Is(err, fs.ErrNotExist) {
		return s, false, nil
	} else if err != nil {
		return s, false, err
	}
	isOutside := func(m workMount) bool { return !filepath.IsLocal(m.Path) }
	if json.Unmarshal(text, &s) != nil || s.Checksum != s.checksum() || slices.ContainsFunc(s.Mounts, isOutside) {
		return s, true, fmt.Errorf("%s in the volume is damaged; move the mounts from %s over their links, and delete both", workStateName, WorkName)
	}
	return s, true, nil
}

func (d Dir) writeWork(s workState) error {
	s.Checksum = s.checksum()
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return datadir.WriteFile(nil, string(d), workStateName, text)
}

// MakeWorkDir returns the path of an empty working directory. [Dir.RemoveWorkDir] must follow, also after a crash.
func (d Dir) MakeWorkDir() (string, error) {
	if !d.isAbsent(WorkName) {
		return "", fmt.Errorf("the volume has a folder %s of unknown content; move any mounts from there over their links, and rename it", WorkName)
	}
	if err := d.writeWork(workState{}); err != nil {
		return "", err
	}
	return d.Path(WorkName), os.Mkdir(d.Path(WorkName), 0o700)
}

// Layout says how a program gets its mounts.
type Layout struct {
	Mounts []string
	Stay   []string // those that get a link in the working directory instead
	// UsesDataDir says that the program knows that variable, and so may be the one who deletes a folder there.
	UsesDataDir bool
}

// Mount moves mounts into the working directory, where their places and those of their journals must be free.
func (d Dir) Mount(l Layout) error {
	s := workState{UsesDataDir: l.UsesDataDir}
	for _, mount := range l.Mounts {
		s.Mounts = append(s.Mounts, workMount{Path: placeOf(mount), Reversed: slices.Contains(l.Stay, mount)})
	}
	if err := d.syncAbove(s); err != nil { // what the source had in those places must not return
		return err
	}
	if err := d.writeWork(s); err != nil {
		return err
	}
	for i := range s.Mounts {
		if err := d.mount(&s.Mounts[i]); err != nil {
			return fmt.Errorf("--mount %s: %w", l.Mounts[i], err)
		}
	}
	if err := d.syncAbove(s); err != nil {
		return err
	}
	s.Linked = true
	return d.writeWork(s)
}

// mount also leaves in its place what an operator has put on another disk.
func (d Dir) mount(m *workMount) error {
	if _, err := os.Readlink(d.Path(m.Path)); err == nil || m.Reversed {
		m.Reversed = true
		return d.link(*m)
	}
	err := d.renameWithJournals(m.Path, m.inWorkDir())
	m.Reversed = errors.Is(err, syscall.EXDEV) || errors.Is(err, syscall.EBUSY)
	if err != nil && !m.Reversed {
		return err
	}
	return d.link(*m)
}

// Unmount moves the mounts back, and leaves the rest of the working directory.
func (d Dir) Unmount() error {
	s, _, err := d.relink()
	if err != nil || len(s.Mounts) == 0 {
		return err
	}
	s.Linked = false
	if err := d.writeWork(s); err != nil {
		return err
	}
	for _, m := range s.Mounts {
		if err := d.unmount(m); err != nil {
			return fmt.Errorf("--mount %s: %w", m.Path, err)
		}
	}
	if err := d.syncAbove(s); err != nil {
		return err
	}
	return d.writeWork(workState{})
}

func (d Dir) unmount(m workMount) error {
	for _, m.Reversed = range []bool{false, true} {
		if _, link := m.names(); d.isLinkTo(m, link) {
			if err := os.Remove(d.Path(link)); err != nil {
				return err
			}
		}
	}
	return d.renameWithJournals(m.inWorkDir(), m.Path)
}

// RemoveWorkDir unmounts and deletes the working directory, if there is one.
func (d Dir) RemoveWorkDir() error {
	if d.isAbsent(workStateName) {
		return nil
	}
	if err := d.Unmount(); err != nil {
		return err
	}
	if err := cmp.Or(removeAll(d.Path(WorkName)), datadir.SyncDir(nil, string(d))); err != nil {
		return err
	}
	return os.Remove(d.Path(workStateName))
}

// present returns the suffixes of what exists of a mount: the empty one for itself, and those of its journals.
func (d Dir) present(name string) (suffixes []string) {
	if !d.isAbsent(name) {
		suffixes = append(suffixes, "")
	}
	for _, suffix := range stray.Journals() {
		if info, err := os.Lstat(d.Path(name + suffix)); err == nil && info.Mode().IsRegular() {
			suffixes = append(suffixes, suffix)
		}
	}
	return suffixes
}

// renameWithJournals does nothing if nothing is there.
func (d Dir) renameWithJournals(from, to string) error {
	for _, suffix := range d.present(from) {
		if err := os.MkdirAll(d.Path(path.Dir(to)), 0o755); err != nil {
			return err
		}
		if err := os.Rename(d.Path(from+suffix), d.Path(to+suffix)); err != nil {
			return err
		}
	}
	return nil
}

// syncAbove makes both names of each mount durable.
func (d Dir) syncAbove(s workState) (err error) {
	folders := make(map[string]bool)
	for _, m := range s.Mounts {
		for _, name := range []string{m.Path, m.inWorkDir()} {
			for name != "." {
				name = path.Dir(name)
				folders[name] = true
			}
		}
	}
	for folder := range folders {
		if !d.isAbsent(folder) {
			err = errors.Join(err, datadir.SyncDir(nil, d.Path(folder)))
		}
	}
	return err
}
