package httpapi

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/markdown"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// ChangeRound serves POST and DELETE round/{service}: it edits the list on the page Services/{service}.
func (h *Handler) ChangeRound(w http.ResponseWriter, r *http.Request) error {
	if h.Services == nil {
		return server.ErrNoRoute
	}
	service := mux.Vars(r)["service"]
	var body api.RoundRequest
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
		return api.BadRequest("body", "a field has spaces")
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
			return api.BadRequest("address", "%s is not on the page %s", address, name)
		}
		e.Text = []byte(kept)
	} else {
		e.Text = []byte(withLine(cmp.Or(kept, "# "+service+"\n"), line))
	}
	warning := ""
	if r.Method == http.MethodPost && !h.Services.MayCall(address) {
		warning = "this node will not call " + address + "; it gets calls only if the --service-net of some node includes it"
	}
	return h.saveWithWarning(w, r, e, warning)
}

// withoutInstance removes the lines about an instance from the lists of a text.
func (h *Handler) withoutInstance(text, service, address string) (kept string, found bool) {
	kept = markdown.DeleteCodeLines(text, markdown.ServiceLists(text), func(line string) bool {
		s, a, err := h.Services.ServiceOfLine(line)
		return err == nil && s == service && a == address
	})
	return kept, kept != text
}

// withLine adds a line to the first list of a text, or adds a list.
func withLine(text, line string) string {
	lists := markdown.ServiceLists(text)
	if len(lists) == 0 {
		return strings.TrimRight(text, "\n") + "\n\n```services\n" + line + "\n```\n"
	}
	return markdown.AppendCodeLine(text, lists[0], line)
}
