package route

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
)

// Refuse returns an error response. next says what the caller can do.
func Refuse(status int, code, next, format string, args ...any) error {
	return &Error{status, code, fmt.Sprintf(format, args...), next}
}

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
	e, known := errors.AsType[*Error](err)
	if !known {
		e = &Error{Status: http.StatusInternalServerError, Code: "internal", Detail: err.Error(), Next: "try again"}
	}
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(e.Status)
	json.NewEncoder(w).Encode(map[string]any{
		"title": http.StatusText(e.Status), "status": e.Status, "code": e.Code, "detail": e.Detail, "next": e.Next,
	})
}
