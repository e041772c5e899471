package dav

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/webdav"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/server"
)

// change is a path that a request changes.
type change struct {
	path string
	// isWhole says that it comes or goes, with all below it. That changes its folder too.
	isWhole bool
}

// checkConditions returns an error unless the conditions of the request hold for the entry that it names, which may be nil,
// and it shows the tokens of all locks on what it changes. isStated reports whether it names the version of that entry.
func (q *request) checkConditions(e *entry, changes ...change) (isStated bool, err error) {
	etag := ""
	if e != nil && (!e.isPlaceholder || q.r.Header.Get("If-Match") != "") {
		etag = tagOrAny(e)
	}
	if err := server.CheckMatch(q.r, etag); err != nil {
		return false, err
	}
	since, err := http.ParseTime(q.r.Header.Get("If-Unmodified-Since")) // RFC 9110 has an invalid date ignored
	if err == nil && q.r.Header.Get("If-Match") == "" && e != nil && !e.isFolder && e.modified.Truncate(time.Second).After(since) {
		return false, refuse(http.StatusPreconditionFailed, "changed", "read it again", "%.200q has changed since that date", e.path)
	}
	lists, err := parseIf(q.r)
	if err != nil {
		return false, err
	}
	held, err := q.firstThatHolds(lists, e)
	if err != nil {
		return false, err
	}
	for _, c := range changes {
		for _, l := range q.locksOn(c) {
			if l.By.User != q.sender().User || !namesToken(lists, l.Token) {
				return false, errLocked(c.path)
			}
		}
	}
	namesTag := slices.ContainsFunc(held.conditions, func(c webdav.Condition) bool { return !c.Not && c.ETag == etag && etag != "" })
	match := q.r.Header.Get("If-Match")
	return namesTag || match != "" && match != "*", nil
}

// tagOrAny returns the entity tag of a file. A folder has none, and so matches only "*".
func tagOrAny(e *entry) string {
	if e.isFolder {
		return "*"
	}
	return e.etag
}

// locksOn returns the locks that stand against a change. Those on what the sender cannot read do not: it stays as it is.
func (s *session) locksOn(c change) []lock {
	token := s.sender().Token
	found := s.drive.locks.covering(token, c.path)
	if !c.isWhole {
		return found
	}
	found = append(found, s.drive.locks.covering(token, parentOf(c.path))...)
	for _, l := range s.drive.locks.within(c.path) {
		if !l.IsPrivate && s.view.Principal.CanRead(nameOf(l.Path)) {
			found = append(found, l)
		}
	}
	return found
}

// conditionList is a list in the header If, whose conditions must all hold.
type conditionList struct {
	address    string // of the resource; "" for that of the request
	conditions []webdav.Condition
}

func namesToken(lists []conditionList, token string) bool {
	return slices.ContainsFunc(lists, func(list conditionList) bool {
		return slices.ContainsFunc(list.conditions, func(c webdav.Condition) bool { return c.Token == token })
	})
}

// firstThatHolds returns the first list that holds, and an error if there are lists and none does. e is the entry of the request.
func (q *request) firstThatHolds(lists []conditionList, e *entry) (conditionList, error) {
	for _, list := range lists {
		subject := e
		if list.address != "" {
			path, err := parsePath(list.address)
			if err != nil || !route.IsDrive(list.address) {
				continue
			}
			if subject, err = q.stat(path); err != nil {
				return conditionList{}, err
			}
		}
		if !slices.ContainsFunc(list.conditions, func(c webdav.Condition) bool { return q.holds(c, subject) == c.Not }) {
			return list, nil
		}
	}
	if len(lists) == 0 {
		return conditionList{}, nil
	}
	return conditionList{}, refuse(http.StatusPreconditionFailed, "changed", "lock or read it again", "no condition of the header If holds")
}

// holds evaluates a condition without its Not. A lock token holds while its lock lasts, whichever resource the list names:
// clients name that of a move's destination without saying so.
func (s *session) holds(c webdav.Condition, subject *entry) bool {
	if c.ETag != "" {
		return subject != nil && strings.TrimPrefix(c.ETag, "W/") == subject.etag
	}
	_, isLive := s.drive.locks.byToken(c.Token)
	return isLive
}

// parseIf returns the lists of the header If. The library has the parser, but shows its result only to a lock system, and
// ignores Not and entity tags. So it gets a request for which each list is noted, and fails.
func parseIf(r *http.Request) ([]conditionList, error) {
	header := strings.Join(r.Header.Values("If"), " ")
	if header == "" {
		return nil, nil
	}
	const own = "/"
	header = strings.ReplaceAll(header, "</", "<//"+r.Host+"/") // it drops the lists of addresses without a host
	probe := &http.Request{Method: "MKCOL", Host: r.Host, URL: &url.URL{Path: own}, Header: http.Header{"If": {header}}}
	noted, response := &listNoter{}, newBufferedResponse()
	(&webdav.Handler{FileSystem: &oneFile{}, LockSystem: noted}).ServeHTTP(response, probe)
	if response.status == http.StatusBadRequest {
		return nil, errHeader("If", "is malformed")
	}
	if len(noted.lists) == 0 {
		return nil, errHeader("If", "names only other hosts; a proxy in front must pass the Host header on")
	}
	for i, list := range noted.lists {
		if list.address == own {
			noted.lists[i].address = ""
		}
	}
	return noted.lists, nil
}

// listNoter is a [webdav.LockSystem] that confirms nothing.
type listNoter struct {
	noLocks
	lists []conditionList
}

// Confirm implements [webdav.LockSystem].
func (n *listNoter) Confirm(_ time.Time, address, _ string, conditions ...webdav.Condition) (release func(), err error) {
	n.lists = append(n.lists, conditionList{address, conditions})
	return nil, webdav.ErrConfirmationFailed
}
