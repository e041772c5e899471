package runtime

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/runtime/build"
)

// retryCommit is after how long a commit that has failed is tried again. The cause may have been a missing host.
const retryCommit = 15 * time.Minute

// failedCommit begins the failure of a deployment whose source has a newer commit.
const failedCommit = "commit "

func (d deployment) lacksCommit() bool { return strings.HasPrefix(d.Failure, failedCommit) }

// poller remembers the polls of git sources, by service.
type poller map[string]*polled

type polled struct {
	last time.Time // belongs to the runtime's loop, and the rest to the running poll

	failed   string
	failedAt time.Time
}

// poll starts the polls that are due at this node.
func (p poller) poll(r *Runtime, all map[string]deployment, hosts hostViews) {
	maps.DeleteFunc(p, func(name string, _ *polled) bool { return all[name].Current == nil })
	for name, d := range all {
		state := cmp.Or(p[name], &polled{last: time.Now()})
		p[name] = state
		if every := duration(d.Current.Spec.Poll); every == 0 || time.Since(state.last) < every {
			continue
		}
		state.last = time.Now()
		if repository, ok := d.Current.Spec.repository(); ok && r.polls(d.Current, repository, hosts) {
			r.background("poll "+name, func() error { return state.poll(r, d, repository) })
		} else {
			r.troubles.notePoll(d.Current, "") // another node has taken over
		}
	}
}

// polls reports whether this node watches a source: the node that has read it last does, or else the best host.
func (r *Runtime) polls(v *version, repository build.Repository, hosts hostViews) bool {
	if repository.Local() || slices.Contains(r.cfg.Mesh.Reachable(), v.Origin) {
		return v.Origin == r.self
	}
	ranked := r.rank(hosts, v)
	return len(ranked) > 0 && ranked[0].ID == r.self.String()
}

func (p *polled) poll(r *Runtime, d deployment, repository build.Repository) error {
	var head string
	err := r.scratch.InFolder(func(work string) (err error) {
		head, err = repository.Head(r.ctx, work, io.Discard)
		return err
	})
	failure := ""
	if err != nil {
		failure = fmt.Sprintf("%s cannot read its git source: %v", r.cfg.Store.Name(), err)
	}
	r.troubles.notePoll(d.Current, failure)
	known := head == "" || head == d.Seen || head == d.Current.Revision
	if err != nil || known || head == p.failed && time.Since(p.failedAt) < retryCommit {
		return err
	}
	_, err = r.deploy(r.ctx, d, order{spec: d.Current.Spec, polled: true}, func(string) {})
	if err == nil || errors.Is(err, errBusy) || errors.Is(err, errOvertaken) || r.ctx.Err() != nil {
		return nil
	}
	if now, _ := r.deployment(d.Current.Spec.Name); now.Seen == head { // deployed, though not known to be healthy
		return err
	}
	p.failed, p.failedAt = head, time.Now()
	if prefix := fmt.Sprintf("%s%.10s: ", failedCommit, head); !strings.HasPrefix(d.Failure, prefix) { // records are kept forever
		d.Failure = clip(prefix+err.Error(), maxReason)
		err = errors.Join(err, r.replace(d.Current.Spec.Name, d, d, record.Note{}))
	}
	return err
}
