package dav

import (
	"cmp"
	"errors"
	"fmt"
	"html"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
	"uuid"

	"golang.org/x/net/webdav"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// maxOwner is how many bytes a client may say about itself in a lock.
const maxOwner = 1 << 10

// ownLock returns the sender's lock on just this path.
func (s *session) ownLock(path string) (l lock, found bool) {
	for _, l := range s.drive.locks.covering(s.sender().Token, path) {
		if l.Path == path && l.By.Token == s.sender().Token {
			return l, true
		}
	}
	return lock{}, false
}

// lock serves LOCK, which takes a lock if it has a body, and otherwise renews one.
func (q *request) lock() error {
	e, err := q.stat(q.path)
	if err != nil {
		return err
	}
	r, err := q.forLibrary()
	if err != nil {
		return err
	}
	r.URL.Path = escapeAddress(q.r.URL.Path) // the library would write it unescaped
	r.Header.Set("Timeout", "Second-"+strconv.Itoa(lockSeconds(r.Header.Get("Timeout"))))
	return (&lockSystem{session: q.session, path: q.path, entry: e}).serve(q.w, r)
}

// lockSeconds returns how long a lock lasts whose client has sent a header Timeout.
func lockSeconds(header string) int {
	first, _, _ := strings.Cut(header, ",")
	seconds, err := strconv.Atoi(strings.TrimPrefix(strings.TrimSpace(first), "Second-"))
	if most := int(maxLockTime.Seconds()); err != nil || seconds <= 0 || seconds > most {
		return most
	}
	return seconds
}

func (q *request) unlock() error {
	r, err := q.forLibrary()
	if err != nil {
		return err
	}
	return (&lockSystem{session: q.session, path: q.path}).serve(q.w, r)
}

// lockSystem implements [webdav.LockSystem] for one request.
type lockSystem struct {
	noLocks
	session *session
	path    string
	entry   *entry // nil if the path is free
	refusal error  // for which the library would have only the status 500
}

// serve lets the library respond, unless a lock is refused.
func (ls *lockSystem) serve(w http.ResponseWriter, r *http.Request) error {
	response := newBufferedResponse()
	(&webdav.Handler{FileSystem: &oneFile{exists: ls.entry != nil}, LockSystem: ls}).ServeHTTP(response, r)
	if ls.refusal != nil {
		return ls.refusal
	}
	response.sendTo(w)
	return nil
}

// Create implements [webdav.LockSystem].
func (ls *lockSystem) Create(now time.Time, details webdav.LockDetails) (token string, err error) {
	l, err := ls.session.newLock(ls.path, ls.entry, details)
	if err == nil {
		l.Since, l.Expires = now, now.Add(details.Duration)
		err = ls.session.drive.locks.add(l)
	}
	ls.refusal = err
	return l.Token, err
}

// newLock returns the lock that the sender may take on a path with the entry e, which may be nil. A claim from elsewhere
// refuses it, so that the program opens the file read-only.
func (s *session) newLock(path string, e *entry, details webdav.LockDetails) (l lock, err error) {
	by := s.view.Principal
	l = lock{Token: "urn:uuid:" + uuid.New().String(), Path: path, By: by.Identity, Holder: cmp.Or(by.DisplayName, by.Name), Owner: details.OwnerXML}
	if len(l.Owner) > maxOwner {
		return l, errLimit("bytes as the owner of a lock", maxOwner)
	}
	if e != nil && e.isFolder {
		l.IsDeep, l.Writes = !details.ZeroDepth, maps.Collect(by.Writes.Borders())
		return l, by.CheckWrite(path)
	}
	if err := s.checkTarget(path, e); err != nil {
		return l, err
	}
	l.IsPrivate, l.IsUnmapped = s.isTemporary(path), e == nil
	if !e.isStored() {
		return l, nil
	}
	if _, isClaimed := s.claims()[e.name()]; isClaimed {
		return l, errLocked(path)
	}
	l.Opened = e.heads
	l.Base, err = s.baseOfLock(e)
	return l, err
}

// baseOfLock returns the revision of an entry that the sender has had last, since some programs read before they lock.
// Otherwise it returns the current one.
func (s *session) baseOfLock(e *entry) ([]storage.Hash, error) {
	k, err := s.recall(e.path)
	if err != nil || len(k.Heads) == 0 {
		return e.base, err
	}
	if s.view.Pages.Erasures().Check(k.Heads...) != nil {
		return k.Heads, nil // which refuses a save, unless the program reads again
	}
	_, present, err := s.follow(k.Heads[0])
	if present != e.name() {
		return e.base, err
	}
	return k.Heads, nil
}

// claims returns those of synced folders and other nodes, by name.
func (s *session) claims() map[string]api.Claim {
	byName := map[string]api.Claim{}
	for _, claim := range slices.Backward(s.drive.cfg.Claims.Others()) {
		byName[claim.File] = claim
	}
	return byName
}

// find returns the sender's lock with a lock token, if it holds for the path of the request.
func (ls *lockSystem) find(token string) (lock, error) {
	l, found := ls.session.drive.locks.byToken(token)
	if !found || l.By.User != ls.session.sender().User || !l.covers(ls.path) {
		return l, webdav.ErrNoSuchLock
	}
	return l, nil
}

// Refresh implements [webdav.LockSystem].
func (ls *lockSystem) Refresh(now time.Time, token string, duration time.Duration) (webdav.LockDetails, error) {
	l, err := ls.find(token)
	if err != nil {
		return webdav.LockDetails{}, err
	}
	locks := ls.session.drive.locks
	if ls.refusal = ls.session.checkWrite(l.Path); ls.refusal != nil {
		return webdav.LockDetails{}, errors.Join(ls.refusal, locks.remove(l))
	}
	ls.refusal = locks.update(l, func(l *lock) { l.Expires = now.Add(duration) })
	return webdav.LockDetails{Root: escapeAddress(addressOf(l.Path)), Duration: duration, OwnerXML: l.Owner, ZeroDepth: !l.IsDeep}, ls.refusal
}

// Unlock implements [webdav.LockSystem].
func (ls *lockSystem) Unlock(_ time.Time, token string) error {
	l, err := ls.find(token)
	if err != nil {
		return err
	}
	ls.refusal = ls.session.drive.locks.remove(l)
	return ls.refusal
}

// activeLock returns the XML that tells who has an entry open, or "". Only its own client gets the token of a lock, and
// an external user learns no colleague's name.
func (s *session) activeLock(e *entry, claims map[string]api.Claim) string {
	var l lock
	if locks := s.drive.locks.covering(s.sender().Token, e.path); len(locks) > 0 {
		l = locks[0]
	} else if claim, isClaimed := claims[e.name()]; isClaimed && e.isStored() {
		holder := cmp.Or(claim.Holder, "somebody") + ", in " + claim.Node
		l = lock{Path: e.path, Holder: holder, Expires: time.Now().Add(maxLockTime)}
	} else {
		return ""
	}
	switch {
	case l.By.Token == s.sender().Token:
	case s.view.Principal.IsExternal:
		l.Token, l.Owner = "", "somebody"
	default:
		l.Token, l.Owner = "", html.EscapeString(l.Holder)
	}
	depth := "0"
	if l.IsDeep {
		depth = "infinity"
	}
	return fmt.Sprintf(`<D:activelock><D:locktype><D:write/></D:locktype><D:lockscope><D:exclusive/></D:lockscope>`+
		`<D:depth>%s</D:depth><D:owner>%s</D:owner><D:timeout>Second-%d</D:timeout><D:locktoken><D:href>%s</D:href></D:locktoken>`+
		`<D:lockroot><D:href>%s</D:href></D:lockroot></D:activelock>`,
		depth, l.Owner, int(time.Until(l.Expires).Seconds())+1, cmp.Or(l.Token, "urn:uuid:"+uuid.Nil().String()), html.EscapeString(escapeAddress(addressOf(l.Path))))
}
