package volume

import (
	"archive/tar"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/erwik/erwik/storage/datadir"
)

const (
	// movedName is the file of [Dir.NoteMove].
	movedName = OwnPrefix + "moved"
	// incomingPrefix begins the name of the folder into which a volume moves.
	incomingPrefix = ".incoming."
)

// NoteMove says that a directory holds only what a move with some number has copied, until [Dir.ForgetMove].
func (d Dir) NoteMove(number int) error {
	return d.writeLines(movedName, []string{strconv.Itoa(number)})
}

// Leftovers returns the place in which those travel with a move.
func (d Dir) Leftovers() Leftovers { return Leftovers(d.Path(OwnPrefix + "stray")) }

// ForgetMove must precede the start of a program.
func (d Dir) ForgetMove() error {
	if err := d.Leftovers().Remove(); err != nil {
		return err
	}
	if d.isAbsent(movedName) {
		return nil
	}
	return cmp.Or(os.Remove(d.Path(movedName)), datadir.SyncDir(nil, string(d)))
}

// lastMove returns 0 in doubt.
func (d Dir) lastMove() int {
	number, _ := strconv.Atoi(strings.Join(d.lines(movedName), ""))
	return number
}

// Receive unpacks what [Folder.Pack] writes. If that is read to its end without an error, and is on the disk, it
// calls accept, which may [Folder.Install] the copy. Calls for one service must not overlap.
func (f Folder) Receive(service string, from io.Reader, accept func(Dir) error) error {
	incoming := f.Path(incomingPrefix + service)
	if err := cmp.Or(removeAll(incoming), os.MkdirAll(incoming, 0o700)); err != nil {
		return err
	}
	defer removeAll(incoming)
	root, err := os.OpenRoot(incoming)
	if err != nil {
		return err
	}
	defer root.Close()
	name, err := extract(tar.NewReader(from), root)
	if err != nil {
		return err
	}
	if _, err := io.Copy(io.Discard, from); err != nil {
		return err
	}
	if name != service {
		return fmt.Errorf("it is the volume of %.70q", name)
	}
	return accept(Dir(filepath.Join(incoming, service)))
}

// Install makes a received copy the directory of a service, in place of any other.
func (f Folder) Install(service string, received Dir) error {
	replaced := filepath.Join(filepath.Dir(string(received)), removedPrefix) // Receive deletes it
	if err := os.Rename(f.Path(service), replaced); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err := os.Rename(string(received), f.Path(service)); err != nil {
		return err
	}
	return f.sync()
}

// RemoveUnfinished deletes what a crash has left of moves and removals. None may be under way.
func (f Folder) RemoveUnfinished() (err error) {
	entries, _ := os.ReadDir(string(f)) // Findings reports a failure
	for _, entry := range entries {
		if name := entry.Name(); strings.HasPrefix(name, incomingPrefix) || strings.HasPrefix(name, removedPrefix) {
			err = errors.Join(err, removeAll(f.Path(name)))
		}
	}
	return err
}
