package runtime

import (
	"context"
	_ "embed"
	"fmt"
	"html/template"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

//go:embed panel.html
var panelSource string

var panels = i18n.Each(func(lang i18n.Language) *template.Template {
	return template.Must(lang.Parse(template.New(""), panelSource))
})

const (
	panelLines   = 100
	panelLogTime = 2 * time.Second
)

// panel is the part of the services pages that describes a deployment.
type panel struct {
	api.Deployment
	Host  string // of an app
	Chart chart
	Flow  *drawing
	Edit  *pendingEdit
	Logs  *api.Logs // nil for readers who are no admins
}

// pendingEdit is a revision of a page whose script differs from the deployed one.
type pendingEdit struct{ Revision, Script string }

// Panel describes a deployed service for the list of services or, with details, for its own page.
// It is empty for any other name.
func (r *Runtime) Panel(ctx context.Context, reader authz.Principal, service string, details bool) (api.Panel, error) {
	record, err := r.table.Get(service)
	if err != nil || !usable(record) {
		return api.Panel{}, err
	}
	d := record.Value
	p := panel{Deployment: d.describe(r.hosts(), reader), Chart: chartOf(r.loads.of(service)), Edit: r.pendingEdit(ctx, reader, d.Current)}
	p.Flow = drawFlow(*r.flows.Load(), service)
	if s := &d.Current.Spec; s.isApp() {
		p.Host = s.Hosts[0]
	}
	form := "summary"
	if details {
		form = "details"
	}
	if details && reader.Can(authz.Admin) {
		ctx, cancel := context.WithTimeout(ctx, panelLogTime)
		defer cancel()
		p.Logs = new(r.gatherLogs(ctx, service, url.Values{}))
		p.Logs.Items = p.Logs.Items[max(0, len(p.Logs.Items)-panelLines):]
	}
	body, err := render(reader.Language, form, p)
	return api.Panel{Body: body, Description: d.Current.Spec.description(), Short: p.Shortage != ""}, err
}

func render(lang i18n.Language, name string, data any) (template.HTML, error) {
	var out strings.Builder
	err := panels(lang).ExecuteTemplate(&out, name, data)
	return template.HTML(out.String()), err
}

func (r *Runtime) pendingEdit(ctx context.Context, reader authz.Principal, v *version) *pendingEdit {
	page, _, ok := v.Spec.page()
	if !ok || !reader.CanRead(page) {
		return nil
	}
	script, revision, err := r.cfg.Script(ctx, page, "")
	script = strings.TrimSpace(script) // the text above it does not matter
	if deployed, _, _ := r.cfg.Script(ctx, page, v.Revision); err != nil || script == strings.TrimSpace(deployed) {
		return nil
	}
	return &pendingEdit{revision, script}
}

// approve deploys the revision of a page that the panel has shown, with the current settings.
func (r *Runtime) approve(c route.Call) (route.Page, error) {
	d, err := r.deployment(c.Var("service"))
	if err != nil {
		return route.Page{}, err
	}
	s := d.Current.Spec
	s.From += "#" + c.Query("revision")
	if page, revision, _ := s.page(); revision == "" || "wiki:"+page != d.Current.Spec.From || !c.Principal().CanRead(page) {
		return route.Page{}, api.BadRequest("revision", "want a revision of the page that defines the service")
	}
	v, err := r.deploy(c.Context(), d, order{spec: s, actor: c.Principal().Actor()}, func(string) {})
	if err != nil {
		return route.Page{}, api.Refuse(http.StatusUnprocessableEntity, "not_deployed", "see the log on the service's page", "%s", err)
	}
	body, err := render(c.Language(), "approved", v)
	return route.Page{Title: c.Language().T("Deployed"), Body: body}, err
}

// chart holds SVG paths in a box of maxSamples by 100.
type chart struct {
	Load, Capacity      string
	Peak, PeakInstances int
}

func chartOf(samples []sample) (c chart) {
	for _, s := range samples {
		c.Peak, c.PeakInstances = max(c.Peak, s.load), max(c.PeakInstances, s.instances)
	}
	top, left := max(100, c.Peak, 100*c.PeakInstances), maxSamples-len(samples)
	steps := func(value func(sample) int) string {
		path := fmt.Appendf(nil, "M0 100H%d", left)
		for _, s := range samples {
			path = fmt.Appendf(path, "V%dh1", 100-100*value(s)/top)
		}
		return string(path)
	}
	c.Load = steps(func(s sample) int { return s.load }) + "V100"
	c.Capacity = steps(func(s sample) int { return 100 * s.instances })
	return c
}
