package httpapi

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/fedwiki"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/starter"
)

const (
	// maxJournal is how many revisions the journal of a page has.
	maxJournal = 20
	// maxJournalBytes is after how much text older revisions are left out.
	maxJournalBytes = 256 << 10
	// maxSitemap is how many pages the list for other sites has.
	maxSitemap = 10_000
	// welcomeSlug is the first page of each site of Federated Wiki.
	welcomeSlug = "welcome-visitors"
)

// allowOthers lets pages of other sites read an answer, as Federated Wiki needs it.
func (h *Handler) allowOthers(w http.ResponseWriter) {
	if !h.Federates {
		return
	}
	w.Header().Set("Access-Control-Allow-Origin", "*")
	w.Header().Set("Cross-Origin-Resource-Policy", "cross-origin")
}

// bodyOf returns a text without the heading that repeats the name of its page. Federated Wiki shows the title.
func bodyOf(name page.Name, text []byte) string {
	first, rest, _ := strings.Cut(string(text), "\n")
	if strings.TrimSpace(first) == "# "+name.Title() {
		return strings.TrimLeft(rest, "\r\n")
	}
	return string(text)
}

// GetFederated serves GET /{slug}.json, in the format of Federated Wiki.
func (h *Handler) GetFederated(w http.ResponseWriter, r *http.Request) error {
	slug := strings.TrimSuffix(mux.Vars(r)["page"], ".json")
	found, ok := h.Federated.Find(slug)
	if !ok && slug == welcomeSlug {
		found, ok = string(starter.Home), true
	}
	if !ok {
		return page.ErrNoPage
	}
	name := page.Name(found)
	p, err := h.Pages.Page(r.Context(), name)
	if err != nil {
		return err
	}
	if !p.Live {
		return page.ErrNoPage
	}
	answer := fedwiki.Page{Title: fedwiki.Title(found), Story: fedwiki.Story(bodyOf(name, p.Text))}
	if slug == welcomeSlug {
		answer.Title = "Welcome Visitors"
	}
	if answer.Journal, err = h.journal(name, answer.Title, p); err != nil {
		return err
	}
	if h.Services != nil {
		room := server.MaxShownServices
		for i, item := range answer.Story {
			text, _ := item["text"].(string)
			if services := h.servicesIn(text, room); len(services) > 0 {
				room -= len(services)
				answer.Story[i] = h.serviceItem(r, item, services, route.IsSet(r.URL.Query().Get("rotate")))
			}
		}
	}
	h.allowOthers(w)
	w.Header()["Cache-Control"] = server.ValueNoCache
	return server.AnswerJSON(w, r, http.StatusOK, answer)
}

// journal returns the last changes of a page.
func (h *Handler) journal(name page.Name, title string, p *page.Page) ([]fedwiki.Action, error) {
	history, err := h.Pages.History(name, 0, maxJournal)
	if err != nil {
		return nil, err
	}
	var all []fedwiki.Revision
	size := 0
	for _, rev := range history {
		if size > maxJournalBytes {
			break
		}
		if rev.Erased {
			continue
		}
		_, text, err := h.Pages.Revision(name, rev.Hash)
		if err != nil {
			return nil, err
		}
		size += len(text)
		all = append(all, fedwiki.Revision{Text: bodyOf(name, text), Author: rev.Author.Name, Time: rev.Author.When()})
	}
	slices.Reverse(all)
	if n := len(all); n > 0 && all[n-1].Text != bodyOf(name, p.Text) { // a merge of heads
		all = append(all, fedwiki.Revision{Text: bodyOf(name, p.Text), Time: all[n-1].Time})
	}
	return fedwiki.Journal(title, all), nil
}

// serviceItem lists the working instances of the services that a block names, as an ordered list.
func (h *Handler) serviceItem(r *http.Request, old fedwiki.Item, services []string, rotate bool) fedwiki.Item {
	var b strings.Builder
	type instance struct {
		Service string `json:"service"`
		Address string `json:"address"`
		Node    string `json:"node,omitempty"`
	}
	instances := []instance{}
	for _, service := range services {
		for _, i := range h.Services.Round(limit.HostName(r.RemoteAddr), service, false, rotate).Instances {
			instances = append(instances, instance{service, i.Address, i.Node})
			fmt.Fprintf(&b, "%d. %s http://%s\n", len(instances), service, i.Address)
		}
	}
	if len(instances) == 0 { // show the lines themselves
		return old
	}
	return fedwiki.Item{"type": "markdown", "id": old["id"], "text": b.String(), "instances": instances}
}

// servicesIn returns the first services that the lists of a text name, in their order.
func (h *Handler) servicesIn(text string, most int) (all []string) {
	for _, at := range server.ServiceLists(text) {
		for line := range strings.Lines(text[at[0]:at[1]]) {
			if service, err := h.ShownService(line); err == nil && len(all) < most && !slices.Contains(all, service) {
				all = append(all, service)
			}
		}
	}
	return all
}

// GetSitemap serves GET /system/sitemap.json, which Federated Wiki asks its neighbors for.
func (h *Handler) GetSitemap(w http.ResponseWriter, r *http.Request) error {
	all, err := h.Federated.List(maxSitemap)
	if err != nil {
		return err
	}
	changed := time.Now() // of a wiki with starter pages only
	if len(all) > 0 && all[0].Date > 0 {
		changed = time.UnixMilli(all[0].Date)
	}
	h.allowOthers(w)
	w.Header()["Cache-Control"] = server.ValueNoCache
	w.Header().Set("Last-Modified", changed.UTC().Format(http.TimeFormat)) // others ignore a list without it
	return server.AnswerJSON(w, r, http.StatusOK, all)
}

// GetFlag serves GET /favicon.png, by which people recognise a site of Federated Wiki: two colours of this node.
func (h *Handler) GetFlag(w http.ResponseWriter, r *http.Request) error {
	const size = 32
	sum := sha256.Sum256([]byte(h.NodeName))
	picture := image.NewNRGBA(image.Rect(0, 0, size, size))
	for x := range size {
		for y := range size {
			part := math.Hypot(float64(x), float64(y)) / (size * math.Sqrt2)
			mix := func(i int) uint8 { return uint8(float64(sum[i])*part + float64(sum[i+3])*(1-part)) }
			picture.SetNRGBA(x, y, color.NRGBA{mix(0), mix(1), mix(2), 255})
		}
	}
	var b bytes.Buffer
	if err := png.Encode(&b, picture); err != nil {
		return fmt.Errorf("draw the flag: %w", err)
	}
	h.allowOthers(w)
	w.Header().Set("Content-Type", "image/png")
	w.Header().Set("Cache-Control", "max-age=3600")
	server.Answer(w, r, http.StatusOK, b.Bytes())
	return nil
}
