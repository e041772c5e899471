package httpapi

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/fromhtml"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/starter"
)

// Convert serves POST convert, which turns pasted HTML into Markdown. It changes nothing.
func (h *Handler) Convert(w http.ResponseWriter, r *http.Request) error {
	var body api.ConvertRequest
	if err := h.ReadJSON(w, r, &body); err != nil {
		return err
	}
	leave, err := h.Limits.Previews.Enter(r.Context(), h.ClientOf(r))
	if err != nil {
		return err
	}
	defer leave()
	text := ""
	document, err := fromhtml.Paste([]byte(body.HTML))
	if err == nil {
		document.HeadingAt = fragmentOf
		document.ForEditor = true
		text, err = document.Markdown(h.namesAt(h.ownHosts(r)))
	}
	if errors.Is(err, fromhtml.ErrTooLarge) {
		return server.ErrBodyTooLarge
	}
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", "no-store")
	return server.AnswerJSON(w, r, http.StatusOK, api.Converted{Text: text, Dropped: document.Dropped})
}

// ownHosts returns the hosts at which browsers reach the nodes of this wiki, in lower case.
func (h *Handler) ownHosts(r *http.Request) map[string]bool {
	hosts := map[string]bool{strings.ToLower(r.Host): true}
	public := h.NodeInfo.PublicURLs()
	for _, node := range h.Mesh.Nodes() {
		hosts[strings.ToLower(node.Address)] = true
		for _, origin := range public[node.ID] {
			if u, err := url.Parse(origin); err == nil {
				hosts[strings.ToLower(u.Host)] = true
			}
		}
	}
	delete(hosts, "")
	return hosts
}

// namesAt finds the pages and files to which addresses of this wiki lead.
func (h *Handler) namesAt(hosts map[string]bool) fromhtml.Names {
	return func(address string) (string, bool) {
		u, err := url.Parse(address)
		if err != nil || !hosts[strings.ToLower(u.Host)] || !meansPresentVersion(u.Query()) {
			return "", false
		}
		name := cmp.Or(strings.TrimPrefix(u.Path, "/"), string(starter.Home))
		if file, ok := strings.CutPrefix(name, page.FilesFolder); ok {
			_, err = page.ParseFileName(file)
		} else {
			_, err = page.ParseName(name)
		}
		isWanted := u.Query().Has("edit") // as in a link to a missing page
		return name, err == nil && (isWanted || h.Pages.Exists(name))
	}
}

// meansPresentVersion reports whether a query asks for nothing that a wikilink would lose, such as an old version.
func meansPresentVersion(query url.Values) bool {
	for _, key := range []string{"edit", "new", "from", "saved", "merged", "sameline", "unchanged", "width"} {
		query.Del(key)
	}
	return len(query) == 0
}

// fragmentOf returns the anchor in an address, which a wikilink takes in place of the heading's words.
func fragmentOf(address string) string {
	u, err := url.Parse(address)
	if err != nil || strings.Contains(u.Fragment, ":") { // a footnote, a comment or a highlighted passage
		return ""
	}
	return u.Fragment
}
