package dav

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/statetable"
)

const (
	// maxLockTime is how long a lock lasts unless its client renews it.
	maxLockTime = time.Hour
	// A user has at most maxLocks at a node, and all users maxLocksAtNode. davfs2 locks each file until it is uploaded.
	maxLocks, maxLocksAtNode = 5000, 20_000
	// maxClaimed is how many locks are claims, the oldest first. The node's synced folders need claims too.
	maxClaimed = 500
)

// lock is an exclusive write lock.
type lock struct {
	Token   string         `json:"token"`
	Path    string         `json:"path"`
	By      authz.Identity `json:"by"`
	Holder  string         `json:"holder"`          // what people call the user
	Owner   string         `json:"owner,omitempty"` // XML that the client has sent, and only it gets back
	Since   time.Time      `json:"since"`
	Expires time.Time      `json:"expires"`

	// IsDeep says that it holds for all below a folder, as far as Writes, the borders of its user's rights, lets them write.
	IsDeep bool            `json:"deep,omitempty"`
	Writes map[string]bool `json:"writes,omitempty"`
	// IsPrivate says that Path is a temporary one, which each token has for itself.
	IsPrivate bool `json:"private,omitempty"`
	// IsUnmapped says that nothing was at Path, and its client has not saved there yet.
	IsUnmapped bool `json:"unmapped,omitempty"`
	// Opened are the heads when it was taken, and Base is the base of the next save.
	Opened []storage.Hash `json:"opened,omitempty"`
	Base   []storage.Hash `json:"base,omitempty"`
}

// key is the same for locks on one file. No path begins with a slash.
func (l lock) key() string {
	if l.IsPrivate {
		return "/" + keyOf(l.By.Token, l.Path)
	}
	return l.Path
}

func (l lock) isLive() bool { return l.Token != "" && time.Now().Before(l.Expires) }

// covers reports whether the lock holds for a path.
func (l lock) covers(path string) bool {
	return l.Path == path || l.IsDeep && isWithin(path, l.Path) && authz.NewScope(l.Writes).Has(nameOf(path))
}

// lockTable holds the locks of a node. They outlast a restart, or the next save of each open document would be refused.
// It is safe for concurrent use.
type lockTable struct {
	changed task.Signal

	mu     sync.Mutex
	stored *statetable.Table[lock] // by key
}

func openLocks(store *storage.Store) (*lockTable, error) {
	stored, err := statetable.Open[lock](store, StatePrefix+"lock/")
	return &lockTable{stored: stored}, err
}

// covering returns the locks that hold for a path as a token sees it, the innermost first.
func (t *lockTable) covering(token, path string) []lock {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.coveringLocked(token, path)
}

func (t *lockTable) coveringLocked(token, path string) (found []lock) {
	if len(t.stored.Rows) == 0 {
		return nil
	}
	if l := t.stored.Rows["/"+keyOf(token, path)]; l.isLive() {
		found = append(found, l)
	}
	for at := path; ; at = parentOf(at) {
		if l := t.stored.Rows[at]; l.isLive() && l.covers(path) {
			found = append(found, l)
		}
		if at == "" {
			return found
		}
	}
}

// within returns the locks at and below a path.
func (t *lockTable) within(path string) (found []lock) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, l := range t.stored.Rows {
		if isWithin(l.Path, path) && l.isLive() {
			found = append(found, l)
		}
	}
	return found
}

// byToken returns the lock that has a lock token.
func (t *lockTable) byToken(token string) (l lock, found bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, l := range t.stored.Rows {
		if l.Token == token && l.isLive() {
			return l, true
		}
	}
	return lock{}, false
}

// add enters a lock, unless it overlaps another, or there are too many.
func (t *lockTable) add(l lock) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.coveringLocked(l.By.Token, l.Path)) > 0 {
		return errLocked(l.Path)
	}
	own := 0
	for _, other := range t.stored.Rows {
		if l.IsDeep && !other.IsPrivate && other.isLive() && l.covers(other.Path) {
			return errLocked(l.Path)
		}
		if other.By.User == l.By.User {
			own++
		}
	}
	switch {
	case own >= maxLocks:
		return errLimit("locks of one user", maxLocks)
	case len(t.stored.Rows) >= maxLocksAtNode:
		return errLimit("locks at a node", maxLocksAtNode)
	}
	defer t.changed.Notify()
	return t.stored.PutUnsynced(l.key(), l)
}

// update changes a lock, unless it has ended.
func (t *lockTable) update(l lock, change func(*lock)) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	now := t.stored.Rows[l.key()]
	if now.Token != l.Token {
		return nil
	}
	change(&now)
	return t.stored.PutUnsynced(l.key(), now)
}

// setBase notes the revision that the client of a lock has.
func (t *lockTable) setBase(l lock, base []storage.Hash) error {
	if l.IsUnmapped {
		defer t.changed.Notify() // now there is something to claim
	}
	return t.update(l, func(l *lock) {
		if l.IsUnmapped {
			l.IsUnmapped, l.Opened = false, base
		}
		l.Base = base
	})
}

func (t *lockTable) remove(l lock) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.stored.Rows[l.key()].Token != l.Token {
		return nil
	}
	defer t.changed.Notify()
	return t.stored.DeleteUnsynced(l.key())
}

// expire removes the locks whose time is over, also those that a wrong clock has given more. It returns the claims of the
// others, and their number.
func (t *lockTable) expire(now time.Time) (claims []api.Claim, left int, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var open []lock
	for key, l := range t.stored.Rows {
		if rest := l.Expires.Sub(now); rest <= 0 || rest > 2*maxLockTime {
			err = errors.Join(err, t.stored.DeleteUnsynced(key))
		} else if len(l.Opened) > 0 {
			open = append(open, l)
		}
	}
	slices.SortFunc(open, func(a, b lock) int { return a.Since.Compare(b.Since) })
	for _, l := range open[:min(len(open), maxClaimed)] {
		claims = append(claims, api.Claim{File: nameOf(l.Path), Commit: l.Opened[0], Holder: l.Holder})
	}
	return claims, len(t.stored.Rows), err
}
