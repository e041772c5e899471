package dav

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/merge/similar"
	"github.com/erwik/erwik/wiki/page"
)

const (
	// knownTime is how long the drive remembers which revision a token has.
	knownTime = 30 * 24 * time.Hour
	// openTime is how long a file that was fetched without a lock may still be open in a program.
	openTime = 24 * time.Hour

	knownPrefix = StatePrefix + "known/"
)

// known is the revision of a path that a token has last fetched or saved.
type known struct {
	Heads []storage.Hash `json:"heads"`
	At    time.Time      `json:"at"`
	// IsFetched is false if the client has only sent files, as a scanner does. The next one need not be the same document.
	IsFetched bool `json:"fetched,omitempty"`

	isLocked bool
}

func (k known) isRecent() bool { return k.isLocked || time.Since(k.At) < openTime }

// mayBeOpen reports whether a program may still show the revision.
func (k known) mayBeOpen() bool { return k.isLocked || k.IsFetched && k.isRecent() }

// baseTable keeps what is known on the disk, since documents stay open while a node restarts. Its keys are hashes, and
// those of one token and folder begin alike.
type baseTable struct{ store *storage.Store }

func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:10])
}

func knownInFolder(token, folder string) string { return knownPrefix + shortHash(keyOf(token, folder)) }

func knownKey(token, path string) string {
	return knownInFolder(token, parentOf(path)) + shortHash(path)
}

// read returns the rows whose names have a prefix, by name.
func (t baseTable) read(prefix string) (map[string]known, error) {
	states, err := t.store.ReadState(prefix)
	if err != nil {
		return nil, err
	}
	rows := map[string]known{}
	for _, state := range states {
		var k known
		if err := json.Unmarshal(state.Value, &k); err != nil {
			return nil, fmt.Errorf("read the state %q: %w", state.Name, err)
		}
		rows[state.Name] = k
	}
	return rows, nil
}

// get returns a row without heads if nothing is known.
func (t baseTable) get(token, path string) (known, error) {
	key := knownKey(token, path)
	rows, err := t.read(key)
	return rows[key], err
}

func (t baseTable) put(token, path string, k known) error {
	value, err := json.Marshal(k)
	if err != nil {
		return err
	}
	return t.store.PutStateUnsynced(storage.State{Name: knownKey(token, path), Value: value})
}

func (t baseTable) forget(token string, paths ...string) error {
	states := make([]storage.State, len(paths))
	for i, path := range paths {
		states[i].Name = knownKey(token, path)
	}
	return t.store.PutStateUnsynced(states...)
}

// sweep deletes the rows that are older than knownTime. It reads a sixteenth of them at a time.
func (t baseTable) sweep(context.Context) error {
	for _, digit := range "0123456789abcdef" {
		rows, err := t.read(knownPrefix + string(digit))
		if err != nil {
			return err
		}
		var old []storage.State
		for name, k := range rows {
			if time.Since(k.At) > knownTime {
				old = append(old, storage.State{Name: name})
			}
		}
		if len(old) == 0 {
			continue
		}
		if err := t.store.PutStateUnsynced(old...); err != nil {
			return err
		}
	}
	return nil
}

// recall returns the revision of a path that the sender has. A lock holds it fast, whatever else the token fetches.
func (s *session) recall(path string) (known, error) {
	if l, isLocked := s.ownLock(path); isLocked && len(l.Base) > 0 {
		return known{Heads: l.Base, isLocked: true, IsFetched: true}, nil
	}
	return s.drive.bases.get(s.sender().Token, path)
}

// knownHeads chooses among the versions of a conflict, where any of them will do after an error.
func (s *session) knownHeads(path string) []storage.Hash {
	k, _ := s.recall(path)
	return k.Heads
}

// noteFetched makes an entry the base of the sender's next save. Under a lock, that is only the revision which was current
// when it was locked: some programs lock before they read, and a preview may read what the program has not. A part of
// a file replaces no base, since file managers read one to tell its type.
func (s *session) noteFetched(e *entry, isWhole bool) error {
	if k, err := s.recall(e.path); err != nil || !isWhole && len(k.Heads) > 0 {
		return err
	}
	if l, isLocked := s.ownLock(e.path); isLocked && slices.Equal(l.Opened, e.heads) {
		if err := s.drive.locks.setBase(l, e.base); err != nil {
			return err
		}
	}
	return s.drive.bases.put(s.sender().Token, e.path, known{Heads: e.base, At: time.Now(), IsFetched: true})
}

// noteSaved makes a revision that the sender has saved the base of its next save.
func (s *session) noteSaved(path string, heads []storage.Hash, before known) error {
	if l, isLocked := s.ownLock(path); isLocked {
		if err := s.drive.locks.setBase(l, heads); err != nil {
			return err
		}
	}
	return s.drive.bases.put(s.sender().Token, path, known{Heads: heads, At: time.Now(), IsFetched: before.mayBeOpen()})
}

// basis says where a save goes, and which heads it follows. Without heads, it stands beside whatever is there.
type basis struct {
	path    string
	heads   []storage.Hash
	isApart bool // see [page.Edit]
}

// onTopOf returns the basis of a save that replaces what an entry shows. The entry is nil if the path is free.
func onTopOf(path string, now *entry) basis {
	if now == nil {
		return basis{path: path}
	}
	return basis{path: path, heads: now.base}
}

// basisFor returns the basis of a save to a path that has the entry now, by a client that has the revision k.
func (s *session) basisFor(path string, now *entry, k known, c content) (basis, error) {
	if l, isLocked := s.ownLock(path); isLocked && l.IsUnmapped && now != nil && len(k.Heads) == 0 {
		return basis{path: path}, nil // somebody else has taken the name meanwhile
	}
	current := onTopOf(path, now)
	if len(k.Heads) == 0 || slices.Equal(k.Heads, current.heads) {
		return current, nil
	}
	if s.view.Pages.Erasures().Check(k.Heads...) != nil {
		if now != nil || k.isRecent() {
			return basis{}, errMayBeErased(path)
		}
		return current, nil
	}
	had, present, err := s.follow(k.Heads[0])
	switch {
	case err != nil:
		return basis{}, err
	case had == nil: // the node was restored from an older backup
		return basis{path: path}, nil
	case present == nameOf(path) && now == nil: // it was deleted
		return current, nil
	case present == nameOf(path):
		return s.basisAt(path, had, k.Heads)
	case !k.mayBeOpen():
		return current, nil
	case present == "":
		return basis{}, errMovedAway(path)
	}
	return s.basisAfterRename(path, page.PathOf(present), had, k, c)
}

// follow returns a commit, and the present name of its page or file. The commit is nil if the sender cannot have it, and
// the name is empty if it has moved out of their sight.
func (s *session) follow(h storage.Hash) (c *storage.Commit, present string, err error) {
	c, err = s.view.Store.Commit(h)
	if errors.Is(err, storage.ErrNotFound) {
		return nil, "", nil
	}
	if err != nil {
		return nil, "", err
	}
	present, err = s.view.Pages.Whereabouts(c)
	return c, present, err
}

// basisAfterRename lets a save to the old path of a renamed page or file follow it, if it is the same document. A lock shows
// that, and so does a text that is much the same.
func (s *session) basisAfterRename(path, renamed string, had *storage.Commit, k known, c content) (basis, error) {
	if k.isLocked {
		return s.basisAt(renamed, had, k.Heads)
	}
	if isPage(path) {
		before, err := page.ViewOf(s.ctx, s.view.Store, k.Heads)
		if err != nil {
			return basis{}, err
		}
		old, text := string(before.Text), string(page.PlainText(c.raw))
		keepsAll := old != "" && similar.Extends(text, old)
		if keepsAll || similar.Score(old, text) >= similar.Threshold {
			return basis{path: had.Path, heads: k.Heads, isApart: !keepsAll}, nil
		}
	}
	if s.view.Readers.Widens(nameOf(renamed), nameOf(path)) {
		return basis{}, errMovedAway(path)
	}
	return basis{path: path}, nil
}

// basisAt returns the basis of a save on heads, of which had is one, to the page or file that stands at a path now.
func (s *session) basisAt(path string, had *storage.Commit, heads []storage.Hash) (basis, error) {
	if isPage(path) { // its save follows renames by itself
		return basis{path: had.Path, heads: heads}, nil
	}
	old, err := s.view.Pages.FileRevision(page.FileName(had.Path), had.Hash)
	if err != nil {
		return basis{}, err
	}
	f, err := s.view.Pages.File(page.FileName(path))
	switch {
	case err != nil:
		return basis{}, err
	case f.Live && !f.Conflict && old.Manifest != nil && f.Shown.Manifest.SHA256 == old.Manifest.SHA256:
		return basis{path: path, heads: f.Heads}, nil // it was only renamed or restored
	case had.Path != path:
		return basis{path: path}, nil
	}
	return basis{path: path, heads: heads}, nil
}
