//go:build unix

package integration

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/internal/lib/words"
)

// This file is the operator of the drill. It knows which machines exist, which of them have the wiki, and where the
// backups are. It takes all commands from what erwik prints. docs/operate/troubleshooting.md has the same recipes.

// finding is a finding of doctor that needs the operator.
type finding struct {
	api.NeighborReport
	at *machine
}

func (m *machine) diagnose() (all []finding, err error) {
	var report api.Report
	err = m.ask("doctor", &report)
	for _, f := range report.Findings {
		all = append(all, finding{api.NeighborReport{Finding: f}, m})
	}
	for _, f := range report.Neighbors {
		all = append(all, finding{f, m})
	}
	return slices.DeleteFunc(all, func(f finding) bool { return f.Level != api.LevelAct }), err
}

func (f finding) String() string {
	return fmt.Sprintf("%s: ACT %s: %s\n    do: %s", f.at.Name, f.About, f.Text, f.Do)
}

// recipe carries out one kind of remedy.
type recipe struct {
	remedy string // a pattern for it
	// task names what is to be done, so that it is done once, however many nodes ask for it. It is "" if the operator
	// can only wait.
	task func(*drill, finding) string
	do   func(*drill, finding) error
}

// recipes has the most urgent first.
func recipes() []recipe {
	once := func(task string) func(*drill, finding) string { return func(*drill, finding) string { return task } }
	return []recipe{
		{`If another node has that wiki, restart with: +--join HOST:PORT --token TOKEN`, (*drill).lacksWiki, (*drill).bringWiki},
		{`If it has lost its data, run +erwik token .* here, and start it with`, (*drill).strangerAnswers, (*drill).inviteStranger},
		{`run +erwik token --data DIR +there, and start this node with that --token`, (*drill).needsToken, (*drill).renewToken},
		{`erwik token --data DIR +there, and start this node with its --join and --token`, (*drill).needsToken, (*drill).joinAgain},
		{`to write the files again: +erwik folder restore`, once("folder restore"), (*drill).runFirstCommand},
		{`erwik network forget`, (*drill).isGone, (*drill).runFirstCommand},
		{`so replace the keys`, once("new keys"), (*drill).replaceKeys},
		{`erwik network recover`, (*drill).lacksVoters, (*drill).runFirstCommand},
		{`^wait; if the node that it joined is lost`, once(""), nil},
	}
}

// mend follows doctor until it finds nothing at any node, and the wiki is whole.
func (d *drill) mend() {
	d.t.Helper()
	done := map[string]bool{}
	timing.Within(d.t, 2*timing.Patience, "the wiki is whole, and doctor finds nothing", func() error {
		if err := d.followDoctor(done); err != nil {
			return err
		}
		return d.checkWhole()
	})
}

// followDoctor carries out at most one remedy, because it may change all findings. It returns the findings as an error.
func (d *drill) followDoctor(done map[string]bool) error {
	var all []finding
	for _, m := range d.machines {
		findings, err := m.diagnose()
		if err != nil {
			return err
		}
		all = append(all, findings...)
	}
	if len(all) == 0 {
		return nil
	}
	unknown := slices.Clone(all)
	for _, r := range recipes() {
		remedy := regexp.MustCompile(r.remedy)
		unknown = slices.DeleteFunc(unknown, func(f finding) bool { return remedy.MatchString(f.Do) })
		for _, f := range all {
			if !remedy.MatchString(f.Do) {
				continue
			}
			task := r.task(d, f)
			if task == "" || done[task] {
				continue
			}
			d.note("%s", f)
			if err := r.do(d, f); err != nil { // the finding may have just ended; if not, it is tried again
				return fmt.Errorf("%s\n%w", f, err)
			}
			done[task] = true
			return fmt.Errorf("%s", f)
		}
	}
	if len(unknown) > 0 {
		d.t.Fatalf("the operator cannot carry out this remedy:\n%s", unknown[0])
	}
	return fmt.Errorf("these findings stay:\n%s", strings.Join(api.Map(all, finding.String), "\n"))
}

// commandsIn returns the commands in a remedy, which stand between double spaces.
func commandsIn(remedy string) (all []string) {
	for part := range strings.SplitSeq(remedy, "  ") {
		if strings.HasPrefix(part, "erwik ") {
			all = append(all, strings.TrimRight(part, ".,"))
		}
	}
	return all
}

// fill returns the arguments of a printed command. DIR is the data directory of the machine, and values are further
// pairs of a placeholder and its value.
func fill(m *machine, command string, values ...string) []string {
	values = append(values, "DIR", m.Dir)
	args := api.Map(strings.Fields(command), words.Unquote)
	for i, arg := range args {
		for pair := range slices.Chunk(values, 2) {
			if arg == pair[0] {
				args[i] = pair[1]
			}
		}
	}
	return args
}

// run runs a printed command on a machine.
func (d *drill) run(m *machine, command string, values ...string) (string, error) {
	args := fill(m, command, values...)
	d.note("%s: %s", m.Name, strings.Join(args, " "))
	out, err := harness.Run(args[1:]...)
	if err != nil {
		d.note("%s", out)
		return out, fmt.Errorf("%s: %w: %s", command, err, out)
	}
	return out, nil
}

func (d *drill) mustRun(m *machine, command string, values ...string) string {
	d.t.Helper()
	out, err := d.run(m, command, values...)
	harness.NoError(d.t, err)
	return out
}

func (d *drill) runFirstCommand(f finding) error {
	_, err := d.run(f.at, commandsIn(f.Do)[0])
	return err
}

// serveAsPrinted starts a node with the command that restore has printed after a label.
func (d *drill) serveAsPrinted(m *machine, printed, label string) {
	d.t.Helper()
	match := regexp.MustCompile(label + ` +erwik serve --data (\S+) --name (\S+)(.*)`).FindStringSubmatch(printed)
	if match == nil || match[2] != "NAME" && match[2] != m.Name {
		d.t.Fatalf("no command for %s after %q in:\n%s", m.Name, label, printed)
	}
	m.Dir = words.Unquote(match[1])
	if match[3] == "" {
		d.boot(m)
		return
	}
	holder := d.holder(m)
	if holder == nil {
		d.t.Fatalf("no node has the wiki that %s is to join", m.Name)
	}
	d.boot(m, fill(m, match[3], "HOST:PORT", holder.Address, "TOKEN", holder.Administer("token"))...)
}

// hasWiki reports whether a machine serves the team's pages.
func (m *machine) hasWiki() bool {
	return m.running && m.ask("pages/"+firstPage, &harness.PageInfo{}) == nil
}

// holder returns another machine that has the wiki, or nil.
func (d *drill) holder(except *machine) *machine {
	for _, m := range d.others(except) {
		if m.hasWiki() {
			return m
		}
	}
	return nil
}

// restartJoining starts a node with the address and a token of another.
func (d *drill) restartJoining(m, sponsor *machine) {
	token := sponsor.Administer("token")
	d.shutDown(m)
	d.boot(m, "--join", sponsor.Address, "--token", token)
}

func joinTask(m *machine) string { return "join " + m.Dir }

func (d *drill) lacksWiki(f finding) string { return joinTask(f.at) }

// bringWiki gives a folder's wiki to its node: from another node, or else from the newest backup.
func (d *drill) bringWiki(f finding) error {
	if holder := d.holder(f.at); holder != nil {
		d.restartJoining(f.at, holder)
		return nil
	}
	b := d.backups[len(d.backups)-1]
	if b.of != f.at {
		return fmt.Errorf("the restored node does not serve the wiki")
	}
	d.shutDown(f.at)
	d.serveAsPrinted(f.at, d.mustRun(f.at, commandsIn(f.Do)[0], "FILE", b.file), "Start the node:")
	return nil
}

// machineAt returns the machine with one of some addresses, or nil.
func (d *drill) machineAt(addresses []string) *machine {
	for _, m := range d.machines {
		if slices.Contains(addresses, m.Address) {
			return m
		}
	}
	return nil
}

// strangerAnswers has a task if the machine at a member's address has not joined the node that asks.
func (d *drill) strangerAnswers(f finding) string {
	m := d.machineAt(f.Addresses)
	if m == nil || m == f.at || m.hasWiki() || !f.at.hasWiki() {
		return ""
	}
	return joinTask(m)
}

func (d *drill) inviteStranger(f finding) error {
	d.restartJoining(d.machineAt(f.Addresses), f.at)
	return nil
}

func (d *drill) needsToken(f finding) string { return "token for " + f.at.Dir }

func (d *drill) renewToken(f finding) error {
	d.restartJoining(f.at, d.machines[0])
	return nil
}

func (d *drill) joinAgain(f finding) error {
	holder := d.holder(f.at)
	if holder == nil {
		return fmt.Errorf("no other node has the wiki")
	}
	d.restartJoining(f.at, holder)
	return nil
}

// isGone has a task unless the node that doctor misses runs on some machine.
func (d *drill) isGone(f finding) string {
	if f.ID == "" || slices.ContainsFunc(d.machines, func(m *machine) bool { return d.keyOf(m) == f.ID }) {
		return ""
	}
	return "forget " + f.ID + " at " + d.keyOf(f.at)
}

// lacksVoters has a task once all machines have joined, because the command is for voters that are lost for good.
func (d *drill) lacksVoters(f finding) string {
	var nodes []api.Node
	if f.at.ask("network/nodes", &nodes) != nil {
		return ""
	}
	nodes = slices.DeleteFunc(nodes, func(n api.Node) bool { return n.State != "alive" && n.State != "self" })
	if len(nodes) < len(d.machines) {
		return ""
	}
	return "recover"
}

// replaceKeys carries out the remedy for a leaked key.
func (d *drill) replaceKeys(f finding) error {
	commands := commandsIn(f.Do)
	names := regexp.MustCompile(`Stop (\w+), and run there:.*let it join (\w+)\. Then run .* on (\w+)`).FindStringSubmatch(f.Do)
	if names == nil {
		d.t.Fatalf("the operator cannot carry out this remedy:\n%s", f)
	}
	leaking, sponsor, banning := d.named(names[1]), d.named(names[2]), d.named(names[3])
	d.shutDown(leaking)
	d.copyAsNew(leaking, commands)
	d.restartJoining(leaking, sponsor)
	d.mustRun(banning, commands[2])
	return nil
}

// copyAsNew runs the commands that back a stopped node up and restore it to NEW. It returns what the restore prints.
func (d *drill) copyAsNew(m *machine, commands []string) string {
	scratch := d.t.TempDir()
	values := []string{"FILE", filepath.Join(scratch, "backup"), "NEW", filepath.Join(scratch, m.Name)}
	d.mustRun(m, commands[0], values...)
	printed := d.mustRun(m, commands[1], values...)
	m.Dir = values[3]
	return printed
}

func (d *drill) named(name string) *machine {
	d.t.Helper()
	i := slices.IndexFunc(d.machines, func(m *machine) bool { return m.Name == name })
	if i < 0 {
		d.t.Fatalf("the remedy names %s, which does not exist", name)
	}
	return d.machines[i]
}
