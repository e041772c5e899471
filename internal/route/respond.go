package route

import (
	"encoding/json"
	"errors"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
)

// Download marks a response as data from a user, which no browser may interpret or keep.
func (c Call) Download() {
	c.NoStore()
	c.W.Header().Set("Content-Type", "application/octet-stream")
	c.W.Header().Set("X-Content-Type-Options", "nosniff")
}

// WriteProblem responds with err, unless that is nil. It is for requests that no Host serves.
func WriteProblem(w http.ResponseWriter, err error) {
	if err == nil {
		return
	}
	e, known := errors.AsType[*api.Error](err)
	if !known {
		e = &api.Error{Status: http.StatusInternalServerError, Code: "internal", Detail: i18n.Format("%v", err), Next: i18n.Phrase("try again")}
	}
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(e.Status)
	json.NewEncoder(w).Encode(map[string]any{
		"title": http.StatusText(e.Status), "status": e.Status, "code": e.Code, "detail": e.Detail.String(), "next": e.Next.String(),
	})
}
