package folder

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/erwik/erwik/internal/lib/filesize"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/page"
)

// checksum is the SHA-256 of the bytes of a file.
type checksum [sha256.Size]byte

// start returns the first bytes as a number.
func (s checksum) start() uint64 { return binary.BigEndian.Uint64(s[:]) }

// MarshalText writes hex digits.
func (s checksum) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, s[:]), nil }

// UnmarshalText reads hex digits.
func (s *checksum) UnmarshalText(text []byte) error {
	if hex.DecodedLen(len(text)) != len(s) {
		return errors.New("folder: a checksum has 64 hex digits")
	}
	_, err := hex.Decode(s[:], text)
	return err
}

// diskFile is a file as it was read.
type diskFile struct {
	there bool
	dir   bool   // a folder has its name
	raw   []byte // of a page, or a small attachment
	sum   checksum
	size  int64
	time  int64 // modification time in nanoseconds
}

// errChanged: the file changed while it was read or replaced. Read it again.
var errChanged = errors.New("folder: the file is being written")

// unfitError is a file or page that cannot be on the other side. A user has to change it.
type unfitError struct {
	why       string
	advice    string // may be empty
	isRoutine bool   // only doctor lists it, since each scan would log it again
	mayPass   bool   // the reason can end without a change of the file or the page
}

func (e *unfitError) Error() string { return e.why }

var (
	errInUse    = &unfitError{why: "another program has the file open", advice: "close it there; it is tried again"}
	errRestless = &unfitError{
		why:    "the file keeps changing, or its disk refuses to replace it",
		advice: "stop the program that writes it, or rename it; it is tried again",
	}
)

func unfit(format string, a ...any) error { return &unfitError{why: fmt.Sprintf(format, a...)} }

// peek is root.Lstat in one system call, where that opens each directory on the way. It follows links above the file, so
// its answer may only be a reason to leave a file alone.
func peek(root *os.Root, file string) (fs.FileInfo, error) {
	return os.Lstat(filepath.Join(root.Name(), file))
}

// look returns a file without its content.
func look(root *os.Root, file string) (*diskFile, error) {
	for _, dir := range parents(file) {
		if info, err := peek(root, dir); err == nil && info.Mode()&fs.ModeSymlink != 0 {
			return nil, unfit("the folder %s is a link; links are not followed", dir)
		}
	}
	info, err := root.Lstat(file)
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ENOTDIR): // a file may replace its folder
		return &diskFile{}, nil
	case err != nil:
		return nil, err
	case info.Mode()&fs.ModeSymlink != 0:
		return nil, unfit("it is a link; links are not followed")
	case info.IsDir():
		return &diskFile{dir: true}, nil
	case !info.Mode().IsRegular():
		return nil, unfit("it is not a file")
	}
	return &diskFile{there: true, size: info.Size(), time: info.ModTime().UnixNano()}, nil
}

// maxKept is the size up to which the bytes of an attachment stay in memory until it is saved, so that it is read once.
const maxKept = 256 << 10

// read returns a file with its hash, and a page or small attachment also with its bytes.
func read(root *os.Root, file string, isPage bool) (*diskFile, error) {
	return readChecked(root, file, isPage, func(io.ReaderAt, int64) error { return nil })
}

// readChecked is read for a file whose content must pass a check.
func readChecked(root *os.Root, file string, isPage bool, check func(io.ReaderAt, int64) error) (*diskFile, error) {
	d, err := look(root, file)
	if err != nil || !d.there {
		return d, err
	}
	if isPage && d.size > 2*page.MaxText+3 { // as UTF-16
		return nil, unfit("it has %d bytes; a page has at most %d", d.size, page.MaxText)
	}
	if d.size > filesize.Max {
		return nil, unfit("it has %d bytes; a file has at most %d", d.size, filesize.Max)
	}
	in, err := root.Open(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, errChanged
	}
	if err != nil {
		return nil, err
	}
	defer in.Close()
	if isPage || d.size <= maxKept {
		err = d.keep(in, check)
	} else {
		err = d.hash(in, check)
	}
	if err != nil {
		return nil, err
	}
	after, err := in.Stat()
	if err == nil && (after.Size() != d.size || after.ModTime().UnixNano() != d.time) {
		err = errChanged
	}
	return d, err
}

// keep reads the bytes of a file into d, and checks them.
func (d *diskFile) keep(in io.Reader, check func(io.ReaderAt, int64) error) error {
	d.raw = make([]byte, d.size)
	if _, err := io.ReadFull(in, d.raw); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return errChanged
	} else if err != nil {
		return err
	}
	d.sum = sha256.Sum256(d.raw)
	return check(bytes.NewReader(d.raw), d.size)
}

// hash is keep for a file whose bytes d does not hold.
func (d *diskFile) hash(in *os.File, check func(io.ReaderAt, int64) error) error {
	if err := check(in, d.size); err != nil {
		return err
	}
	sum := sha256.New()
	_, err := io.Copy(sum, in)
	sum.Sum(d.sum[:0])
	return err
}

// text returns the text of a page as it is saved.
func (d *diskFile) text() ([]byte, error) {
	text, err := page.DecodeText(d.raw)
	switch {
	case err != nil:
		return nil, unfit("%v", err)
	case len(text) > page.MaxText:
		return nil, unfit("it has %d bytes; a page has at most %d", len(text), page.MaxText)
	}
	return text, secret.CheckText(text)
}
