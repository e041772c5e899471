package runtime

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/services/runtime/stray"
	"github.com/erwik/erwik/services/runtime/volume"
	"github.com/erwik/erwik/storage"
)

// This file tells people of the files that a program writes outside its volume.

const (
	// strayEvery is how often a host looks for them, to tell the other nodes.
	strayEvery = time.Minute
	// strayTime bounds one look, also at another node.
	strayTime = 10 * time.Second
)

func (i *instance) strayFiles(ctx context.Context) (stray.Report, error) {
	ctx, cancel := context.WithTimeout(ctx, strayTime)
	defer cancel()
	fate, err := i.guest.StrayFiles(ctx, driver.Handover{})
	return fate.Lost, err
}

// remedy says how to keep stray files. It names all mounts, because a redeployment replaces their list.
func (s *spec) remedy(files stray.Report) string {
	var ways []string
	if files.Unmountable != "" {
		ways = append(ways, fmt.Sprintf("no mount suits %s: if it must last, point a setting of the program at $DATA_DIR", files.Unmountable))
	}
	if mounts := stray.Merge(s.Mounts, files.Mounts...); !slices.Equal(mounts, s.Mounts) {
		flags := mountFlags(mounts)
		if !s.Volume && !s.setsDataDir() {
			flags += " --env " + driver.DataVariable + "=" // it stays unset
		}
		if s.Min > 1 || s.PerNode {
			flags += " --min 1 --per-node=false"
		}
		ways = append(ways, fmt.Sprintf("to keep its data:  erwik redeploy %s %s", s.Name, flags))
	}
	if len(ways) == 0 {
		return "only the files on the host of the volume move to its mounts"
	}
	return clip(strings.Join(ways, "; "), maxLogLine)
}

// lateRemedy is remedy for the files of an instance that ends.
func (s *spec) lateRemedy(fate driver.Fate) string {
	if fate.Kept {
		return "its host keeps them for a day; " + s.remedy(fate.Lost)
	}
	return s.remedy(fate.Lost)
}

func (s *spec) outside() string {
	if s.Volume {
		return "outside its volume"
	}
	return "without a volume"
}

// warnOfStrayFiles looks at a trial or a release step, so that the warning comes before there is data to lose.
func (i *instance) warnOfStrayFiles(writer string) {
	files, _ := i.strayFiles(i.ctx) // doctor reports a failure
	if s := &i.v.Spec; files.Count > 0 {
		i.log.note("warning: %s writes %s, which does not last: %s; %s", writer, s.outside(), files, s.remedy(files))
	}
}

// watchFiles keeps the instance's strayPaths up to date, until its end. They change rarely, because they are shared.
func (i *instance) watchFiles() {
	for task.Sleep(i.ctx, strayEvery) {
		if files, err := i.strayFiles(i.ctx); err == nil {
			paths := strings.TrimSpace(strings.Join(files.Mounts, " ") + " " + files.Unmountable)
			i.strayPaths.Store(new(clip(paths, maxReason)))
		}
	}
}

// serving returns the instance of a service that takes its calls at this node, or nil.
func (h *host) serving(service string) *instance {
	h.mu.Lock()
	defer h.mu.Unlock()
	if s := h.services[service]; s != nil {
		for _, i := range s.instances {
			if i.State == running {
				return i
			}
		}
	}
	return nil
}

// strayReply says what this node loses when a version is deployed.
func (h *host) strayReply(ctx context.Context, next *version) (a reply, err error) {
	if i := h.serving(next.Spec.Name); i != nil {
		a.Stray, err = i.guest.StrayFiles(ctx, i.handoverTo(next))
	}
	return a, err
}

// warnOfLoss names the files that end with the instances of old, which a version will replace. It returns a
// refusal if a mount is meant to keep some of them, but is on another host.
func (r *Runtime) warnOfLoss(ctx context.Context, old deployment, next *version, report progress) (refusal error) {
	if old.Current == nil || driver.Sandboxed(old.Current.Plan.Driver) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, strayTime)
	defer cancel()
	hosts := r.hosts()
	for _, id := range slices.Sorted(maps.Keys(hosts)) {
		h := hosts[id]
		if !h.place(next).Outdated {
			continue
		}
		a, err := r.ask(ctx, h.id, request{Op: opStray, Version: next}, nil)
		if err != nil {
			report.printf("note: %s has not told whether its instance has written files, which would end with it: %v", h.name, err)
		}
		r.reportFate(a.Stray, h.name, old.Current, next, report)
		isMounted := func(name string) bool { return stray.Covered(next.Spec.Mounts, name) }
		if lost := a.Stray.Lost; !next.mayRunOn(h.id) && slices.ContainsFunc(slices.Concat(lost.Paths, lost.Mounts), isMounted) {
			refusal = api.Refuse(http.StatusConflict, "confirm", toGoAhead,
				"the files on %s cannot move to a volume on %s; --prefer node=%[1]s puts a new volume where they are", h.name, next.Home.Name)
		}
	}
	return refusal
}

func (r *Runtime) reportFate(fate driver.Fate, host string, old, next *version, report progress) {
	if len(fate.Taken) > 0 {
		report.printf("what the instance on %s has written to %s moves to the volume", host, words.List(fate.Taken))
	}
	if fate.Lost.MayReadDataDir && len(fate.Taken)+len(fate.Restored) > 0 && !old.Spec.Volume && !next.Spec.setsDataDir() {
		report.printf("warning: the volume also sets DATA_DIR; %s", dataDirRemedy(old.Spec.Name, old.Spec.Env[driver.DataVariable]))
	}
	if len(fate.Aside) > 0 {
		report.printf("warning: the volume has %s already; what the instance on %s has written there is set aside in volumes/%s/%s",
			words.List(fate.Aside), host, next.Spec.Name, volume.AsideName)
	}
	aside := "volumes/" + next.Spec.Name + "/" + volume.AsideName
	if len(fate.Restored) > 0 {
		report.printf("what an earlier instance on %s has written to %s moves to the volume; what the last start has made there is set aside in %s",
			host, words.List(fate.Restored), aside)
	}
	if len(fate.Displaced) > 0 {
		report.printf("note: what earlier instances on %s have written to %s is set aside in %s", host, words.List(fate.Displaced), aside)
	}
	if fate.Lost.Count > 0 {
		report.printf("warning: this ends what the instance on %s has written %s: %s; %s",
			host, old.Spec.outside(), clip(fate.Lost.String(), maxLogLine), next.Spec.lateRemedy(fate))
	}
}

// strayFindings looks at this node's instance of a service, and repeats what other hosts have shared.
func (r *Runtime) strayFindings(s *spec, hosts hostViews) (all []api.Finding) {
	add := func(level, text, do string) {
		all = append(all, api.Finding{Level: level, About: "service " + s.Name, Text: clip(text, maxLogLine), Do: do})
	}
	for _, id := range slices.Sorted(maps.Keys(hosts)) {
		h := hosts[id]
		for _, i := range h.instances[s.Name] {
			if i.Stray != "" && i.State == running && h.id != r.self {
				add(api.LevelNote, fmt.Sprintf("on %s, it has written %s: %s", h.name, s.outside(), i.Stray), "run  erwik doctor  there")
			}
		}
	}
	i := r.host.serving(s.Name)
	if i == nil {
		return all
	}
	files, err := i.strayFiles(r.ctx)
	text := fmt.Sprintf("it has written %s, which no backup holds and a restart loses: %s", s.outside(), files)
	remedy := s.remedy(files)
	switch {
	case err != nil:
		add(api.LevelNote, "it is not known which files it has written: "+err.Error(), "try again")
	case files.Count == 0:
	case files.Unmountable != "" && stray.Covered(s.Mounts, files.Unmountable):
		add(api.LevelAct, "it has replaced the link of a mount, so "+text, remedy)
	case s.Volume && r.volumes.Dir(s.Name).IsEmpty():
		add(api.LevelAct, "its volume is empty, and "+text, remedy)
	default:
		add(api.LevelNote, text, remedy)
	}
	return all
}

// strayItem says what a backup of a volume lacks.
func (h *host) strayItem(ctx context.Context, service string) (item storage.BackupItem, found bool) {
	i := h.serving(service)
	if i == nil {
		return item, false
	}
	files, _ := i.strayFiles(ctx) // doctor reports a failure
	return storage.BackupItem{
		Kind: "stray file", Count: files.Count, Names: api.Map(files.Paths, func(name string) string { return clip(name, maxReason) }),
		Why: "the service " + service + " writes outside its volume; see erwik doctor", Expected: true,
	}, files.Count > 0
}
