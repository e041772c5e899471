package httpapi

import (
	"cmp"
	"io"
	"net/http"
	"slices"
	"strconv"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/server"
)

// pieces writes a long text in pieces that need no share of the memory for answers.
type pieces struct{ io.Writer }

// Write implements io.Writer.
func (p pieces) Write(b []byte) (n int, err error) {
	for piece := range slices.Chunk(b, 32<<10) {
		written, err := p.Writer.Write(piece)
		if n += written; err != nil {
			return n, err
		}
	}
	return n, nil
}

// GetBackup sends a backup of the node to the operator. If it fails, the connection ends
// early, and the client notices that.
func (h *Handler) GetBackup(w http.ResponseWriter, r *http.Request) error {
	if !h.Guard.IsOperator(r) {
		return server.ErrNotOperator
	}
	messages, err := strconv.ParseBool(cmp.Or(r.URL.Query().Get("messages"), "true"))
	if err != nil {
		return api.BadRequest("messages", "want true or false")
	}
	volumes, err := strconv.ParseBool(cmp.Or(r.URL.Query().Get("volumes"), "false"))
	if err != nil {
		return api.BadRequest("volumes", "want true or false")
	}
	w.Header().Set("Content-Type", "application/zstd")
	w.Header().Set("Cache-Control", "no-store")
	if r.Method == http.MethodHead {
		return nil
	}
	if err := h.Backup(r.Context(), pieces{w}, server.BackupOptions{Messages: messages, Volumes: volumes}); err != nil {
		h.Log.Warn("backup not finished", "err", err)
		panic(http.ErrAbortHandler)
	}
	return nil
}
