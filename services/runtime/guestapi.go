package runtime

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/route"
)

// principal returns the rights of a guest: the subjects and buckets that its service declares.
func (s *spec) principal() authz.Principal {
	subjects := slices.DeleteFunc(append([]string{s.To}, s.Subjects...), func(p string) bool { return p == "" })
	readsWiki := slices.ContainsFunc(subjects, func(p string) bool { return subject.Covers(subject.Wiki, p) })
	return authz.Principal{
		Grants: authz.Grants(0).If(true, authz.Edit).If(readsWiki, authz.ReadAll),
		Limits: &authz.Limits{Subjects: subjects, Buckets: s.Buckets, Guest: s.Name},
	}
}

// guestAPI serves the routes of messages and buckets to one guest.
func guestAPI(rows []route.Route, p authz.Principal) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "a guest can only call services ($ERWIK_NODE/-/call/NAME/PATH), and use topics and buckets", http.StatusForbidden)
	})
	for _, row := range rows {
		if p.Can(row.Permission) {
			mux.HandleFunc(strings.ReplaceAll(row.String(), ":.+}", "...}"), func(w http.ResponseWriter, r *http.Request) {
				route.WriteProblem(w, row.Handler.Serve(route.Call{W: w, R: r, Host: guestHost{p}}))
			})
		}
	}
	return mux
}

// guestHost implements route.Host.
type guestHost struct{ principal authz.Principal }

func (h guestHost) Principal(*http.Request) authz.Principal { return h.principal }
func (guestHost) Var(r *http.Request, name string) string   { return r.PathValue(name) }
func (guestHost) Client(*http.Request) string               { return "" }
func (guestHost) Proxied(*http.Request) bool                { return false }

func (guestHost) ReadBody(_ http.ResponseWriter, r *http.Request, maxBytes int64) ([]byte, error) {
	body, err := io.ReadAll(io.LimitReader(r.Body, maxBytes+1))
	if int64(len(body)) > maxBytes {
		return body, api.Refuse(http.StatusRequestEntityTooLarge, "too_large", "send less", "the body has more than %d bytes", maxBytes)
	}
	return body, err
}

func (h guestHost) ReadJSON(w http.ResponseWriter, r *http.Request, into any) error {
	body, err := h.ReadBody(w, r, maxSpec)
	if err != nil {
		return err
	}
	in := json.NewDecoder(bytes.NewReader(body))
	in.DisallowUnknownFields()
	if err := in.Decode(into); err != nil {
		return api.BadRequest("body", "%v", err)
	}
	return nil
}

func (guestHost) WriteJSON(w http.ResponseWriter, _ *http.Request, status int, value any) error {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(value) // it fails only if the guest has gone
	return nil
}

func (guestHost) WritePage(http.ResponseWriter, *http.Request, route.Page) error {
	return errors.ErrUnsupported
}
