package dav

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/scoped"
)

// refusal is an error with its response. Only programs get it, so it has no translation.
type refusal struct {
	status             int
	code, detail, next string
}

func refuse(status int, code, next, format string, args ...any) error {
	return &refusal{status, code, fmt.Sprintf(format, args...), next}
}

func (r *refusal) Error() string { return r.detail }

// Problem describes it for package server.
func (r *refusal) Problem() (status int, code, next string) { return r.status, r.code, r.next }

func errNeedsToken() error {
	return refuse(http.StatusUnauthorized, "no_token", "make a token under Your account, Connect a drive, and send it as the password",
		"the drive takes only the token of a user")
}

func errNotFound(path string) error {
	return refuse(http.StatusNotFound, "not_found", "list its folder", "there is no %.200q", path)
}

func errNoParent(path string) error {
	return refuse(http.StatusConflict, "no_folder", "make the folder first", "there is no folder %.200q", parentOf(path))
}

func errMethod(method, path string) error {
	return refuse(http.StatusMethodNotAllowed, "bad_method", "open the address in a file manager, or choose another name",
		"%s is not for what is at %.200q", method, "/"+path)
}

func errHeader(name, why string) error {
	return refuse(http.StatusBadRequest, "bad_header", "correct the request", "the header %s %s", name, why)
}

func errLocked(path string) error {
	return refuse(http.StatusLocked, "locked", "wait until it is closed, or save under another name", "%.200q is open in a program", path)
}

func errWiderReaders(path string) error {
	return refuse(http.StatusForbidden, "readers_change", "if that is intended, do it in the browser, which names them",
		"at %.200q, more people could read it", path)
}

func errMayBeErased(path string) error {
	return refuse(http.StatusConflict, "erased", "open the present version, and repeat your change there",
		"%.200q may hold what was erased in the wiki", path)
}

func errMovedAway(path string) error {
	return refuse(http.StatusConflict, "moved", "keep your version, and ask whoever has moved it",
		"%.200q was moved, since you have opened it, to where fewer people can read it", path)
}

func errLimit(what string, most int) error {
	return refuse(http.StatusInsufficientStorage, "quota", "try again later, or do it in parts", "the drive takes at most %d %s", most, what)
}

// ofMove returns the error of a rename as clients understand it. They take 409 for a missing folder.
func ofMove(err error, to string) error {
	switch {
	case errors.Is(err, scoped.ErrChange):
		return errWiderReaders(to)
	case errors.Is(err, page.ErrPageExists), errors.Is(err, page.ErrInConflict):
		return refuse(http.StatusForbidden, "in_conflict", "resolve the conflict first, or choose another name",
			"something that would move to %.200q is in conflict, or its new name is taken", to)
	}
	return err
}
