package api

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// maxRegistry is the largest map of addresses that a program may send, in bytes.
const maxRegistry = 1 << 20

// GetRegistry serves the reading part of the gossip interface.
func (h *Handler) GetRegistry(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Cache-Control", "no-store")
	switch mux.Vars(r)["what"] {
	case "list":
		return server.AnswerJSON(w, r, http.StatusOK, h.Services.Listed(limit.HostName(r.RemoteAddr)))
	case "perform_update":
		return server.AnswerJSON(w, r, http.StatusOK, map[string]any{"sent_to": h.Services.SendList(r.Context())})
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, err := io.WriteString(w, limit.HostName(r.RemoteAddr))
	return err
}

// PostRegistry serves the writing part of the gossip interface.
func (h *Handler) PostRegistry(w http.ResponseWriter, r *http.Request) error {
	body, err := h.ReadBody(w, r, maxRegistry)
	if err != nil {
		return err
	}
	if mux.Vars(r)["what"] == "register_instance" {
		if err := h.Services.Announce(body); err != nil {
			return err
		}
		return server.AnswerJSON(w, r, http.StatusOK, map[string]string{"status": "ok"})
	}
	refused, err := h.Services.AnnounceAll(body)
	if err != nil {
		return err
	}
	return server.AnswerJSON(w, r, http.StatusOK, map[string]any{"status": "ok", "refused": refused})
}

// ChangeRound serves POST and DELETE round/{service}: it edits the list on the page Services/{service}.
func (h *Handler) ChangeRound(w http.ResponseWriter, r *http.Request) error {
	service := mux.Vars(r)["service"]
	var body struct {
		Address string `json:"address"`
		Weight  int    `json:"weight"`
		Check   string `json:"check"`
		Author  string `json:"author"`
	}
	body.Address = r.URL.Query().Get("address")
	if r.Method == http.MethodPost || body.Address == "" {
		if err := h.ReadJSON(w, r, &body); err != nil {
			return err
		}
	}
	line := service + " " + body.Address
	if !strings.Contains(body.Address, "://") {
		line = service + " http://" + body.Address
	}
	if body.Weight != 0 {
		line += fmt.Sprint(" weight=", body.Weight)
	}
	if body.Check != "" {
		line += " check=" + body.Check
	}
	_, address, err := h.Services.ServiceOfLine(line)
	if err != nil {
		return err
	}
	if strings.ContainsAny(line, "\r\n") || len(strings.Fields(line)) > 4 {
		return server.BadRequest("body", "a field has spaces")
	}
	name, err := page.ParseName("Services/" + service)
	if err != nil {
		return err
	}
	p, err := h.Pages.Page(r.Context(), name)
	if err != nil {
		return err
	}
	text := ""
	if p.Live {
		text = string(p.Text)
	}
	e := page.Edit{Name: name, Author: body.Author, Summary: "Add " + address, Base: p.Heads}
	kept, found := h.withoutInstance(text, service, address)
	if r.Method == http.MethodDelete {
		if e.Summary = "Remove " + address; !found {
			return server.BadRequest("address", "%s is not on the page %s", address, name)
		}
		e.Text = []byte(kept)
	} else {
		e.Text = []byte(withLine(cmp.Or(kept, "# "+service+"\n"), line))
	}
	warning := ""
	if lists, ok := h.Services.(listExplainer); ok && r.Method == http.MethodPost && !lists.MayCall(address) {
		warning = "this node will not call " + address + "; it gets calls only if the --service-net of some node includes it"
	}
	return h.saveWithWarning(w, r, e, warning)
}

// withoutInstance removes the lines about an instance from the lists of a text.
func (h *Handler) withoutInstance(text, service, address string) (kept string, found bool) {
	var b strings.Builder
	end := 0
	for _, at := range server.ServiceLists(text) {
		b.WriteString(text[end:at[0]])
		for line := range strings.Lines(text[at[0]:at[1]]) {
			if s, a, err := h.Services.ServiceOfLine(line); err == nil && s == service && a == address {
				found = true
				continue
			}
			b.WriteString(line)
		}
		end = at[1]
	}
	return b.String() + text[end:], found
}

// withLine adds a line to the first list of a text, or adds a list.
func withLine(text, line string) string {
	lists := server.ServiceLists(text)
	if len(lists) == 0 {
		return strings.TrimRight(text, "\n") + "\n\n```services\n" + line + "\n```\n"
	}
	end := lists[0][1]
	return text[:end] + line + "\n" + text[end:]
}
