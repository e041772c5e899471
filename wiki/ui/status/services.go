package status

import (
	"cmp"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/gorilla/mux"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/registry"
	"github.com/erwik/erwik/wiki/limit"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
	"github.com/erwik/erwik/wiki/ui/layout"
	"github.com/erwik/erwik/wiki/ui/screens"
	"github.com/erwik/erwik/wiki/web"
)

// maxServices is how many services the list shows.
const maxServices = 500

// Services shows one reader the registered services and the health of their instances: as a list, on a screen for each
// service, and as tables within wiki pages.
type Services struct {
	layout.Kit
}

// NewServices returns the screens about services for the reader of frame. If that reader's view has no services, only
// [Services.ExpandLists] may be called.
func NewServices(frame layout.Layout) *Services {
	return &Services{frame.Kit()}
}

// List serves GET /-/services: up to maxServices services with their instances, below a verdict that names the failing
// services which have no working instance.
func (h *Services) List(w http.ResponseWriter, r *http.Request) error {
	show := &web.ServicesList{Chrome: h.Layout.Chrome(r, h.Lang.T("Services")), Host: portOf(r)}
	show.Chrome.Active = "services"
	list, _ := h.Wiki.Services.List()
	var down []string
	for _, item := range list[:min(len(list), maxServices)] {
		s, _, err := h.readDeployed(r, item.Service, false)
		if err != nil {
			return err
		}
		if s.Working == 0 && s.Failing {
			down = append(down, s.Name)
		}
		show.Services = append(show.Services, s)
	}
	show.More = len(list) - len(show.Services)
	switch {
	case len(down) > 0:
		show.State, show.Detail = web.State{Class: "bad", Text: h.Lang.T("Nothing answers for %s", strings.Join(down[:min(len(down), 5)], ", "))}, h.Lang.T("Calls to it fail until one of its instances works again.")
	case len(list) > 0:
		show.State, show.Detail = web.State{Text: h.Lang.T("All services work")}, h.Lang.T("Every node leads to each of them.")
	}
	return h.Layout.Respond(w, r, http.StatusOK, screens.Services(show))
}

// Page serves GET /-/services/{service}: the instances of one service, and the endpoints that they describe, each with
// a way to try it. If several instances describe the same method and path, the first description counts. An unknown
// service gives [server.ErrNoRoute].
func (h *Services) Page(w http.ResponseWriter, r *http.Request) error {
	name := mux.Vars(r)["service"]
	s, all, err := h.readDeployed(r, name, true)
	if err != nil || len(all) == 0 {
		return cmp.Or(err, server.ErrNoRoute)
	}
	show := &web.ServicePage{Chrome: h.Layout.Chrome(r, name), Service: s, Host: portOf(r)}
	show.Chrome.Active = "services"
	seen := make(map[string]bool)
	for _, i := range all {
		for _, e := range i.Endpoints {
			method := cmp.Or(strings.ToUpper(e.Method), "GET")
			if id := method + " " + e.Path; !seen[id] {
				seen[id] = true
				show.Endpoints = append(show.Endpoints, web.Endpoint{
					Method: method, Path: e.Path, Summary: e.Summary, Request: indent(e.Request), Response: indent(e.Response), Example: indent(e.Example),
					URL: tryURL(s.CallURL, method, e.Path), Get: method == "GET",
				})
			}
		}
	}
	return h.Layout.Respond(w, r, http.StatusOK, screens.Service(show))
}

// readService asks the registry for the instances of the named service, and returns their summary for a template as
// well as the instances themselves. The names of documentation pages that the sender of r may not read are removed from
// both.
func (h *Services) readService(r *http.Request, name string) (web.Service, []api.InstanceStatus) {
	all := h.Wiki.Services.Describe(r.Context(), limit.HostName(r.RemoteAddr), name, false, 0, 0).Items
	all = registry.HideDocs(h.Wiki.Guard.Identify(r), all)
	return h.describeService(name, all), all
}

// readDeployed returns the summary and the instances of the named service. If erwik itself runs the service, the
// summary also gets an HTML panel about the deployment, in its long form if details is set. The instances are then
// replaced by a single entry that describes the deployment, so that the service has a screen even while nothing runs.
func (h *Services) readDeployed(r *http.Request, name string, details bool) (web.Service, []api.InstanceStatus, error) {
	s, all := h.readService(r, name)
	reader := h.Wiki.Guard.Identify(r)
	reader.Language = h.Lang
	panel, err := h.Wiki.Services.Panel(r.Context(), reader, name, details)
	if panel.Body != "" {
		working := s.Working
		all = registry.HideDocs(reader, []api.InstanceStatus{{Instance: panel.Description}})
		s = h.describeService(name, all)
		s.Deployment, s.Working, s.Failing = panel.Body, working, panel.Short
	}
	return s, all, err
}

// describeService summarizes the instances of the named service for a template: a row for each instance, and the number
// that work. Documentation, source and owner each come from the first instance that gives one. Since programs supply
// these values, only page names and HTTP or HTTPS addresses become links.
func (h *Services) describeService(name string, all []api.InstanceStatus) web.Service {
	s := web.Service{Name: name, URL: "/-/services/" + url.PathEscape(name), CallURL: "/-/call/" + url.PathEscape(name) + "/"}
	for i := range all {
		x := &all[i]
		s.Doc, s.Source, s.Owner = cmp.Or(s.Doc, x.Doc), cmp.Or(s.Source, x.Source), cmp.Or(s.Owner, x.Owner)
		row := h.instanceRow(x)
		s.Failing = s.Failing || x.State != "passing" && x.State != "unknown"
		if x.State == "passing" {
			s.Working++
		}
		s.Rows = append(s.Rows, row)
	}
	if s.Doc != "" && !strings.Contains(s.Doc, "://") {
		if name, err := page.ParseName(s.Doc); err == nil {
			s.DocURL = server.PageURL(name)
		}
	} else if strings.HasPrefix(s.Doc, "https://") || strings.HasPrefix(s.Doc, "http://") {
		s.DocURL = s.Doc
	}
	if !strings.HasPrefix(s.Source, "https://") && !strings.HasPrefix(s.Source, "http://") {
		s.Source = ""
	}
	return s
}

// instanceRow returns the table row for the service instance i, with its health in the reader's words, such as
// "Not answering for 5 min". An instance that a wiki page lists belongs to no node, so its address stands in the node's
// column.
func (h *Services) instanceRow(i *api.InstanceStatus) web.ServiceRow {
	r := web.ServiceRow{Node: i.Node, ID: i.ID, Address: i.Address, Version: i.Version, Reason: h.Words.Explain(i.Reason)}
	if i.Node == "" { // a page lists it
		r.Node, r.ID, r.Address = i.Address, "", ""
	}
	since := h.Words.Span(time.Since(i.Since))
	switch i.State {
	case "passing":
		r.State = web.State{Text: h.Lang.T("Working")}
		r.Time = h.answerTime(i.RTT)
	case "quarantined":
		r.State = web.State{Class: "warn", Text: h.Lang.T("Busy, gets no new calls")}
	case "failing":
		r.State = web.State{Class: "bad", Text: h.Lang.T("Not answering for %s", since)}
	case "gone":
		r.State = web.State{Class: "bad", Text: h.Lang.T("Its node is away for %s", since)}
	default:
		r.State = web.State{Class: "off", Text: h.Lang.T("Not checked yet")}
		if i.Reason != "" {
			r.State.Text = h.Lang.T("Not called")
		}
	}
	return r
}

// answerTime formats ms, the response time of an instance in milliseconds, as a rounded number such as "12 ms", or as
// "under 1 ms".
func (h *Services) answerTime(ms float64) string {
	if ms < 1 {
		return h.Lang.T("under 1 ms")
	}
	return h.Lang.Number(int(ms+0.5)) + " ms"
}

// portOf returns the port to which r was sent, with its colon, such as ":8000", for the example commands on a screen.
// It returns "" if the Host header has no port, or is an IPv6 address.
func portOf(r *http.Request) string {
	if _, port, ok := strings.Cut(r.Host, ":"); ok && !strings.Contains(port, ":") {
		return ":" + port
	}
	return ""
}
