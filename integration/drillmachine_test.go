//go:build unix

package integration

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
)

// This file has the machines of the drill, and the checks of what they hold.

// machine runs a node with a fixed command line, as a service manager does.
type machine struct {
	*harness.Node
	folder  string   // of --folder, or ""
	join    []string // its usual --join and --token
	running bool
}

func newSecret(t *testing.T) string {
	out, err := harness.Run("token", "secret")
	harness.NoError(t, err)
	return strings.TrimSpace(out)
}

// buy returns a machine that has never run.
func (d *drill) buy() *machine {
	m := &machine{Node: harness.NewNode(d.t, fmt.Sprint("e", d.bought+1))}
	m.Env, m.Level = []string{"ERWIK_SECRET=" + d.secret}, "info"
	d.move(m)
	d.machines = append(d.machines, m)
	return m
}

// move gives a machine a loopback address of its own, so that no other test takes its port while it is down.
func (d *drill) move(m *machine) {
	d.bought++
	m.Address = fmt.Sprintf("127.71.%d.%d:0", d.seed%256, d.bought)
}

// addMachine starts an empty node that joins the first machine.
func (d *drill) addMachine() *machine {
	m, first := d.buy(), d.machines[0]
	m.join = []string{"--join", first.Address}
	if d.secret == "" {
		m.join = append(m.join, "--token", first.Administer("token"))
	}
	d.boot(m)
	return m
}

// boot starts a node. Flags take the place of its usual --join and --token, for this start.
func (d *drill) boot(m *machine, flags ...string) {
	if len(flags) == 0 {
		flags = m.join
	}
	if m.folder != "" {
		flags = append(slices.Clip(flags), "--folder", m.folder)
	}
	d.note("%s: erwik serve --data %s %s", m.Name, m.Dir, strings.Join(flags, " "))
	m.Start(flags...)
	m.running = true
	d.visitor.visit(m.Address)
}

func (d *drill) crash(m *machine) {
	d.note("%s is killed", m.Name)
	m.Kill()
	m.running = false
}

func (d *drill) shutDown(m *machine) {
	m.Stop()
	m.running = false
}

// scrap takes a machine away for good.
func (d *drill) scrap(m *machine) {
	d.crash(m)
	d.visitor.leave(m.Address)
	d.machines = d.others(m)
}

func (d *drill) loseDisk(m *machine) {
	d.crash(m)
	d.note("%s loses its data directory", m.Name)
	harness.NoError(d.t, os.RemoveAll(m.Dir))
}

// loseFolder leaves an empty mount point.
func (d *drill) loseFolder(m *machine) {
	if m.folder == "" {
		return
	}
	d.note("%s loses its folder", m.Name)
	harness.NoError(d.t, os.Rename(m.folder, filepath.Join(d.t.TempDir(), "lost")))
	harness.NoError(d.t, os.MkdirAll(m.folder, 0o777))
}

func (d *drill) backUp(m *machine) drillBackup {
	file, _, _ := m.BackUp()
	b := drillBackup{file: file, of: m, key: d.keyOf(m), pages: maps.Clone(d.pages)}
	d.backups = append(d.backups, b)
	d.note("%s is backed up to %s", m.Name, file)
	return b
}

func (d *drill) keyOf(m *machine) string {
	var s harness.StatusInfo
	harness.NoError(d.t, m.ask("status", &s))
	return s.Node
}

func (m *machine) operatorKey() string {
	key, _ := os.ReadFile(filepath.Join(m.Dir, "operator.key")) // without it, the request fails
	return strings.TrimSpace(string(key))
}

// ask reads JSON with the operator key.
func (m *machine) ask(path string, v any) error {
	if err := m.GetAs(m.operatorKey(), path, v); err != nil {
		return fmt.Errorf("%s: %w", m.Name, err)
	}
	return nil
}

func (d *drill) save(m *machine, page string) {
	d.pages[page] = d.newText()
	delete(d.disputed, page)
	body, err := json.Marshal(map[string]any{"text": d.pages[page], "base": []string{"current"}, "confirm": true})
	harness.NoError(d.t, err)
	m.Send(m.operatorKey(), "PUT", "pages/"+page, string(body))
}

// checkWhole returns an error unless the machines form one mesh without other nodes, and each holds the wiki.
func (d *drill) checkWhole() error {
	digests := map[string]bool{}
	for _, m := range d.machines {
		var nodes []api.Node
		if err := m.ask("network/nodes", &nodes); err != nil {
			return err
		}
		absent := func(n api.Node) bool { return n.State != "alive" && n.State != "self" }
		lacksFiles := func(n api.Node) bool { return n.State == "self" && n.FileState != api.FilesAll }
		if len(nodes) != len(d.machines) || slices.ContainsFunc(nodes, absent) || slices.ContainsFunc(nodes, lacksFiles) {
			return fmt.Errorf("%s lists %+v", m.Name, nodes)
		}
		var s struct {
			harness.StatusInfo
			Leader string
		}
		if err := m.ask("status", &s); err != nil {
			return err
		}
		digests[s.Digest] = true
		if !s.Ready || s.Staged > 0 || s.Leader == "" || len(digests) > 1 {
			return fmt.Errorf("%s is not ready, or differs from the others: %+v", m.Name, s)
		}
	}
	for _, m := range d.machines {
		if err := d.checkPages(m); err != nil {
			return err
		}
	}
	if folder := d.machines[0].folder; folder != "" {
		return d.checkFiles(folder)
	}
	return nil
}

func (d *drill) checkPages(m *machine) error {
	for name, text := range d.pages {
		var p harness.PageInfo
		if err := m.ask("pages/"+name, &p); err != nil {
			return err
		}
		if p.Text != text && !(d.disputed[name] && m.hasSide(name, p, text)) {
			return fmt.Errorf("%s: %s is %+v, want %q", m.Name, name, p, text)
		}
	}
	return nil
}

// hasSide reports whether a text is one side of a page's conflict.
func (m *machine) hasSide(name string, p harness.PageInfo, text string) bool {
	return p.Conflict && slices.ContainsFunc(p.Heads, func(head string) bool {
		return m.Exchange(m.operatorKey(), "GET", "/"+name+".md?rev="+head, "") == "200 "+text
	})
}

func (d *drill) checkFiles(dir string) error {
	for name, text := range d.pages {
		content, err := os.ReadFile(filepath.Join(dir, name+".md"))
		if err != nil {
			return err
		}
		if string(content) != text {
			return fmt.Errorf("%s: %s.md is %q, want %q", dir, name, content, text)
		}
	}
	return nil
}

// note adds a line to the story.
func (d *drill) note(format string, args ...any) {
	fmt.Fprintf(&d.story, "%s %s\n", time.Now().Format("15:04:05.000"), fmt.Sprintf(format, args...))
}

// report prints the story and the ends of the logs, after a failure or with -v.
func (d *drill) report() {
	d.t.Logf("ERWIK_DRILL_SEED=%d ERWIK_DRILL_SEEDS=1\n%s", d.seed, &d.story)
	if !d.t.Failed() {
		return
	}
	for _, m := range d.machines {
		log := m.Log.String()
		d.t.Logf("the log of %s ends:\n%s", m.Name, log[max(0, len(log)-6000):])
	}
}
