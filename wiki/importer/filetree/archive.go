package filetree

import (
	"archive/zip"
	"compress/bzip2"
	"compress/flate"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/importer/report"
)

// The limits of a zip archive, together with those in it. Package zip never yields more of an entry
// than its header declares, so they are checked before anything is unpacked.
const (
	maxEntries  = 500_000
	maxNesting  = 3
	maxUnpacked = 64 << 30
	// An archive may unpack to freeUnpacked, plus maxRatio times its own size.
	freeUnpacked = 64 << 20
	maxRatio     = 100
	maxEntryName = 4 << 10
)

const (
	methodBzip2   = 12
	flagEncrypted = 1
)

var (
	// notionPart matches the archives into which Notion splits an export.
	notionPart = lazyregexp.New(`Export\w*-[0-9a-f-]{36}-Part-\d+\.zip$`)
	// outside matches the names that lead out of the folder into which an archive is unpacked.
	outside = lazyregexp.New(`^/|^[A-Za-z]:/|(^|/)\.\.(/|$)`)
)

// archive collects the entries of a zip file, and of those that it wraps.
type archive struct {
	*Tree
	encoding        string
	entries         int
	unpacked, limit uint64 // bytes
}

// openArchive returns the files of a zip file, without a single folder around them.
func openArchive(file, encoding string) (*Tree, error) {
	content, size, err := WithSize(os.Open(file))
	if err != nil {
		return nil, err
	}
	a := &archive{Tree: &Tree{closers: []io.Closer{content}}, encoding: encoding}
	a.limit = min(maxUnpacked, freeUnpacked+maxRatio*uint64(size))
	entries, err := a.read(content, size, 1)
	if err != nil {
		return nil, errors.Join(err, a.Close())
	}
	cutTopFolder(entries)
	a.FS = &zip.Reader{File: a.withoutClashes(entries)}
	return a.Tree, nil
}

// read returns the files in a zip file, under valid paths.
func (a *archive) read(content io.ReaderAt, size int64, depth int) ([]*zip.File, error) {
	if depth > maxNesting {
		return nil, fmt.Errorf("more than %d archives lie within each other; unpack the outer ones first", maxNesting)
	}
	r, err := zip.NewReader(content, size)
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) {
		return nil, fmt.Errorf("it is no zip archive, or it is cut off (%w); download or pack it again", err)
	}
	if isCutOff(content, size, r) {
		return nil, errors.New("it is cut off; download or pack it again")
	}
	r.RegisterDecompressor(methodBzip2, func(r io.Reader) io.ReadCloser { return io.NopCloser(bzip2.NewReader(r)) })
	if err := a.checkEntries(r.File); err != nil {
		return nil, err
	}
	if err := a.decodeNames(r.File); err != nil {
		return nil, err
	}
	files := a.regularFiles(r.File)
	// An archive of nothing but archives is unpacked further. Among other files, a zip file stays an attachment.
	isWrapper := !slices.ContainsFunc(files, func(f *zip.File) bool { return !IsArchive(f.Name) && !isSystemFile(f.Name) })
	var all []*zip.File
	for _, f := range files {
		if !notionPart.MatchString(f.Name) && (!isWrapper || isSystemFile(f.Name)) {
			all = append(all, f)
			continue
		}
		inner, err := a.readInner(f, depth+1)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.Name, err)
		}
		all = append(all, inner...)
	}
	return all, nil
}

// readInner returns the files of an archive in an archive. They lie in a folder of its name, except
// that the parts of one export share a folder.
func (a *archive) readInner(f *zip.File, depth int) ([]*zip.File, error) {
	stream, err := f.Open()
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	content, size, err := unpack(stream, int64(f.UncompressedSize64))
	if err != nil {
		return nil, err
	}
	a.closers = append(a.closers, content)
	files, err := a.read(content, size, depth)
	if err != nil {
		return nil, err
	}
	dir := path.Dir(f.Name)
	if !notionPart.MatchString(f.Name) {
		dir = strings.TrimSuffix(f.Name, path.Ext(f.Name))
		cutTopFolder(files)
	}
	for _, inner := range files {
		inner.Name = path.Join(dir, WithoutExportFolder(inner.Name))
	}
	return files, nil
}

// checkEntries counts entries against the limits, and refuses those that cannot be unpacked.
func (a *archive) checkEntries(files []*zip.File) error {
	a.entries += len(files)
	if a.entries > maxEntries {
		return fmt.Errorf("it has more than %d entries; unpack it, and import the folder", maxEntries)
	}
	for _, f := range files {
		switch {
		case f.UncompressedSize64 > a.limit-a.unpacked:
			return fmt.Errorf("it unpacks to more than %s, the limit for an archive of its size. "+
				"If that is right, unpack it, and import the folder", words.Size(a.limit))
		case f.Flags&flagEncrypted != 0:
			return errors.New("it has a password; unpack it, and import the folder")
		case f.Method != zip.Store && f.Method != zip.Deflate && f.Method != methodBzip2:
			return fmt.Errorf("%.200q is compressed with method %d, which erwik lacks; unpack the archive, and import the folder",
				f.Name, f.Method)
		}
		a.unpacked += f.UncompressedSize64
	}
	return nil
}

// regularFiles drops folders and the forks of macOS, and refuses names that lead out of the archive.
func (a *archive) regularFiles(entries []*zip.File) (files []*zip.File) {
	for _, f := range entries {
		f.Name = strings.ReplaceAll(f.Name, `\`, "/") // as PowerShell writes them
		switch {
		case f.Mode().IsDir(), path.Clean(f.Name) == ".", strings.Contains("/"+f.Name, "/__MACOSX/"):
		case len(f.Name) > maxEntryName:
			a.refuse(fmt.Sprintf("%.80s…", f.Name), "its name is too long")
		case outside.MatchString(f.Name):
			a.refuse(f.Name, "its name leads out of the archive")
		default:
			f.Name = path.Clean(f.Name)
			files = append(files, f)
		}
	}
	return files
}

func (a *archive) refuse(name, why string) {
	a.Refused = append(a.Refused, report.NewRefusal(strconv.Quote(name), errors.New("skipped, because "+why)))
}

// withoutClashes refuses what no folder could hold: a second file of one name, and files below a file.
func (a *archive) withoutClashes(entries []*zip.File) (kept []*zip.File) {
	first := make(map[string]*zip.File, len(entries))
	for _, f := range slices.Backward(entries) {
		first[f.Name] = f
	}
	for _, f := range entries {
		dir := path.Dir(f.Name)
		for dir != "." && first[dir] == nil {
			dir = path.Dir(dir)
		}
		switch other := first[f.Name]; {
		case dir != ".":
			a.refuse(f.Name, "its folder is also a file of the archive")
		case other == f:
			kept = append(kept, f)
		case other.CRC32 != f.CRC32:
			a.refuse(f.Name, "the archive has another file of that name")
		}
	}
	return kept
}

// isSystemFile reports whether a file is one that systems leave in any folder.
func isSystemFile(file string) bool {
	return path.Base(file) == ".DS_Store" || folder.IsTemporary(file)
}

// cutTopFolder takes a folder that holds all files out of their names.
func cutTopFolder(files []*zip.File) {
	top := ""
	for _, f := range files {
		dir, _, inFolder := strings.Cut(f.Name, "/")
		switch {
		case isSystemFile(f.Name):
		case !inFolder, top != "" && dir != top:
			return
		default:
			top = dir
		}
	}
	for _, f := range files {
		f.Name = strings.TrimPrefix(f.Name, top+"/")
	}
}

// isDamage tells the errors of an entry's content from those of the disk.
func isDamage(err error) bool {
	_, inDeflate := errors.AsType[flate.CorruptInputError](err)
	_, inBzip2 := errors.AsType[bzip2.StructuralError](err)
	return inDeflate || inBzip2 ||
		errors.Is(err, zip.ErrChecksum) || errors.Is(err, zip.ErrFormat) || errors.Is(err, io.ErrUnexpectedEOF)
}

// exportFolder matches the folder around an export of Notion.
var exportFolder = lazyregexp.New(`^(?:[0-9a-f-]{36}_)?Export\w*-[0-9a-f-]{36}(?:-Part-\d+)?(?:/|$)`)

// WithoutExportFolder cuts the folder that has another name in each export.
func WithoutExportFolder(file string) string {
	for exportFolder.MatchString(file) {
		file = exportFolder.ReplaceAllString(file, "")
	}
	return file
}

// InExportFolder reports whether a path begins with the folder around an export of Notion.
func InExportFolder(file string) bool { return exportFolder.MatchString(file) }
