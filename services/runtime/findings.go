package runtime

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// Findings reports the deployed services that do not run as they should, in the whole mesh.
func (r *Runtime) Findings() (all []api.Finding) {
	deployments, err := r.deployments()
	if err != nil {
		return []api.Finding{{Level: api.LevelAct, About: "services", Text: err.Error(), Do: "check the disk"}}
	}
	hosts := r.hosts()
	all = append(r.Volumes.findings(hosts), r.host.orphanFindings()...)
	for _, name := range slices.Sorted(maps.Keys(deployments)) {
		all = append(all, r.deploymentFindings(deployments[name], hosts)...)
		all = append(all, r.strayFindings(&deployments[name].Current.Spec, hosts)...)
		for _, reason := range r.lostDomains(&deployments[name].Current.Spec) {
			all = append(all, api.Finding{Level: api.LevelAct, About: "service " + name, Text: reason, Do: "deploy it with another --host"})
		}
	}
	if len(all) == 0 && len(deployments) > 0 {
		text := words.Count(len(deployments), "deployed service") + ", with room on the hosts"
		all = append(all, api.Finding{Level: api.LevelOK, About: "services", Text: text})
	}
	return all
}

// Renewals lists the variables of deployed services. Every node holds them, and they are often secrets.
func (r *Runtime) Renewals() (all []api.Renewal, err error) {
	deployments, err := r.deployments()
	for _, name := range slices.Sorted(maps.Keys(deployments)) {
		variables := slices.Sorted(maps.Keys(deployments[name].Current.Spec.Env))
		if len(variables) == 0 {
			continue
		}
		all = append(all, api.Renewal{
			What:    fmt.Sprintf("any secret among the variables of the service %s (%s)", name, strings.Join(variables, ", ")),
			Command: "erwik redeploy " + words.Quote(name) + " --env KEY=VALUE --data DIR",
		})
	}
	return all, err
}

func (r *Runtime) deploymentFindings(d deployment, hosts hostViews) (all []api.Finding) {
	v := d.Current
	name := v.Spec.Name
	add := func(level, text, do string) {
		all = append(all, api.Finding{Level: level, About: "service " + name, Text: text, Do: do})
	}
	instances, shortage := hosts.sample(name).instances, hosts.shortage(v)
	onDemand := v.Spec.Min == 0 && !v.Spec.PerNode
	switch {
	case v.Home != nil && v.Home.Node == r.self && len(r.cfg.Drivers) == 0:
		add(api.LevelAct, "it is down: its volume is on this node, "+v.Home.Name+", which runs without --runtime",
			"restart this node with  --runtime "+v.Plan.Driver)
	case v.Home != nil && r.cfg.Store.IsBanned(v.Home.Node):
		add(api.LevelAct, "it is down: its volume is on "+v.Home.Name+", which is banned", fmt.Sprintf(
			"restore the volume's backup on another host, and run  erwik volume rebind %s NODE.  If it is not needed:  erwik stop %[1]s", name))
	case hosts.lackHome(v):
		add(api.LevelAct, "it is down: "+hosts.obstacles(v), fmt.Sprintf(
			"start %s with  --runtime %s,  or restore its backup on another host, and run  erwik volume rebind %s NODE",
			v.Home.Name, v.Plan.Driver, name))
	case instances == 0 && hosts.able(v) == 0 && len(hosts.withoutEngine(v)) > 0:
		add(api.LevelAct, "it runs nowhere: "+hosts.obstacles(v),
			"start the Docker engine on "+words.List(hosts.withoutEngine(v))+"; the service then returns by itself")
	case instances == 0 && hosts.able(v) == 0:
		add(api.LevelAct, "it runs nowhere: "+hosts.obstacles(v), fmt.Sprintf(
			"start a node with  --runtime %s,  or read  erwik logs %s.  If it is not needed:  erwik stop %[2]s", v.Plan.Driver, name))
	case shortage != "":
		add(api.LevelNote, shortage, "see  erwik ps")
	case instances == 0 && !onDemand:
		add(api.LevelNote, "it is starting", "wait a moment")
	}
	trouble := r.troubles.of(v)
	if loop := trouble.crashLoop(); loop != "" {
		add(api.LevelAct, loop, fmt.Sprintf("read  erwik logs %s.  If the last version worked:  erwik rollback %[1]s", name))
	}
	if trouble.Unreadable != "" {
		add(api.LevelNote, "it gets no new commits: "+trouble.Unreadable,
			fmt.Sprintf("let that node read the repository again, or stop looking:  erwik redeploy %s --poll 0", name))
	}
	if d.Failure != "" {
		add(api.LevelNote, "its source has changed, but was not deployed: "+d.Failure, "see  erwik ps")
	}
	return all
}
