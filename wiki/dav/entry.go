package dav

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/erwik/erwik/internal/lib/filesys"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
)

// entry is a file or folder as one token sees it.
type entry struct {
	path     string
	isFolder bool
	size     int64
	modified time.Time
	etag     string

	// heads are those of the page or attachment, and base those of them whose content the entry shows.
	heads, base []storage.Hash
	// The bytes are text, unless there is a version, or held has a file.
	text    []byte
	version *page.FileVersion
	held    *heldFile

	// copyOf is the path of the attachment, if the entry shows another of its versions in conflict.
	copyOf string
	// isPlaceholder says that there is only a lock. With isVacated, its file has left; see vacatedEntry.
	isPlaceholder, isVacated bool
}

// isStored reports whether the entry, which may be nil, is a page or attachment of the wiki under its own name.
func (e *entry) isStored() bool {
	return e != nil && !e.isFolder && e.held == nil && e.copyOf == "" && !e.isPlaceholder
}

// name returns the name whose rule holds for the entry.
func (e *entry) name() string {
	switch {
	case e.isFolder:
		return e.path
	case e.copyOf != "":
		return nameOf(e.copyOf)
	}
	return nameOf(e.path)
}

// folderEntry has the present time, since a folder has no date, and clients list it again only if that has changed.
func folderEntry(path string) *entry { return &entry{path: path, isFolder: true, modified: time.Now()} }

// tagOf returns the entity tag of the content of some heads. The size tells the forms of a text apart.
func tagOf(heads []storage.Hash, size int64) string {
	id := heads[0][:12]
	if len(heads) > 1 {
		sum := sha256.New()
		for _, h := range heads {
			sum.Write(h[:])
		}
		id = sum.Sum(nil)[:12]
	}
	return `"` + hex.EncodeToString(id) + "-" + strconv.FormatInt(size, 16) + `"`
}

func textEntry(path string, raw []byte, base []storage.Hash, modified time.Time) *entry {
	size := int64(len(raw))
	return &entry{path: path, size: size, modified: modified, etag: tagOf(base, size), base: base, text: raw}
}

func versionEntry(path string, v *page.FileVersion, base []storage.Hash) *entry {
	size := v.Manifest.Size
	return &entry{path: path, size: size, modified: v.Author.When(), etag: tagOf(base, size), base: base, version: v}
}

// stat returns what is at a path, or nil. A folder hides a file of its name.
func (s *session) stat(path string) (*entry, error) {
	if h, isHeld := s.drive.held.get(s.sender().Token, path); isHeld {
		return s.heldEntry(h)
	}
	if isFolder, err := s.hasFolder(path); isFolder || err != nil {
		return folderEntry(path), err
	}
	if !s.drive.held.hides(s.sender().Token, path) {
		if e, err := s.stored(path); e != nil || err != nil {
			return e, err
		}
	}
	if e, err := s.conflictedCopy(path); e != nil || err != nil {
		return e, err
	}
	l, isLocked := s.ownLock(path)
	switch {
	case isLocked && l.IsUnmapped:
		return placeholder(l), nil
	case isLocked && len(l.Base) > 0:
		return s.vacatedEntry(l), nil
	}
	return nil, nil
}

// vacatedEntry stands for a locked file that somebody has renamed or deleted in the wiki. Its program must find it, or it
// could not save: LibreOffice 7.4 crashes.
func (s *session) vacatedEntry(l lock) *entry {
	e, err := s.revisionEntry(l.Base)
	if err != nil { // it is erased, or out of sight
		e = placeholder(l)
	}
	e.path, e.isPlaceholder, e.isVacated = l.Path, true, true
	return e
}

// placeholder returns the empty file that a lock on a free name has made. It stays out of the wiki.
func placeholder(l lock) *entry {
	return &entry{path: l.Path, modified: l.Since, etag: `"empty"`, isPlaceholder: true}
}

// stored returns the page or attachment at a path, or nil.
func (s *session) stored(path string) (*entry, error) {
	heads, err := s.view.Store.Heads(path)
	if err != nil {
		return nil, err
	}
	found, err := s.entriesAt(storage.PathHeads{Path: path, Heads: heads})
	if len(found) == 0 {
		return nil, err
	}
	return found[0], err
}

// entriesAt returns the page or attachment with some heads, and then its conflicted copies.
func (s *session) entriesAt(p storage.PathHeads) ([]*entry, error) {
	if len(p.Heads) == 0 {
		return nil, nil
	}
	if !isPage(p.Path) {
		return s.fileEntries(p)
	}
	e, err := s.pageEntry(p)
	if e == nil {
		return nil, err
	}
	return []*entry{e}, err
}

// pageEntry shows the text that readers get. Of a conflict, it shows the version that the sender has had last, if any.
func (s *session) pageEntry(at storage.PathHeads) (*entry, error) {
	p, err := s.view.Pages.PageAt(s.ctx, page.Name(nameOf(at.Path)), at.Heads)
	if err != nil {
		return nil, err
	}
	if sent, found := s.drive.forms.justSent(s.sender().Token, at.Path); found && s.view.Pages.Erasures().Check(sent.base...) == nil {
		e := textEntry(at.Path, sent.raw, sent.base, sent.at)
		e.heads = p.Heads
		return e, nil
	}
	if !p.Live {
		return nil, nil
	}
	text, base, last := p.Text, p.Heads, p.Latest
	if p.Conflict {
		versions := slices.DeleteFunc(slices.Clone(p.Versions), func(v page.Version) bool { return v.Deleted })
		own := s.knownHeads(at.Path)
		i := slices.IndexFunc(versions, func(v page.Version) bool { return overlap(v.Heads, own) })
		if len(versions) > 0 {
			v := versions[max(i, 0)]
			text, base, last = v.Text, v.Heads, v.Commit
		}
	}
	raw, err := s.drive.forms.of(at.Path).Encode(text)
	if err != nil {
		return nil, err
	}
	e := textEntry(at.Path, raw, base, last.Author.When())
	e.heads = p.Heads
	return e, nil
}

func overlap(a, b []storage.Hash) bool {
	return slices.ContainsFunc(a, func(h storage.Hash) bool { return slices.Contains(b, h) })
}

// fileEntries returns an attachment, as pageEntry does a page. The other versions of a conflict follow, named as in a
// synced folder.
func (s *session) fileEntries(at storage.PathHeads) (entries []*entry, err error) {
	f, err := s.view.Pages.FileAt(page.FileName(at.Path), at.Heads)
	if err != nil || !f.Live {
		return nil, err
	}
	if !f.Conflict {
		e := versionEntry(at.Path, f.Shown, f.Heads)
		e.heads = f.Heads
		return []*entry{e}, nil
	}
	for _, v := range f.Versions {
		if v.Manifest != nil {
			e := versionEntry(at.Path, v, headsLike(at.Heads, v.Hash))
			e.heads = f.Heads
			entries = append(entries, e)
		}
	}
	own := s.knownHeads(at.Path)
	shown := max(0, slices.IndexFunc(entries, func(e *entry) bool { return overlap(e.base, own) }))
	entries[0], entries[shown] = entries[shown], entries[0]
	counts := map[string]int{}
	for _, e := range entries[1:] {
		node := e.version.Committer.Name
		counts[node]++
		e.path, e.copyOf = filesys.ConflictedCopyName(at.Path, node, counts[node]), at.Path
	}
	return entries, nil
}

// headsLike returns the heads that have the same content as one of them.
func headsLike(heads []storage.Head, one storage.Hash) (like []storage.Hash) {
	model := heads[slices.IndexFunc(heads, func(h storage.Head) bool { return h.Hash == one })]
	for _, h := range heads {
		if h.Kind == model.Kind && h.Sum == model.Sum {
			like = append(like, h.Hash)
		}
	}
	return like
}

// conflictedCopy returns the version of an attachment in conflict that is listed at a path, or nil.
func (s *session) conflictedCopy(path string) (*entry, error) {
	if filesys.OriginalOfCopy(path) == "" {
		return nil, nil
	}
	siblings, err := s.list(parentOf(path)) // the name may have only the beginning of the original's
	i := slices.IndexFunc(siblings, func(e *entry) bool { return e.path == path && e.copyOf != "" })
	if i < 0 {
		return nil, err
	}
	return siblings[i], nil
}

// open returns the bytes of a file, as far as this node has them.
func (s *session) open(e *entry) (io.ReadCloser, error) {
	switch {
	case e.version != nil:
		return s.drive.cfg.Store.OpenFile(e.version.Manifest), nil
	case e.held != nil && e.held.File != "":
		return s.drive.held.open(*e.held)
	}
	return io.NopCloser(bytes.NewReader(e.text)), nil
}
