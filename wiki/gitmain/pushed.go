package gitmain

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/erwik/erwik/storage"
)

// The leader saves the edits of a push in its own log, so a ban of the leader can hide what was pushed to an honest node.
// Therefore the node that takes a push notes which commits the leader has made of it, and saves them again if a ban
// revokes them. It cannot go by their Import alone, which a thief could give to any text.

const (
	// pushedState, followed by a number below maxNotedPushes, names the stored hashes of the commits of one push.
	pushedState = "git/pushed/"
	// nextPushedState names the stored number of pushes that were noted.
	nextPushedState = "git/next-pushed"

	maxNotedPushes = 1000
	maxNotedEdits  = 2000 // of one push
)

// notePushed stores the last commit of each path that another node has saved for a push to this one.
func (m *Main) notePushed(edits []edit) error {
	store := m.cfg.Store
	var hashes []byte
	noted := make(map[string]bool)
	for _, e := range slices.Backward(edits) {
		if noted[e.path] || len(noted) == maxNotedEdits {
			continue
		}
		h, known, err := store.Imported(e.commit.String(), e.path)
		if err != nil {
			return err
		}
		if !known {
			continue
		}
		c, err := store.Commit(h)
		if err != nil {
			return err
		}
		noted[e.path] = true
		if c.Log.Node != store.Node() {
			hashes = append(hashes, h[:]...)
		}
	}
	if len(hashes) == 0 {
		return nil
	}
	m.notingPush.Lock()
	defer m.notingPush.Unlock()
	stored, err := store.ReadState(nextPushedState)
	if err != nil {
		return err
	}
	next := 0
	for _, s := range stored {
		next, _ = strconv.Atoi(string(s.Value)) // any slot will do
	}
	return store.PutState(
		storage.State{Name: fmt.Sprint(pushedState, next%maxNotedPushes), Value: hashes},
		storage.State{Name: nextPushedState, Value: []byte(strconv.Itoa(next + 1))},
	)
}

// keepPushed saves the revoked edits of this node's pushes again: at the start, and after each ban, until Close.
func (m *Main) keepPushed() {
	for {
		if err := m.saveRevokedPushed(); err != nil && m.ctx.Err() == nil {
			m.log.Error("a ban hides edits that were pushed to this node; the next start saves them again", "err", err)
		}
		select {
		case <-m.ctx.Done():
			return
		case <-m.membersChanged:
		}
	}
}

func (m *Main) saveRevokedPushed() error {
	store := m.cfg.Store
	if len(store.FormerMembers()) == 0 {
		return nil
	}
	stored, failures := store.ReadState(pushedState)
	var revoked []storage.Revision
	for _, s := range stored {
		for h := range slices.Chunk(s.Value, len(storage.Hash{})) {
			r, err := store.Revision(storage.Hash(h))
			if err != nil && !errors.Is(err, storage.ErrNotFound) {
				return err
			}
			if err == nil && r.Revoked && !store.Erased().Has(r.Hash) {
				revoked = append(revoked, r)
			}
		}
	}
	// The latest go first, since their copies also bring the earlier ones back into the history.
	slices.SortFunc(revoked, func(a, b storage.Revision) int { return cmp.Compare(b.Generation, a.Generation) })
	for _, r := range revoked {
		if err := m.saveAgain(r.Commit); err != nil {
			failures = errors.Join(failures, fmt.Errorf("commit %s: %w", r.Hash, err))
		}
	}
	return failures
}

// saveAgain saves a child of the revoked commit c with the same content, unless a head follows c already.
func (m *Main) saveAgain(c *storage.Commit) error {
	isFollowed, err := m.isFollowed(c)
	if err != nil || isFollowed {
		return err
	}
	content, err := m.cfg.Store.Content(c.Hash)
	if err != nil {
		return err
	}
	_, err = m.cfg.Store.Save(m.ctx, storage.Draft{
		Kind: c.Kind, Path: c.Path, Content: content, Parents: []storage.Hash{c.Hash},
		Author: c.Author, Message: c.Message, Import: c.Import,
	})
	return err
}

// isFollowed reports whether c is an ancestor of a head of its path.
func (m *Main) isFollowed(c *storage.Commit) (bool, error) {
	heads, err := m.cfg.Store.Heads(c.Path)
	if err != nil {
		return false, err
	}
	var open []storage.Hash
	for _, head := range heads {
		open = append(open, head.Hash)
	}
	for seen := make(map[storage.Hash]bool); len(open) > 0; open = open[1:] {
		if open[0] == c.Hash {
			return true, nil
		}
		if seen[open[0]] {
			continue
		}
		seen[open[0]] = true
		later, err := m.cfg.Store.Commit(open[0])
		if err != nil {
			return false, err
		}
		if later.Generation > c.Generation {
			open = append(open, later.Parents...)
		}
	}
	return false, nil
}
