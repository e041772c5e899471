package httpapi

import (
	"encoding/hex"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// This file has what the routes of pages do for a name that begins with [page.FilesFolder].

// parsePageOrFile checks the name of a page or file, and returns it in its canonical form.
func parsePageOrFile(raw string) (page.Name, error) {
	rest, isFile := strings.CutPrefix(raw, page.FilesFolder)
	if !isFile {
		return page.ParseName(raw)
	}
	file, err := page.ParseFileName(rest)
	return page.Name(file.Shown()), err
}

// fileHistory lists the revisions of a file.
func (h *Handler) fileHistory(w http.ResponseWriter, r *http.Request, raw string) error {
	name, err := page.ParseFileName(raw)
	if err != nil {
		return err
	}
	revisions, next, err := readRevisions(r, func(before uint64, limit int) (revisions []storage.Revision, err error) {
		if route.IsSet(r.URL.Query().Get("follow")) {
			revisions, err = h.Pages.Lineage(page.Name(name.Shown()), before, limit)
		} else {
			revisions, err = h.Pages.FileHistory(name, before, limit)
		}
		if err == nil && len(revisions) == 0 && before == 0 {
			return nil, page.ErrNoFile
		}
		return revisions, err
	})
	if err != nil {
		return err
	}
	f, err := h.Pages.File(name)
	if err != nil {
		return err
	}
	items := h.revisionEntries(revisions)
	for i, revision := range revisions {
		if items[i].File, err = h.fileContent(revision.Commit, f.Heads); err != nil {
			return err
		}
	}
	return server.AnswerJSON(w, r, http.StatusOK, api.ListOf(items, next))
}

// fileContent describes what the commit c has saved, of a file with some heads. It is nil for a deletion, and for
// what is erased.
func (h *Handler) fileContent(c *storage.Commit, heads []storage.Hash) (*api.FileContent, error) {
	name, isFile := page.FileOfPath(c.Path)
	if !isFile || c.Kind != storage.KindFile || c.Erased {
		return nil, nil
	}
	v, err := h.Pages.FileRevision(name, c.Hash)
	if errors.Is(err, storage.ErrErased) || errors.Is(err, page.ErrNoRevision) { // just now
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return &api.FileContent{
		Size: v.Manifest.Size, SHA256: hex.EncodeToString(v.Manifest.SHA256[:]), Missing: v.Missing, Current: slices.Contains(heads, c.Hash),
	}, nil
}

// answerRestored responds to the restoration of a page or file. A file can come back without its bytes, as at a small
// node, and then the response warns.
func (h *Handler) answerRestored(w http.ResponseWriter, r *http.Request, saved page.Saved) error {
	content, err := h.fileContent(saved.Commit, saved.Heads)
	if err != nil {
		return err
	}
	if content != nil && content.Missing > 0 {
		api.AddWarning(w.Header(), saved.Commit.Path+" is missing at this node; readers get it only while a node that has it can be reached")
	}
	return server.AnswerJSON(w, r, http.StatusOK, h.saveAnswerOf(saved))
}
