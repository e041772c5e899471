package httpapi

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/ingest"
	"github.com/erwik/erwik/wiki/metrics"
	"github.com/erwik/erwik/wiki/server"
)

// ImportItems serves POST import/items, which imports the current versions of pages.
func (h *Handler) ImportItems(w http.ResponseWriter, r *http.Request) error {
	var request api.ImportRequest
	if err := h.ReadJSON(w, r, &request); err != nil {
		return err
	}
	return h.ingest(w, r, request, nil)
}

// ImportFile serves PUT import/files/{path}, which imports the current version of a file.
func (h *Handler) ImportFile(w http.ResponseWriter, r *http.Request) error {
	receiver := server.UploadTo(h.View)
	if err := receiver.Check(r.ContentLength); err != nil {
		return err
	}
	body := h.HoldBody(w, r, r.Body)
	defer body.Release()
	if err := body.Grow(storage.MaxChunk); err != nil {
		return err
	}
	stored, err := receiver.Receive(r.Context(), body)
	body.Release()
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF):
		return api.BadRequest("body", "it ended early")
	case err != nil:
		return err
	}
	defer func() {
		if err := stored.Release(); err != nil {
			h.Log.Error("release an imported file", "err", err)
		}
	}()
	query, content := r.URL.Query(), stored.Manifest()
	sum := hex.EncodeToString(content.SHA256[:])
	if query.Get("sha256") != sum {
		return api.BadRequest("sha256", "the body has the SHA-256 %s; the file changed or was cut off", sum)
	}
	item := api.ImportItem{Path: mux.Vars(r)["path"], SHA256: sum, Author: query.Get("author"), Summary: query.Get("summary")}
	if query.Has("time") {
		if item.Time, err = time.Parse(time.RFC3339, query.Get("time")); err != nil {
			return api.BadRequest("time", "%v", err)
		}
	}
	view, err := h.AfterUpload(r)
	if err != nil {
		return err
	}
	now := &Handler{View: view}
	return now.ingest(w, r, api.ImportRequest{
		ImportOptions: api.ImportOptions{
			Source: query.Get("source"), Related: query["related"], Unrelated: query.Get("unrelated") == "true",
			Base: query["base"], Overwrite: query.Get("overwrite") == "true",
		},
		Items: []api.ImportItem{item},
	}, content)
}

func (h *Handler) ingest(w http.ResponseWriter, r *http.Request, request api.ImportRequest, content *storage.Manifest) error {
	if request.Source == "" {
		return api.BadRequest("source", "it is missing")
	}
	if max(len(request.Items), len(request.Related), len(request.Base)) > api.MaxImportItems {
		return api.BadRequest("body", "a list has more than %d entries", api.MaxImportItems)
	}
	if !h.Guard.IsOperator(r) {
		for i := range request.Items {
			request.Items[i].Time = time.Time{}
		}
	}
	leave, err := h.Limits.Saves.Enter(r.Context(), h.ClientOf(r))
	if err != nil {
		return err
	}
	batch := ingest.Batch{Store: h.Store, Pages: h.Pages, Readers: h.Readers, Options: request.ImportOptions, Upload: content}
	defer leave()
	results, err := batch.Apply(r.Context(), request.Items)
	h.Metrics.Commits(metrics.OriginImport, batch.Commits)
	if batch.Commits > 0 {
		h.noteImport(r, request)
	}
	if err != nil {
		return err
	}
	digest := h.Store.Stats().Digest
	response := api.ImportResponse{Items: results, Digest: hex.EncodeToString(digest[:])}
	if request.DryRun {
		response.FileLimit = h.fileLimit()
	}
	return server.AnswerJSON(w, r, http.StatusOK, response)
}

// fileLimit tells a dry run, which sends no sizes, which files would be refused.
func (h *Handler) fileLimit() *api.FileLimit {
	receiver := server.UploadTo(h.View)
	most := receiver.Most()
	refusal := server.RouteErrorOf(receiver.Exceeded(most))
	return &api.FileLimit{MaxBytes: most, Refusal: refusal.Detail.String() + "; " + refusal.Next.String()}
}

// noteImport puts an import into the audit log. Its commits name their sender even if that fails.
func (h *Handler) noteImport(r *http.Request, request api.ImportRequest) {
	first := request.Items[0]
	action := i18n.Format("imported pages or files, beginning with %.200q by %.200q", first.Path, first.Author)
	topic := fmt.Sprintf("%.200s", request.Source)
	if err := h.Readers.NoteSent(context.WithoutCancel(r.Context()), topic, action); err != nil {
		h.Log.Error("note an import in the audit log", "err", err)
	}
}
