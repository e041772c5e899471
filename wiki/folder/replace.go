package folder

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/errno"
	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/internal/lib/lazyregexp"
)

// A new file is written under a random name that begins with tempPrefix. When it is complete,
// tempName names it, until the old file is replaced and removed.
const tempPrefix = ".erwik-"

// ownTemp matches both names. Other files with that prefix, such as a backup that is being written, are
// neither read nor removed.
var ownTemp = lazyregexp.New(`(?s)^\.erwik-([0-9a-f]{32}-.+|[2-7]*[A-Za-z][A-Za-z2-7]*~?)$`)

// lateWrites is how long a replaced file is watched. A program that opened it before may
// still write to it.
const lateWrites = 10 * time.Millisecond

// tempName returns a name with the hashes of the new and the old bytes of a file.
func tempName(file string, sum, old checksum) string {
	dir, base := path.Split(file)
	return dir + tempPrefix + hex.EncodeToString(sum[:8]) + hex.EncodeToString(old[:8]) + "-" + base
}

// parseTemp returns what tempName was given, and the hashes in one text. An incomplete file
// has no base.
func parseTemp(name string) (base, sums string) {
	sums, base, _ = strings.Cut(strings.TrimPrefix(name, tempPrefix), "-")
	return base, sums
}

// replacement is a file that is to be written.
type replacement struct {
	file        string
	sum         checksum
	write       func(io.Writer) error
	predecessor string          // the file whose attributes it gets, or ""
	date        time.Time       // zero: the present time
	announce    func(*diskFile) // if not nil, gets the complete file before that has its name
}

// replace writes a file into a directory that exists. It replaces the file that was seen, or
// creates it. If a user changed the file since, that text stays, and the error is
// errChanged.
func replace(log *slog.Logger, root *os.Root, seen *diskFile, r replacement) (*diskFile, error) {
	file, predecessor, sum := r.file, r.predecessor, r.sum
	incomplete := path.Join(path.Dir(file), tempPrefix+rand.Text())
	mode := fs.FileMode(0o666)
	if predecessor != "" {
		mode = 0o600 // until it has the readers of the old file
	}
	written, err := writeTemp(root, incomplete, mode, func(out *os.File) error {
		if predecessor != "" {
			if err := keepAttributes(log, root, predecessor, out); err != nil {
				return err
			}
		}
		if err := r.write(out); err != nil || r.date.IsZero() {
			return err
		}
		if err := root.Chtimes(incomplete, time.Time{}, r.date); err != nil {
			log.Debug("a written file cannot get its date", "file", file, "err", err)
		}
		return nil
	})
	if errors.Is(err, fs.ErrNotExist) { // the file has just gone, or the directory with its last one
		err = errChanged
	}
	if err != nil {
		return nil, errors.Join(err, remove(root, incomplete))
	}
	written.sum = sum
	if r.announce != nil {
		r.announce(written)
	}
	if !seen.there {
		if err := moveNew(root, incomplete, file); err != nil {
			return nil, errors.Join(err, remove(root, incomplete))
		}
		return written, nil
	}
	temp := tempName(file, sum, seen.sum)
	if err := moveNew(root, incomplete, temp); err != nil {
		return nil, errors.Join(&leftError{temp}, err, remove(root, incomplete))
	}
	if err := exchange(root, temp, file); err != nil {
		return nil, errors.Join(err, remove(root, temp))
	}
	<-time.After(lateWrites)
	if same, err := hasSum(root, temp, seen.sum); err != nil || !same {
		return nil, errors.Join(err, giveBack(root, temp, file, sum))
	}
	return written, remove(root, temp)
}

// keepAttributes gives the successor of a file its owner, access list and tags.
func keepAttributes(log *slog.Logger, root *os.Root, file string, successor *os.File) error {
	err := filesys.CopyAttributes(root, file, successor)
	if errors.Is(err, fs.ErrNotExist) || errno.IsUnavailable(err) || errno.IsDiskFull(err) { // a later attempt can keep them
		return err
	}
	if err != nil {
		log.Warn("a rewritten file cannot keep its owner or some attributes", "file", file, "err", err)
	}
	return nil
}

// writeTemp returns the file as it is before anybody else can write to it.
func writeTemp(root *os.Root, temp string, mode fs.FileMode, write func(*os.File) error) (*diskFile, error) {
	out, err := root.OpenFile(temp, os.O_CREATE|os.O_EXCL|os.O_WRONLY, mode)
	if err != nil {
		return nil, err
	}
	err = write(out)
	if err == nil {
		err = out.Sync() // otherwise a power cut can leave an empty file
	}
	written, lookErr := look(root, temp)
	return written, errors.Join(err, lookErr, out.Close())
}

// giveBack puts back what a user wrote while the file was replaced.
func giveBack(root *os.Root, temp, file string, ours checksum) error {
	if err := exchange(root, temp, file); err != nil {
		return errors.Join(&leftError{temp}, err)
	}
	if same, err := hasSum(root, temp, ours); err != nil || !same {
		return errors.Join(&leftError{temp}, err)
	}
	return errors.Join(errChanged, remove(root, temp))
}

// leftError: the file temp may hold a text that a user wrote while a file was replaced.
type leftError struct{ temp string }

func (e *leftError) Error() string { return "folder: written at the same time, see " + e.temp }

// moveAside gives a file with the hash sum a temporary name.
func moveAside(root *os.Root, file string, sum checksum) (temp string, err error) {
	temp = tempName(file, sum, sum)
	err = moveNew(root, file, temp)
	if errors.Is(err, errChanged) {
		err = errors.Join(&leftError{temp}, err)
	}
	return temp, err
}

// removeSeen deletes a file, unless a user changed it since it was seen.
func removeSeen(root *os.Root, file string, seen *diskFile) error {
	temp, err := moveAside(root, file, seen.sum)
	if err != nil {
		return err
	}
	<-time.After(lateWrites)
	if same, err := hasSum(root, temp, seen.sum); err != nil || !same {
		if err := moveNew(root, temp, file); err != nil {
			return errors.Join(&leftError{temp}, err)
		}
		return errors.Join(errChanged, err)
	}
	return remove(root, temp)
}

func hasSum(root *os.Root, file string, sum checksum) (bool, error) {
	d, err := read(root, file, false)
	if errors.Is(err, errChanged) {
		return false, nil
	}
	return err == nil && d.there && d.sum == sum, err
}

func remove(root *os.Root, file string) error {
	if err := root.Remove(file); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
