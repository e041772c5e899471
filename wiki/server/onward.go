package server

import (
	"errors"
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/page"
)

// This file leads the old addresses of pages and folders to their new names, as far as the reader may know those.

// movedSection is [page.Service.SectionMovedTo]. An error counts as no rename, so the old name is used as it is.
func (v *View) movedSection(old string) string {
	to, err := v.Pages.SectionMovedTo(old)
	if err != nil {
		v.Log.Warn("find the new name of a folder", "err", err)
		return ""
	}
	return string(to)
}

// MovedFiles returns the new name of a renamed page or folder that has neither pages nor files left, or "".
func (v *View) MovedFiles(old string) string {
	if files, _, err := v.Pages.Files(old+"/", "", 1); err != nil || len(files) > 0 {
		return ""
	}
	return v.movedSection(old)
}

// RedirectSection redirects if a page or folder was renamed, and has no pages left. The address is prefix, followed by
// that of the new name.
func (v *View) RedirectSection(w http.ResponseWriter, r *http.Request, prefix string, old page.Name) (done bool) {
	to := v.movedSection(string(old))
	if to != "" {
		RedirectOnward(w, r, prefix+PageURL(page.Name(to)), r.URL.RawQuery)
	}
	return to != ""
}

// RedirectFilter is RedirectSection for a name in the query, under one of some keys.
func (v *View) RedirectFilter(w http.ResponseWriter, r *http.Request, keys ...string) (done bool) {
	query := r.URL.Query()
	for _, key := range keys {
		if to := v.movedSection(strings.Trim(query.Get(key), " /")); to != "" {
			query.Set(key, to)
			RedirectOnward(w, r, r.URL.EscapedPath(), query.Encode())
			return true
		}
	}
	return false
}

// RedirectMoved redirects if err says that a page has one new name, and otherwise returns err. The address has prefix
// and suffix around that of the page.
func RedirectMoved(w http.ResponseWriter, r *http.Request, err error, prefix, suffix string) error {
	moved, ok := errors.AsType[*api.Error](err)
	if !ok || moved.Code != "moved" || moved.To == "" {
		return err
	}
	RedirectOnward(w, r, prefix+PageURL(page.Name(moved.To))+suffix, r.URL.RawQuery)
	return nil
}

// RedirectOnward redirects only for now, because another page may get the old name.
func RedirectOnward(w http.ResponseWriter, r *http.Request, path, query string) {
	if query != "" {
		path += "?" + query
	}
	w.Header()["Cache-Control"] = ValueNoCache
	http.Redirect(w, r, path, http.StatusTemporaryRedirect)
}
