// Package office reads Word, Excel and PowerPoint files (Office Open XML) and
// OpenDocument. Both are zip archives of XML parts. It streams these parts, and
// never touches pictures or videos. The content decides on the format, not the name.
package office

import (
	"archive/zip"
	"cmp"
	"errors"
	"io"
	"math"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/lib/doctext"
)

const (
	// maxUnpacked bounds the XML that is read of one document.
	maxUnpacked = 128 << 20
	// maxBeginning is what is read of a part that alone is beyond maxUnpacked.
	maxBeginning = 16 << 20
	// A part of over smallPart bytes is not read if it is packed more than maxRatio
	// times. Only endless repetition packs so well.
	smallPart = 4 << 20
	maxRatio  = 400
	// maxDirectory bounds the archive's list of names, which is held in memory.
	maxDirectory = 8 << 20
)

// document is an archive that is being read.
type document struct {
	files    []*zip.File
	byName   map[string]*zip.File // see keyOf
	seen     map[*zip.File]bool   // the parts that were walked
	unpacked int64
	out      doctext.Collector
}

// Read returns the text of file, which has size bytes, as one part.
func Read(file io.ReaderAt, size int64) (doctext.Text, error) {
	if failure, ok := compoundFailure(file); ok {
		return doctext.Text{}, failure
	}
	d, err := open(file, size)
	if err != nil {
		return doctext.Text{}, err
	}
	if d.has("content.xml") || d.has(manifestName) {
		readOpenDocument(d)
	} else {
		readOpenXML(d)
	}
	return d.out.Result()
}

func open(file io.ReaderAt, size int64) (*document, error) {
	metered := &meteredFile{file: file, left: maxDirectory}
	archive, err := zip.NewReader(metered, size)
	if err != nil {
		return nil, failureOf(err)
	}
	metered.left = math.MaxInt64
	d := &document{files: archive.File, byName: map[string]*zip.File{}, seen: map[*zip.File]bool{}}
	for _, f := range archive.File {
		const encrypted = 1
		if f.Flags&encrypted != 0 {
			return nil, doctext.Password
		}
		d.byName[keyOf(f.Name)] = f
	}
	return d, nil
}

// keyOf returns the same string for all spellings of the name of a part.
func keyOf(name string) string {
	if unescaped, err := url.PathUnescape(name); err == nil {
		name = unescaped
	}
	name = strings.ReplaceAll(name, `\`, "/")
	return strings.ToLower(strings.TrimPrefix(name, "/"))
}

func (d *document) has(name string) bool     { return d.byName[keyOf(name)] != nil }
func (d *document) hasSeen(name string) bool { return d.seen[d.byName[keyOf(name)]] }

// unseenXML returns the names of the XML parts that have not been walked.
func (d *document) unseenXML() (names []string) {
	for _, f := range d.files {
		key := keyOf(f.Name)
		isXML := slices.Contains([]string{".xml", ".rels", ".vml"}, path.Ext(key))
		if isXML && !d.seen[f] && !strings.HasPrefix(key, "__macosx/") {
			names = append(names, f.Name)
		}
	}
	return names
}

// failureOf returns the failure in err. All other errors of parsers mean damage.
func failureOf(err error) doctext.Failure {
	failure, _ := errors.AsType[doctext.Failure](err)
	return cmp.Or(failure, doctext.Damaged)
}

// meteredFile fails when more than left bytes are read.
type meteredFile struct {
	file io.ReaderAt
	left int64
}

func (m *meteredFile) ReadAt(p []byte, offset int64) (int, error) {
	m.left -= int64(len(p))
	if m.left < 0 {
		return 0, doctext.TooLong
	}
	return m.file.ReadAt(p, offset)
}
