// Package bundle packs a folder into a gzipped tar archive, and unpacks one within limits. Equal files give equal
// archives, and unpacking never writes outside its folder.
package bundle

import (
	"archive/tar"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// The limits of a source, and of the result of a build, which also has its libraries.
const (
	maxBytes      = 512 << 20
	maxFiles      = 50_000
	maxBuiltBytes = 2 << 30
	maxBuiltFiles = 200_000
)

// budget counts entries against the limits.
type budget struct {
	built        bool
	files, bytes int64
}

func (b *budget) take(size int64) error {
	what, files, bytes := "the source", int64(maxFiles), int64(maxBytes)
	if b.built {
		what, files, bytes = "the result of the build", maxBuiltFiles, maxBuiltBytes
	}
	if b.files++; b.files > files || size > bytes-b.bytes {
		return fmt.Errorf("%s has more than %d files or %d MiB", what, files, bytes>>20)
	}
	b.bytes += size
	return nil
}

// Pack writes the file or folder name of fsys. It leaves out .git, and folders that are tagged as caches.
func Pack(to io.Writer, fsys fs.FS, name string) error { return pack(to, fsys, name, false) }

func pack(to io.Writer, fsys fs.FS, name string, whole bool) error {
	level := gzip.DefaultCompression
	if whole { // hundreds of megabytes would take longer than their build
		level = gzip.BestSpeed
	}
	zip, _ := gzip.NewWriterLevel(to, level) // both are valid
	out := tar.NewWriter(zip)
	used := budget{built: whole}
	err := fs.WalkDir(fsys, name, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		if entry.IsDir() && !whole {
			if _, err := fs.Stat(fsys, name+"/CACHEDIR.TAG"); err == nil || entry.Name() == ".git" {
				return fs.SkipDir
			}
		}
		header, err := headerOf(fsys, name, entry)
		if err != nil {
			return err
		}
		if err := cmp.Or(used.take(header.Size), out.WriteHeader(header)); err != nil || header.Size == 0 {
			return err
		}
		file, err := fsys.Open(name)
		if err != nil {
			return err
		}
		defer file.Close()
		_, err = io.Copy(out, file)
		return err
	})
	if err != nil {
		return err
	}
	return cmp.Or(out.Close(), zip.Close())
}

func headerOf(fsys fs.FS, name string, entry fs.DirEntry) (*tar.Header, error) {
	info, err := entry.Info()
	switch {
	case err != nil:
		return nil, err
	case info.IsDir():
		return &tar.Header{Typeflag: tar.TypeDir, Name: name + "/", Mode: 0o755}, nil
	case info.Mode().IsRegular():
		mode := modeOf(info)
		if runtime.GOOS == "windows" {
			mode, err = modeByContent(fsys, name)
		}
		return &tar.Header{Typeflag: tar.TypeReg, Name: name, Size: info.Size(), Mode: int64(mode)}, err
	case info.Mode()&fs.ModeSymlink != 0:
		target, err := fs.ReadLink(fsys, name)
		return &tar.Header{Typeflag: tar.TypeSymlink, Name: name, Linkname: filepath.ToSlash(target)}, err
	}
	return nil, errIrregular(name)
}

func errIrregular(name string) error {
	return fmt.Errorf("%s is not a file, folder or symbolic link", name)
}

func modeOf(info fs.FileInfo) fs.FileMode {
	if info.Mode()&0o100 != 0 {
		return 0o755
	}
	return 0o644
}

// modeByContent is for a system without execute bits. It marks scripts and Linux programs, so that other hosts can run them.
func modeByContent(fsys fs.FS, name string) (fs.FileMode, error) {
	const script, elf = "#!", "\x7fELF"
	file, err := fsys.Open(name)
	if err != nil {
		return 0, err
	}
	defer file.Close()
	head, err := io.ReadAll(io.LimitReader(file, int64(len(elf))))
	if strings.HasPrefix(string(head), script) || string(head) == elf {
		return 0o755, err
	}
	return 0o644, err
}

// Reader returns what [Pack] writes. The caller closes it.
func Reader(fsys fs.FS, name string) io.ReadCloser { return reader(fsys, name, false) }

// WholeReader is Reader for the result of a build, of which it leaves out nothing.
func WholeReader(fsys fs.FS) io.ReadCloser { return reader(fsys, ".", true) }

func reader(fsys fs.FS, name string, whole bool) io.ReadCloser {
	r, w := io.Pipe()
	go func() { w.CloseWithError(pack(w, fsys, name, whole)) }()
	return r
}

// walk visits the entries of an archive, with cleaned names.
func walk(from io.Reader, used budget, visit func(*tar.Header, io.Reader) error) error {
	zip, err := gzip.NewReader(from)
	if err != nil {
		return fmt.Errorf("the source is not a gzipped tar archive: %w", err)
	}
	for in := tar.NewReader(zip); ; {
		header, err := in.Next()
		if err == io.EOF {
			return nil
		}
		if err == nil {
			err = used.take(max(0, header.Size))
		}
		if err == nil && header.Typeflag != tar.TypeXGlobalHeader {
			header.Name = path.Clean(header.Name)
			err = visit(header, in)
		}
		if err != nil {
			return fmt.Errorf("unpack the source: %w", err)
		}
	}
}

// Outline is what a folder of an archive holds. Its names are relative to that folder.
type Outline struct {
	Names []string          // of all files in and below it
	Texts map[string]string // of some; one that is too large or no regular file is missing
}

// The limits of an outline's texts, in bytes.
const (
	maxText  = 1 << 20
	maxTexts = 16 << 20
)

// ReadOutline lists a folder of an archive, with the texts of the files that are wanted.
func ReadOutline(from io.Reader, dir string, wanted func(name string) bool) (Outline, error) {
	o, room := Outline{Texts: make(map[string]string)}, int64(maxTexts)
	prefix := strings.TrimPrefix(path.Clean(dir)+"/", "./")
	err := walk(from, budget{}, func(h *tar.Header, content io.Reader) error {
		name, inside := strings.CutPrefix(h.Name, prefix)
		if !inside || h.Typeflag == tar.TypeDir {
			return nil
		}
		o.Names = append(o.Names, name)
		if h.Typeflag != tar.TypeReg || h.Size > min(maxText, room) || !wanted(name) {
			return nil
		}
		text, err := io.ReadAll(content)
		o.Texts[name], room = string(text), room-h.Size
		return err
	})
	return o, err
}

// EmptyFolders lists those of an archive. In one that git has made, they stand for submodules.
func EmptyFolders(from io.Reader) ([]string, error) {
	empty := make(map[string]bool)
	err := walk(from, budget{}, func(h *tar.Header, _ io.Reader) error {
		delete(empty, path.Dir(h.Name))
		if h.Typeflag == tar.TypeDir {
			empty[h.Name] = true
		}
		return nil
	})
	return slices.Sorted(maps.Keys(empty)), err
}

// Unpack creates a folder from an archive. Its symbolic links may point anywhere, so read it through [os.Root].
func Unpack(from io.Reader, dir string) error { return unpack(from, dir, budget{}) }

// UnpackWhole is Unpack for what [WholeReader] may return.
func UnpackWhole(from io.Reader, dir string) error { return unpack(from, dir, budget{built: true}) }

func unpack(from io.Reader, dir string, used budget) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	return walk(from, used, func(h *tar.Header, content io.Reader) error {
		if err := root.MkdirAll(path.Dir(h.Name), 0o755); err != nil {
			return err
		}
		switch h.Typeflag {
		case tar.TypeDir:
			return root.MkdirAll(h.Name, 0o755)
		case tar.TypeSymlink:
			return root.Symlink(h.Linkname, h.Name)
		case tar.TypeReg:
			file, err := root.OpenFile(h.Name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, modeOf(h.FileInfo()))
			if err != nil {
				return err
			}
			_, err = io.Copy(file, content)
			return errors.Join(err, file.Close())
		}
		return errIrregular(h.Name)
	})
}
