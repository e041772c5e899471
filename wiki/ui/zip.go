package ui

import (
	"archive/zip"
	"cmp"
	"compress/flate"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"path"
	"time"

	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/internal/lib/geotag"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/manifest"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// textLevel is the level of flate that package zip uses by default.
const textLevel = 5

// archive is a zip that is being written.
type archive struct {
	zip         *zip.Writer
	wiki        *server.View
	check       func(name string) error
	manifest    manifest.Manifest
	rules       manifest.Rules
	paths       map[string]usedPath   // by [filesys.Fold], since the zip may be unpacked on any disk
	level       int                   // of flate, for the next entry
	compressors map[int]*flate.Writer // by level; one takes too much memory to make it for each entry
}

type usedPath struct {
	spelling    string
	isDirectory bool
}

// patchFinder returns what to overwrite in a revision, or [geotag.ErrStays] to leave it out.
type patchFinder func(v *page.FileVersion, file io.ReaderAt) (geotag.Patch, error)

// writeZip writes what the command export would write into a folder, and noteFile in the language lang if anything is
// omitted. check is asked before each page and file.
func (c *contents) writeZip(w io.Writer, lang i18n.Language, check func(name string) error, findPatch patchFinder) error {
	a := &archive{zip: zip.NewWriter(w), wiki: c.wiki, check: check, paths: map[string]usedPath{}}
	a.compressors = map[int]*flate.Writer{}
	a.zip.RegisterCompressor(zip.Deflate, a.compressor)
	a.manifest.Order = c.order()
	book, err := c.wiki.Readers.Rulebook()
	if err != nil {
		return err
	}
	if book != nil {
		a.rules = manifest.NewRules(manifest.ListRules(book))
	}
	for _, p := range c.pages {
		if err := a.addPage(p); err != nil {
			return err
		}
	}
	for _, f := range c.files {
		err := a.addFile(f, findPatch)
		if errors.Is(err, geotag.ErrStays) {
			c.omitted.withPosition = append(c.omitted.withPosition, string(f.Name))
		} else if err != nil {
			return err
		}
	}
	if note := c.omitted.note(lang); note != "" {
		if err := a.addText(a.claimPath(noteFile), []byte(note)); err != nil {
			return err
		}
	}
	if err := a.addManifest(); err != nil {
		return err
	}
	return a.zip.Close()
}

func (a *archive) addPage(p *page.Page) error {
	entry := manifest.Entry{Path: p.Name.File(), Name: string(p.Name), Kind: manifest.Page, Heads: p.Heads}
	if p.Latest != nil {
		entry.Author, entry.Time = p.Latest.Author.Name, p.Latest.Author.When().UTC()
	}
	return a.add(string(p.Name), entry, textLevel, func(w io.Writer) error {
		_, err := w.Write(p.Text)
		return err
	})
}

// addFile does not compress, because most attachments are compressed already.
func (a *archive) addFile(f *page.File, findPatch patchFinder) error {
	file := &storedFile{store: a.wiki.Store, manifest: f.Shown.Manifest}
	defer file.close()
	patch, err := findPatch(f.Shown, file)
	if err != nil {
		return err
	}
	entry := manifest.Entry{
		Path: f.Name.Disk(), Name: string(f.Name), Kind: manifest.Attachment, Heads: f.Heads,
		Author: f.Shown.Author.Name, Time: f.Shown.Author.When().UTC(),
	}
	return a.add(server.ShownPath(f.Shown.Path), entry, flate.NoCompression, func(w io.Writer) error {
		_, err := io.CopyN(w, io.NewSectionReader(patch.Over(file), 0, file.manifest.Size), file.manifest.Size)
		return err
	})
}

// storedFile reads a file whose chunks this node has. It keeps the last chunk open, because opening one hashes it.
type storedFile struct {
	store    server.ViewStore
	manifest *storage.Manifest
	index    int
	chunk    *storage.Chunk
}

// ReadAt implements io.ReaderAt for one caller at a time.
func (f *storedFile) ReadAt(b []byte, offset int64) (n int, _ error) {
	for n < len(b) {
		at := offset + int64(n)
		if at >= f.manifest.Size {
			return n, io.EOF
		}
		if err := f.open(int(at / storage.MaxChunk)); err != nil {
			return n, err
		}
		read, err := io.NewSectionReader(f.chunk, 0, f.chunk.Size).ReadAt(b[n:], at%storage.MaxChunk)
		n += read
		if err != nil && (read == 0 || !errors.Is(err, io.EOF)) {
			return n, err
		}
	}
	return n, nil
}

func (f *storedFile) open(index int) (err error) {
	if f.chunk == nil || f.index != index {
		f.close()
		f.index = index
		f.chunk, err = f.store.OpenChunk(f.manifest.Chunks[index])
	}
	return err
}

func (f *storedFile) close() {
	if f.chunk != nil {
		_ = f.chunk.Close() // nothing was written
		f.chunk = nil
	}
}

// add writes a page or file, to which the access rules of a name apply.
func (a *archive) add(name string, entry manifest.Entry, level int, write func(io.Writer) error) error {
	if err := a.check(name); err != nil {
		return err
	}
	entry.Path, entry.Rule = a.claimPath(entry.Path), a.rules.Of(name)
	w, err := a.create(entry.Path, level, cmp.Or(entry.Time, time.Now()))
	if err != nil {
		return err
	}
	sum := sha256.New()
	if err := write(io.MultiWriter(w, sum)); err != nil {
		return fmt.Errorf("export %q: %w", name, err)
	}
	entry.SHA256 = hex.EncodeToString(sum.Sum(nil))
	a.manifest.Entries = append(a.manifest.Entries, entry)
	a.manifest.Closed = a.manifest.Closed || a.wiki.Audience(name) != ""
	return nil
}

// create begins an entry. None has the method Store, because a reader of a stream, such as Java's, cannot find the end
// of one whose size follows its data.
func (a *archive) create(file string, level int, modified time.Time) (io.Writer, error) {
	a.level = level
	return a.zip.CreateHeader(&zip.FileHeader{Name: file, Method: zip.Deflate, Modified: modified})
}

// compressor is a [zip.Compressor]. The entry before has been closed by then.
func (a *archive) compressor(to io.Writer) (io.WriteCloser, error) {
	if used, found := a.compressors[a.level]; found {
		used.Reset(to)
		return used, nil
	}
	made, err := flate.NewWriter(to, a.level)
	a.compressors[a.level] = made
	return made, err
}

func (a *archive) claimPath(wanted string) string {
	wanted = manifest.WithDashes(wanted, func(string) bool { return false })
	file := manifest.WithoutClash(wanted, a.isTaken)
	for part := file; part != "."; part = path.Dir(part) {
		a.paths[filesys.Fold(part)] = usedPath{spelling: part, isDirectory: part != file}
	}
	return file
}

func (a *archive) isTaken(name string, forDirectory bool) bool {
	used, found := a.paths[filesys.Fold(name)]
	isSameDirectory := forDirectory && used.isDirectory && used.spelling == name
	return found && !isSameDirectory
}

func (a *archive) addManifest() error {
	text, err := a.manifest.Encode()
	if err != nil {
		return err
	}
	return a.addText(manifest.File, text)
}

// addText writes text as a file that describes the zip, and that the manifest does not list.
func (a *archive) addText(file string, text []byte) error {
	w, err := a.create(file, textLevel, time.Now())
	if err != nil {
		return err
	}
	_, err = w.Write(text)
	return err
}
