package runtime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/route"
)

// move is the part of the node at which somebody asks to move a volume. It keeps no state, and may die at any time:
// the old host decides, as departure.go explains.
type move struct {
	r        *Runtime
	service  string
	actor    string
	before   deployment
	from, to *hostView
}

func (v volumeAPI) move(c route.Call) error {
	var to api.VolumeHost
	if err := c.Host.ReadJSON(c.W, c.R, &to); err != nil {
		return err
	}
	m := move{r: v.r, service: c.Var("service"), actor: c.Principal().Actor()}
	if err := m.findHosts(c.Context(), to.Node); err != nil {
		return err
	}
	return streamEvents(c, func(ctx context.Context, report progress) (api.DeployEvent, error) {
		if err := m.run(ctx, c.Query("confirm") == "true", report); err != nil {
			return api.DeployEvent{}, err
		}
		after, err := m.r.recordOf(m.service)
		return api.DeployEvent{Service: m.service, Version: after.id(), Node: m.to.name}, err
	})
}

func (m *move) findHosts(ctx context.Context, node string) (err error) {
	m.before, err = m.r.recordOf(m.service)
	if err != nil || m.before.Home == nil {
		return cmp.Or(err, errNoVolume(m.service))
	}
	home := m.before.Home
	hosts, _ := m.r.awaitHosts(ctx, func(hosts hostViews) bool { // one may have just started
		return len(hosts.named(node)) > 0 && hosts[home.Node.String()] != nil
	})
	named := hosts.named(node)
	m.from = hosts[home.Node.String()]
	switch {
	case len(named) == 0:
		return api.Refuse(http.StatusNotFound, "no_host", "start it with --runtime, or see: erwik network nodes", "no reachable host is named %.70q", node)
	case len(named) > 1:
		return errAmbiguousHost(node)
	case m.from == nil:
		return api.Refuse(http.StatusConflict, "away", "start it with --runtime; if it is lost, see: erwik volume --help",
			"%s has the volume, and is away or hosts no services", home.Name)
	}
	m.to = named[0]
	return nil
}

func (m *move) run(ctx context.Context, confirmed bool, report progress) error {
	if m.from == m.to {
		return nil
	}
	if err := m.check(ctx, confirmed); err != nil {
		return err
	}
	if err := m.try(ctx, report); err != nil {
		return fmt.Errorf("nothing has moved: %s: %w", m.to.name, err)
	}
	binding := m.before.Binding
	if err := m.transfer(ctx, report); err != nil {
		return err
	}
	if m.before.usesVolume() {
		report.printf("starting it on %s", m.to.name)
	}
	a, err := m.start(ctx, m.to, binding+1, m.from.home())
	switch {
	case err == nil:
		report.printf("%s keeps the old copy as a spare; to delete that:  erwik volume rm %s %s", m.from.name, m.service, words.Quote(m.from.name))
		return nil
	case !a.Faulty:
		return fmt.Errorf("the volume has moved, but %s has not confirmed its start: %w\n  keep %s, and see: erwik doctor", m.to.name, err, m.from.name)
	}
	err = fmt.Errorf("it does not start on %s: %w", m.to.name, err)
	_, backErr := m.start(ctx, m.from, binding+2, nil)
	return errors.Join(fmt.Errorf("%w\n  the volume is back on %s, as it was before; see why: erwik logs %s", err, m.from.name, m.service), backErr)
}

// check refuses what it can while the program still runs.
func (m *move) check(ctx context.Context, confirmed bool) error {
	source, err := m.measure(ctx, m.from)
	if err != nil {
		return err
	}
	target, err := m.measure(ctx, m.to)
	if err != nil {
		return err
	}
	const goAhead = "to go ahead, add confirm=true to the query"
	switch {
	case !source.Found:
		return fmt.Errorf("the volume is missing on %s; see: erwik doctor", m.from.name)
	case m.from.DiskFull:
		return fmt.Errorf("the disk of %s is too full to record the move; free a little space there", m.from.name)
	case source.Usage.Bytes > target.Room:
		return fmt.Errorf("the volume has %s, and %s has room for %s", size(source.Usage.Bytes), m.to.name, size(target.Room))
	case confirmed:
		return nil
	}
	var losses []error
	isNewer := target.Usage.Written.After(source.Usage.Written) // the host may have been restored from a backup
	if target.Found && (isNewer || !m.before.supersedes(target.Usage)) {
		losses = append(losses, fmt.Errorf("this deletes the spare on %s (%s), which may have writes that the volume lacks", m.to.name, describeUsage(target.Usage)))
	}
	if link := source.Usage.Outside; link != "" {
		losses = append(losses, fmt.Errorf("links such as %.200q move as they are, without the files on %s that they lead to", link, m.from.name))
	}
	if len(losses) == 0 {
		return nil
	}
	return api.Refuse(http.StatusConflict, "confirm", goAhead, "%s", errors.Join(losses...))
}

func (m *move) measure(ctx context.Context, h *hostView) (reply, error) {
	a, err := askWhileReachable(ctx, m.r, h.id, request{Op: opMeasureVolume, Service: m.service}, nil)
	if err != nil {
		return a, fmt.Errorf("nothing has moved: %s: %w", h.name, err)
	}
	return a, nil
}

// try has the new host fetch the version, and start it on trial.
func (m *move) try(ctx context.Context, report progress) error {
	if !m.before.usesVolume() {
		return nil
	}
	v := m.before.Current.withHome(m.to.home())
	if misfit := m.to.misfit(v); misfit != "" {
		return errors.New(misfit)
	}
	q := request{Op: opBuild, Version: v, NoTrial: v.Untried || v.hasLocalSidecars()}
	if q.NoTrial {
		report.printf("note: it gets no trial on %s; if it does not start there, it returns", m.to.name)
	}
	_, err := askWhileReachable(ctx, m.r, m.to.id, q, report)
	return err
}

func (m *move) transfer(ctx context.Context, report progress) error {
	from := m.from
	q := request{Op: opGiveVolume, Service: m.service, Binding: m.before.Binding, Host: m.to.home(), Actor: m.actor}
	a, err := askWhileReachable(ctx, m.r, from.id, q, report)
	switch {
	case err == nil:
		return nil
	case a.Final || from.id == m.r.self:
		return fmt.Errorf("the volume stays on %s: %w", from.name, err)
	}
	return fmt.Errorf("%s has stopped reporting: %w\n  nothing is lost; when it is back, repeat this command", from.name, err)
}

// start returns when both a host and this node know a binding, and the service is healthy there. If it fails to
// start, the host binds it to the fallback, which may be nil.
func (m *move) start(ctx context.Context, h *hostView, binding int, fallback *home) (reply, error) {
	q := request{Op: opStartMoved, Service: m.service, Binding: binding, Host: fallback, Actor: m.actor}
	a, err := askWhileReachable(ctx, m.r, h.id, q, nil)
	if err != nil {
		return a, err
	}
	m.r.awaitRecord(ctx, m.service, func(d deployment) bool { return d.Binding >= binding })
	return a, nil
}
