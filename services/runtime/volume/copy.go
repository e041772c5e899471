package volume

import (
	"archive/tar"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/storage/datadir"
)

// restoredName is the folder in which a restore leaves the archives that Pack has written.
const restoredName = ".restored"

// Pack writes a directory as a tar archive, whose names begin with that of the service. It keeps modes, times, owners
// and symbolic links, and leaves out sockets, pipes and a working directory. Nothing may change the directory meanwhile.
func (f Folder) Pack(ctx context.Context, service string, to io.Writer) error {
	dir := f.Dir(service)
	work, _, err := dir.relink()
	if err == nil && !work.Linked { // a crash may have left the mounts halfway
		err = dir.Unmount()
	}
	if err != nil {
		return err
	}
	out := tar.NewWriter(to)
	err = dir.walk(ctx, func(e entry) error {
		if e.Mode().Type()&^(fs.ModeDir|fs.ModeSymlink) != 0 {
			return nil
		}
		return packEntry(out, e, path.Join(service, e.as))
	})
	if err != nil {
		return err
	}
	return out.Close()
}

func packEntry(out *tar.Writer, e entry, as string) (err error) {
	info := e.FileInfo
	var target string
	if info.Mode()&fs.ModeSymlink != 0 {
		if target, err = e.root.Readlink(e.name); err != nil {
			return err
		}
	}
	header, err := tar.FileInfoHeader(info, target)
	if err != nil {
		return err
	}
	header.Name, header.Format = as, tar.FormatPAX
	if err := out.WriteHeader(header); err != nil || !info.Mode().IsRegular() {
		return err
	}
	file, err := e.root.Open(e.name)
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = io.Copy(out, file)
	return err
}

// ErrPacked means that a volume of a backup stays an archive, because this disk lacks room for it or refuses its names.
var ErrPacked = errors.New("a volume could not be unpacked")

// FinishRestore turns the archives that a restore has left into directories. After a crash, it continues.
func (f Folder) FinishRestore() error {
	archives, err := os.ReadDir(f.Path(restoredName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	var failures []error
	for _, archive := range archives {
		name := f.Path(path.Join(restoredName, archive.Name()))
		if err := f.unpack(name); err != nil {
			failures = append(failures, fmt.Errorf("%w, and stays the tar archive %s: %w", ErrPacked, name, err))
			continue
		}
		if err := os.Remove(name); err != nil {
			return err
		}
	}
	if len(failures) > 0 {
		return errors.Join(failures...)
	}
	return errors.Join(os.Remove(f.Path(restoredName)), datadir.SyncDir(nil, string(f)))
}

// unpack makes a directory appear at once. It leaves one alone that exists.
func (f Folder) unpack(archive string) error {
	file, err := os.Open(archive)
	if err != nil {
		return err
	}
	defer file.Close()
	partial := f.Path(".partial")
	if err := cmp.Or(removeAll(partial), os.Mkdir(partial, 0o700)); err != nil {
		return err
	}
	defer removeAll(partial)
	root, err := os.OpenRoot(partial)
	if err != nil {
		return err
	}
	defer root.Close()
	service, err := extract(tar.NewReader(file), root)
	if err != nil || f.Has(service) {
		return err
	}
	return cmp.Or(os.Rename(path.Join(partial, service), f.Path(service)), datadir.SyncDir(nil, string(f)))
}

// extract unpacks the archive of a volume into root, and returns the name of its service.
func extract(in *tar.Reader, root *os.Root) (service string, err error) {
	service, err = extractAll(in, root)
	if err != nil {
		return "", err
	}
	if info, err := root.Lstat(service); err != nil || !info.IsDir() || strings.ContainsAny(service, "./") {
		return "", errors.New("it does not begin with the folder of a service")
	}
	return service, nil
}

// Extract unpacks a tar archive into the folder dir, with what [Folder.Pack] keeps, and returns its first name.
func Extract(archive io.Reader, dir string) (top string, err error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return "", err
	}
	defer root.Close()
	return extractAll(tar.NewReader(archive), root)
}

func extractAll(in *tar.Reader, root *os.Root) (top string, err error) {
	var folders []*tar.Header
	for {
		h, err := in.Next()
		if err == io.EOF {
			break
		} else if err != nil {
			return "", err
		}
		h.Name = path.Clean(h.Name)
		top = cmp.Or(top, h.Name)
		if h.Typeflag == tar.TypeDir {
			folders = append(folders, h)
		}
		if err := extractEntry(in, root, h); err != nil {
			return "", err
		}
	}
	for _, h := range slices.Backward(folders) { // a folder may be read-only
		dir, err := root.Open(h.Name)
		if err != nil {
			return "", err
		}
		if err := errors.Join(setAttributes(root, h), syncReadOnly(dir), dir.Close()); err != nil {
			return "", err
		}
	}
	return top, nil
}

func extractEntry(in io.Reader, root *os.Root, h *tar.Header) error {
	switch h.Typeflag {
	case tar.TypeDir:
		return root.Mkdir(h.Name, 0o700)
	case tar.TypeSymlink:
		err := root.Symlink(h.Linkname, h.Name)
		setOwner(root, h.Name, h.Uid, h.Gid)
		return err
	case tar.TypeLink:
		return root.Link(h.Linkname, h.Name)
	case tar.TypeFifo, tar.TypeChar, tar.TypeBlock: // they hold no data
		return nil
	case tar.TypeReg:
		file, err := root.OpenFile(h.Name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return err
		}
		_, err = io.Copy(file, in)
		return errors.Join(err, setAttributes(root, h), file.Sync(), file.Close())
	}
	return fmt.Errorf("%s is not a file, folder or symbolic link", h.Name)
}

// setAttributes sets the mode by name, because on Windows an open folder has no write access.
func setAttributes(root *os.Root, h *tar.Header) error {
	setOwner(root, h.Name, h.Uid, h.Gid)
	return errors.Join(root.Chtimes(h.Name, time.Time{}, h.ModTime), root.Chmod(h.Name, keptMode(h.FileInfo().Mode())))
}
