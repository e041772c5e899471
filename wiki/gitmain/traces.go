package gitmain

import (
	"bytes"
	"context"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/wiki/gitrepo"
	"github.com/erwik/erwik/wiki/gitsource"
)

// traces recognizes edits that are being erased, in decisions and in pushes.
type traces struct {
	first   map[storage.LogID]uint64      // the least sequence of the edits in each log
	objects map[storage.Hash]bool         // their blobs, and the git commits that they were made from
	holds   func(io.Reader) (bool, error) // finds an erased text; it may be nil
	// sparesFiles keeps the files that only git has, even if they equal what is erased.
	sparesFiles bool
}

// placesOf returns traces that serve for decisions only. It skips commits that cannot be read, as main cannot either.
func placesOf(store *storage.Store, commits []storage.Hash) *traces {
	t := &traces{first: make(map[storage.LogID]uint64), objects: make(map[storage.Hash]bool)}
	for _, h := range commits {
		r, err := store.Revision(h)
		if err != nil || !r.Kind.Listed() {
			continue
		}
		at, err := store.Place(r.Commit)
		if old, found := t.first[at.Log]; err == nil && (!found || at.Sequence < old) {
			t.first[at.Log] = at.Sequence
		}
	}
	return t
}

func tracesOf(store *storage.Store, commits []storage.Hash, erasure api.GitErasure) *traces {
	t := placesOf(store, commits)
	t.holds = erasure.Holds
	t.sparesFiles = erasure.SparesFiles
	for _, h := range commits {
		r, err := store.Record(h)
		if err != nil || !r.Kind.Listed() {
			continue
		}
		if source, err := storage.ParseHash(r.Import); err == nil {
			t.objects[source] = true
		}
		if blob, err := blobOf(store, r); err == nil {
			t.objects[blob] = true
		}
	}
	delete(t.objects, hashBlob(nil)) // an empty file gives nothing away
	return t
}

func hashBlob(data []byte) storage.Hash { return format.HashObject(gitrepo.Blob.String(), data) }

// blobOf returns git's hash of a page's text or a file's content.
func blobOf(store *storage.Store, r storage.Record) (storage.Hash, error) {
	if r.Kind != storage.KindFile {
		return hashBlob(r.Content), nil
	}
	manifest, err := storage.ParseManifest(r.Content)
	if err != nil {
		return storage.Hash{}, err
	}
	file := store.OpenFile(manifest)
	defer file.Close()
	return format.HashFile(manifest.Size, file)
}

// inDecision reports whether a decision takes a log up to one of the edits, or beyond.
func (t *traces) inDecision(d *format.Decision) bool {
	return slices.ContainsFunc(d.Logs, func(l format.LogHead) bool {
		first, found := t.first[l.Log]
		return found && first <= l.Sequence
	})
}

// inText reports whether data has the erased text, or cannot be searched.
func (t *traces) inText(data []byte) bool {
	if t.holds == nil {
		return false
	}
	found, err := t.holds(bytes.NewReader(data))
	return found || err != nil
}

func (t *traces) inFile(f archivedFile) bool {
	if t.sparesFiles {
		return false
	}
	return t.objects[hashBlob(f.data)] || t.inText(f.data) || t.inText([]byte(f.path))
}

func (t *traces) inPush(p *unpacked) bool {
	inObject := func(h storage.Hash) bool { return t.objects[h] || t.holds != nil && t.inText(p.object(h).Data) }
	return slices.ContainsFunc(p.hashes, inObject) || slices.ContainsFunc(p.files, t.inFile)
}

// unpacked is the content of a commit of kind push: objects, or the files of an archive.
type unpacked struct {
	tip    storage.Hash
	pack   *gitsource.Pack
	hashes []storage.Hash
	files  []archivedFile
}

// tipOf returns the git commit in which a push ends, or zero for an archive.
func tipOf(push *storage.Commit) storage.Hash {
	tip, _ := storage.ParseHash(path.Base(push.Path)) // what has no tip can only be read as an archive
	return tip
}

func unpack(ctx context.Context, store *storage.Store, push storage.Revision) (*unpacked, error) {
	p := &unpacked{tip: tipOf(push.Commit)}
	data, err := readPush(store, push)
	if err != nil || len(data) == 0 {
		return p, err
	}
	if p.tip.IsZero() {
		p.files, err = parseArchive(data)
		return p, err
	}
	if p.pack, err = gitsource.OpenPack(ctx, data); err != nil {
		return p, err
	}
	p.hashes = p.pack.Hashes()
	return p, nil
}

// object returns an object without a kind if the pack lacks it.
func (p *unpacked) object(h storage.Hash) (o gitrepo.Object) {
	if p.pack != nil {
		o, _ = packObjects{p.pack}.Object(h)
	}
	return o
}

// linksOf returns the hashes in the headers of a commit that have one key.
func linksOf(commit gitrepo.Object, key string) (all []storage.Hash) {
	head, _, _ := strings.Cut(string(commit.Data), "\n\n")
	for line := range strings.SplitSeq(head, "\n") {
		value, found := strings.CutPrefix(line, key+" ")
		if h, err := storage.ParseHash(value); found && err == nil {
			all = append(all, h)
		}
	}
	return all
}
