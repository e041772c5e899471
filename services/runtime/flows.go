package runtime

import (
	"maps"
	"net/http"
	"slices"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/subject"
	"github.com/erwik/erwik/internal/route"
)

// Messaging connects services to subjects and buckets.
type Messaging interface {
	// SetFlows names all services that are called for messages.
	SetFlows([]api.Flow)
	// FlowAdvice returns what to tell whoever deploys a flow. before is the subject of the deployed version.
	FlowAdvice(flow api.Flow, before string) ([]string, error)
	// Routes returns what guests may use. The handlers obey the limits of a principal.
	Routes() []route.Route
	// CallLater serves a call that has api.ReplyToHeader.
	CallLater(w http.ResponseWriter, r *http.Request, caller authz.Principal, call http.HandlerFunc) error
}

func (s *spec) checkMessaging() error {
	if err := subject.CheckRooted(s.On); s.On != "" && err != nil {
		return api.BadRequest("on", "%v", err)
	}
	if s.On != "" && s.Price > 0 {
		return api.BadRequest("price", "messages have no payer, so a service with --on must be free")
	}
	if s.To != "" && s.On == "" {
		return api.BadRequest("to", "it needs --on, the subject whose messages the service responds to")
	}
	if err := s.principal().CheckPublish(s.To); s.To != "" && err != nil {
		return api.BadRequest("to", "%v", err)
	}
	if err := subject.CheckLimits(s.Subjects, s.Buckets); err != nil {
		return api.BadRequest("subjects and buckets", "%v", err)
	}
	return nil
}

// adviseOnFlow warns of the jobs that a new version may leave undone.
func (r *Runtime) adviseOnFlow(old deployment, s *spec, report progress) {
	before := ""
	if old.Current != nil {
		before = old.Current.Spec.On
	}
	if before == "" && s.On == "" {
		return
	}
	lines, err := r.cfg.Messaging.FlowAdvice(api.Flow{Service: s.Name, On: s.On, To: s.To}, before)
	if err != nil {
		report.printf("warning: cannot tell whether its jobs are kept: %v", err)
	}
	for _, line := range lines {
		report(line)
	}
}

func flowsOf(all map[string]deployment) (flows []api.Flow) {
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if s := &all[name].Current.Spec; s.On != "" {
			flows = append(flows, api.Flow{Service: name, On: s.On, To: s.To})
		}
	}
	return flows
}

// The geometry of a drawing, in pixels.
const (
	letterWidth = 8
	boxPadding  = 20
	arrowLength = 28
	rowHeight   = 36
	maxLabel    = 24 // letters
)

// drawing shows a service between its subjects, and the services before and after those.
type drawing struct {
	Width, Height int
	Boxes         []box
	Arrows        []arrow
}

type box struct {
	Name, Label   string
	X, Y, Width   int
	Service, Self bool
}

type arrow struct{ FromX, FromY, ToX, ToY int }

// drawFlow returns nil for a service without a flow.
func drawFlow(flows []api.Flow, service string) *drawing {
	at := slices.IndexFunc(flows, func(f api.Flow) bool { return f.Service == service })
	if at < 0 {
		return nil
	}
	self := flows[at]
	feeds := func(from, to api.Flow) bool { return from.To != "" && subject.Covers(to.On, from.To) }
	var before, to, after []box
	for _, f := range flows {
		if feeds(f, self) {
			before = append(before, box{Name: f.Service, Service: true})
		}
		if feeds(self, f) {
			after = append(after, box{Name: f.Service, Service: true})
		}
	}
	if self.To != "" {
		to = []box{{Name: self.To}}
	}
	d := &drawing{Height: rowHeight * max(1, len(before), len(after))}
	var left []box
	for _, column := range [][]box{before, {{Name: self.On}}, {{Name: service, Service: true, Self: true}}, to, after} {
		d.addColumn(left, column)
		left = column
	}
	return d
}

// addColumn places boxes, with an arrow from each one in the column to their left. Y is the middle of a box.
func (d *drawing) addColumn(left, column []box) {
	x := d.Width + 1 + arrowLength*min(1, len(left))
	for i := range column {
		b, label := &column[i], []rune(column[i].Name)
		if len(label) > maxLabel {
			label = append(label[:maxLabel-1], '…')
		}
		b.Label, b.Width = string(label), boxPadding+letterWidth*len(label)
		b.X, b.Y = x, (d.Height+rowHeight*(2*i+1-len(column)))/2
		for _, from := range left {
			d.Arrows = append(d.Arrows, arrow{from.X + from.Width, from.Y, b.X, b.Y})
		}
		d.Width, d.Boxes = max(d.Width, b.X+b.Width+1), append(d.Boxes, *b)
	}
}
