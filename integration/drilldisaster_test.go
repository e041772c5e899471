//go:build unix

package integration

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

// disaster strikes a whole wiki. It may take the first step of the recovery, such as a restore.
type disaster struct {
	name   string
	strike func(*drill)
}

func disasters() []disaster {
	return []disaster{
		{"a disk is lost", (*drill).loseOneDisk},
		{"the founder's disk is lost", (*drill).loseFoundersDisk},
		{"a machine is replaced", (*drill).replaceMachine},
		{"a node is restored", func(d *drill) { d.restoreOne(false) }},
		{"a node is restored as new", func(d *drill) { d.restoreOne(true) }},
		{"all disks are lost", func(d *drill) { d.loseAllDisks(false) }},
		{"all disks are lost, and a backup is restored as new", func(d *drill) { d.loseAllDisks(true) }},
		{"the folder is missing", (*drill).missFolder},
		{"a key leaks", (*drill).leakKey},
		{"a node is forgotten", (*drill).forgetNode},
	}
}

// saveWithout saves a page that a machine misses.
func (d *drill) saveWithout(m *machine) { d.save(d.pick(d.others(m)), d.newName()) }

func (d *drill) loseOneDisk() {
	m := d.pick(d.machines[1:])
	d.loseDisk(m)
	d.saveWithout(m)
	d.boot(m)
}

// loseFoundersDisk starts the one node without --join, which then founds an open wiki beside its closed folder.
// The others are paused meanwhile, because a quick join would hide what it does with that folder.
func (d *drill) loseFoundersDisk() {
	m := d.machines[0]
	d.loseDisk(m)
	d.saveWithout(m)
	d.signalOthers(m, syscall.SIGSTOP)
	d.boot(m)
	d.awaitFinding(m, "folder "+m.folder)
	d.signalOthers(m, syscall.SIGCONT)
	if d.secret != "" { // then the others join it again, without an operator
		timing.Eventually(d.t, "the founder has the wiki again", func() error { return d.checkPages(m) })
	}
}

func (d *drill) signalOthers(m *machine, s syscall.Signal) {
	for _, other := range d.others(m) {
		harness.NoError(d.t, other.Cmd.Process.Signal(s))
	}
}

// awaitFinding waits until doctor needs the operator for something.
func (d *drill) awaitFinding(m *machine, about string) {
	timing.Eventually(d.t, m.Name+" has a finding about "+about, func() error {
		findings, err := m.diagnose()
		if err == nil && !slices.ContainsFunc(findings, func(f finding) bool { return f.About == about }) {
			err = fmt.Errorf("it has %v", findings)
		}
		return err
	})
}

// replaceMachine keeps nothing but the name. Only the first machine keeps its address, because the others name it.
func (d *drill) replaceMachine() {
	m := d.pick(d.machines)
	d.loseDisk(m)
	d.loseFolder(m)
	if m != d.machines[0] {
		d.visitor.leave(m.Address)
		d.move(m)
	}
	d.boot(m)
}

// restoreOne restores a backup of any age, while the other nodes run.
func (d *drill) restoreOne(asNew bool) {
	m := d.pick(d.machines)
	key := d.keyOf(m)
	usable := slices.DeleteFunc(slices.Clone(d.backups), func(b drillBackup) bool { return !asNew && b.key != key })
	if len(usable) == 0 {
		usable = append(usable, d.backUp(m))
		d.work()
	}
	b := usable[d.random.IntN(len(usable))]
	d.loseDisk(m)
	d.saveWithout(m)
	printed := d.restore(m, b, asNew)
	if asNew {
		d.serveAsPrinted(m, printed, "To join the wiki again:")
	} else {
		d.serveAsPrinted(m, printed, "Start the node:")
	}
}

// loseAllDisks leaves the backups, and perhaps the folder.
func (d *drill) loseAllDisks(asNew bool) {
	b := d.backups[len(d.backups)-1]
	if !slices.Contains(d.machines, b.of) {
		b = d.backUp(d.pick(d.machines))
		d.work()
	}
	for _, m := range d.machines {
		d.loseDisk(m)
	}
	folderLost := d.coin()
	if folderLost {
		d.loseFolder(d.machines[0])
		d.pages = maps.Clone(b.pages)
	}
	for name, text := range b.pages {
		d.disputed[name] = text != d.pages[name]
	}
	if b.of == d.machines[0] && !folderLost && !asNew { // nobody notices until doctor asks for the backup
		for _, m := range d.machines {
			d.boot(m)
		}
		return
	}
	printed := d.restore(b.of, b, asNew)
	if asNew {
		d.serveAsPrinted(b.of, printed, "As a wiki of its own:")
	} else {
		d.serveAsPrinted(b.of, printed, "Start the node:")
	}
	for _, m := range d.others(b.of) {
		d.boot(m)
	}
}

// restore makes the data directory of a machine, and returns what the command prints.
func (d *drill) restore(m *machine, b drillBackup, asNew bool) string {
	line := "erwik restore FILE --data DIR"
	if asNew {
		line += " --as-new"
	}
	return d.mustRun(m, line, "FILE", b.file)
}

// missFolder takes the disk of the folder away, from a running or a stopped node. Then a page arrives for it.
func (d *drill) missFolder() {
	m := d.machines[0]
	if d.coin() {
		d.crash(m)
	}
	d.loseFolder(m)
	if !m.running {
		d.boot(m)
	}
	d.saveWithout(m)
}

// leakKey attaches the key or a backup of one node.
func (d *drill) leakKey() {
	m := d.pick(d.machines)
	key, file := d.keyOf(m), filepath.Join(m.Dir, "node.key")
	if d.coin() {
		file, _, _ = m.BackUp()
	}
	content, err := os.ReadFile(file)
	harness.NoError(d.t, err)
	d.note("%s of %s is attached", filepath.Base(file), m.Name)
	at := d.pick(d.machines)
	at.Send(at.operatorKey(), "PUT", "/-/files/holiday.bin", string(content))
	d.awaitFinding(at, "secrets")
	d.mend()
	d.wantUnlisted(key, d.machines)
}

// forgetNode scraps a machine. Then the power fails, and the node that has removed it is the last to return.
func (d *drill) forgetNode() {
	gone := d.pick(d.machines[1:])
	key := d.keyOf(gone)
	d.scrap(gone)
	remover := d.pick(d.machines)
	d.mustRun(remover, "erwik network forget "+gone.Name+" --data DIR")
	d.mend()
	for _, m := range d.machines {
		d.shutDown(m)
	}
	for _, m := range d.others(remover) {
		d.boot(m)
	}
	d.wantUnlisted(key, d.others(remover))
	d.boot(remover)
	d.mend()
	d.addMachine()
}

func (d *drill) wantUnlisted(key string, at []*machine) {
	for _, m := range at {
		var nodes []api.Node
		harness.NoError(d.t, m.ask("network/nodes", &nodes))
		if slices.ContainsFunc(nodes, func(n api.Node) bool { return n.ID == key }) {
			d.t.Fatalf("%s lists the removed node %s: %+v", m.Name, key, nodes)
		}
	}
}
