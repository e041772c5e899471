package api

import (
	"net/http"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/server"
)

// maxInstance is the largest description of an instance, in bytes.
const maxInstance = 16 << 10

// indexed is a list that a client can wait for.
type indexed struct {
	Items any    `json:"items"`
	Index uint64 `json:"index"`
}

// listExplainer is a registry that can say why a listed address gets no calls.
type listExplainer interface {
	// Ignored returns why entries of the gossip interface are not instances, by address.
	Ignored() map[string]string
	MayCall(address string) bool
}

// ListServices serves GET services.
func (h *Handler) ListServices(w http.ResponseWriter, r *http.Request) error {
	var list struct {
		indexed
		Ignored map[string]string `json:"ignored,omitempty"`
	}
	list.Items, list.Index = h.Services.List()
	if lists, ok := h.Services.(listExplainer); ok {
		list.Ignored = lists.Ignored()
	}
	return server.AnswerJSON(w, r, http.StatusOK, list)
}

// ListInstances serves GET network/services.
func (h *Handler) ListInstances(w http.ResponseWriter, r *http.Request) error {
	return server.AnswerJSON(w, r, http.StatusOK, h.Services.Instances(limit.HostName(r.RemoteAddr)))
}

// GetService serves GET services/{service}. With wait and index, it answers after the next change. With outside, it
// gives the addresses for other machines.
func (h *Handler) GetService(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	var index uint64
	var wait time.Duration
	var err error
	if text := query.Get("index"); text != "" {
		if index, err = strconv.ParseUint(text, 10, 64); err != nil {
			return server.BadRequest("index", "%.50q is not a number", text)
		}
	}
	if text := query.Get("wait"); text != "" {
		if wait, err = time.ParseDuration(text); err != nil || wait < 0 {
			return server.BadRequest("wait", "%.50q is not a time such as 30s", text)
		}
	}
	client := limit.HostName(r.RemoteAddr)
	if isSet(query.Get("outside")) {
		client = ""
	}
	items, index := h.Services.Describe(r.Context(), client, mux.Vars(r)["service"], isSet(query.Get("healthy")), index, wait)
	return server.AnswerJSON(w, r, http.StatusOK, indexed{items, index})
}

func isSet(text string) bool { return text != "" && text != "0" && !strings.EqualFold(text, "false") }

// GetRound serves GET round/{service}.
func (h *Handler) GetRound(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Cache-Control", "no-store")
	return server.AnswerJSON(w, r, http.StatusOK, h.Services.Round(limit.HostName(r.RemoteAddr), mux.Vars(r)["service"], isSet(r.URL.Query().Get("all")), true))
}

// PutInstance serves PUT services/{service}/{id}.
func (h *Handler) PutInstance(w http.ResponseWriter, r *http.Request) error {
	body, err := h.ReadBody(w, r, maxInstance)
	if err != nil {
		return err
	}
	if address, err := netip.ParseAddr(limit.HostName(r.RemoteAddr)); err == nil && address.Unmap().IsLoopback() && limit.Proxied(r) {
		return server.BadRequest("client", "a proxy hides its address; register at the node itself, or name the proxy with --proxy")
	}
	made, err := h.Services.Register(limit.HostName(r.RemoteAddr), mux.Vars(r)["service"], mux.Vars(r)["id"], body)
	if err != nil {
		return err
	}
	return server.AnswerJSON(w, r, http.StatusOK, made)
}

// DeleteInstance serves DELETE services/{service}/{id}.
func (h *Handler) DeleteInstance(w http.ResponseWriter, r *http.Request) error {
	if err := h.Services.Deregister(mux.Vars(r)["service"], mux.Vars(r)["id"]); err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}
