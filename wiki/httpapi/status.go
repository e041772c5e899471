package httpapi

import (
	"encoding/hex"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/folder"
	"github.com/erwik/erwik/wiki/server"
)

func (h *Handler) GetStatus(w http.ResponseWriter, r *http.Request) error {
	ready, reason := h.NodeInfo.Ready()
	if ready {
		reason = ""
	}
	stats, git := h.Store.Stats(), h.Git()
	backlog := h.NodeInfo.Backlog()
	partial := h.Principal.Reads != nil
	if partial {
		stats.Pages, stats.Files = min(stats.Pages, uint64(h.Catalog.Count(""))), 0
	}
	if partial && backlog != nil {
		backlog.FileBytes = 0 // it could be the size of a hidden file
	}
	shortage := h.NodeInfo.Shortage()
	if partial && shortage != nil {
		shortage.Bytes, shortage.Needed = 0, 0
	}
	data := h.DataDir(r)
	if data == server.UnknownDir {
		data = ""
	}
	nodes := h.Mesh.Nodes()
	return server.AnswerJSON(w, r, http.StatusOK, api.Status{
		Node: h.Node, Name: h.NodeName, Version: h.Version, Ready: ready, Reason: reason,
		Pages: stats.Pages, Files: stats.Files, FilesMissing: stats.Incomplete, Commits: stats.Commits, Digest: hex.EncodeToString(stats.Digest[:]),
		Vector: h.Store.Vector(), Staged: stats.Pending, Regressed: stats.Regressed,
		Voter: git.Voter, Voters: append([]string{}, git.Voters...), Leader: orNull(git.Leader), Term: git.Term, Cut: git.Decisions, Main: orNull(git.Main),
		Neighbors: h.Mesh.Neighbors(), Data: data, Open: h.IsOpen(), Partial: partial, Copying: h.NodeInfo.Copying(), Backlog: backlog, MainDeferred: git.Deferred,
		Shortage: shortage, FileState: api.OwnFileState(nodes), Copies: api.CountCopies(nodes),
		Folders: api.Map(h.Folders(), func(f folder.Status) api.Folder { return api.Folder(f) }),
	})
}

func orNull(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}

func (h *Handler) Healthz(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Cache-Control", "no-store")
	return server.AnswerText(w, r, http.StatusOK, "ok\n")
}

func (h *Handler) Readyz(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Cache-Control", "no-store")
	if ready, reason := h.NodeInfo.Ready(); !ready {
		w.Header().Set("Retry-After", "1")
		return server.AnswerText(w, r, http.StatusServiceUnavailable, "not ready: "+reason+"\n")
	}
	return server.AnswerText(w, r, http.StatusOK, "ready\n")
}
