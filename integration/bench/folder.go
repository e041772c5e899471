//go:build linux

package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"time"
)

// sharedFiles is how many files the folder has.
const sharedFiles = 10_000

const folderMethod = "Three nodes each keep a folder equal to the wiki, and so do three of the release " + lastRelease +
	". The three idle minutes include three scans of all files, and the collection of their garbage. The first node also " +
	"leads the quorum for git, and sends its heartbeats."

// folderMesh is three nodes with a folder each.
type folderMesh struct {
	dirs      []string
	nodes     []*process
	firstSync time.Duration
	travel    time.Duration // of a file from the first folder to the last
}

// folder measures the first sync, the way of a file from one folder to another, and a node at rest.
func (b *bench) folder() error {
	release, err := b.released()
	if err != nil {
		return err
	}
	var ours, theirs folderMesh
	defer ours.stop()
	defer theirs.stop()
	if err := theirs.measure(release, "released-folder"); err != nil {
		return err
	}
	if err := ours.measure(b, "folder"); err != nil {
		return err
	}
	b.add(row{"first sync of a folder with 10,000 files",
		ours.firstSync.Seconds(), "s", lastRelease, theirs.firstSync.Seconds(), atMost(2)})
	b.add(row{"saved file until it is in the folder of another node",
		ms(ours.travel), "ms", lastRelease, ms(theirs.travel), atMost(2)})
	// An idle node collects garbage only every few minutes, so a shorter time may catch that in one build alone.
	loads, err := idleLoads(3*time.Minute, ours.nodes[0], theirs.nodes[0], ours.nodes[2], theirs.nodes[2])
	if err != nil {
		return err
	}
	b.add(guardedCost("idle CPU with such a folder, share of one core", loads[0].percent, loads[1].percent, "%"))
	b.add(row{"the same on a node that joined", loads[2].percent, "%", lastRelease, loads[3].percent, target{}})
	return nil
}

func (m *folderMesh) stop() {
	for _, n := range m.nodes {
		n.stop()
	}
}

// measure starts the nodes, times them, and leaves them idle.
func (m *folderMesh) measure(b *bench, name string) error {
	rng := rand.New(rand.NewPCG(20, 20))
	for i := range 3 {
		m.dirs = append(m.dirs, filepath.Join(b.dir, fmt.Sprint(name, "-notes-", i+1)))
	}
	for i := range sharedFiles {
		file := filepath.Join(m.dirs[0], strconv.Itoa(i%100), fmt.Sprintf("note %d.md", i))
		if err := writeFile(file, prose(rng, 1000)); err != nil {
			return err
		}
	}
	for i, dir := range m.dirs {
		args := []string{"--folder", dir}
		if i > 0 {
			args = append(args, "--join", m.nodes[0].address)
		}
		begin := time.Now()
		n, err := b.node(fmt.Sprint(name, "-", i+1), args...)
		if err != nil {
			return err
		}
		m.nodes = append(m.nodes, n)
		if err := n.awaitFolder(); err != nil {
			return fmt.Errorf("first sync of node %d: %w", i+1, err)
		}
		if i == 0 {
			m.firstSync = time.Since(begin)
		}
	}
	var times []time.Duration
	for i := range 200 {
		file := filepath.Join("1", fmt.Sprintf("note %d.md", 1+100*(i%100)))
		took, err := m.send(file, fmt.Sprintf("edit %d\n%s", i, prose(rng, 1000)))
		if err != nil {
			return err
		}
		times = append(times, took)
	}
	m.travel = median(times)
	for _, n := range m.nodes {
		n.rest()
	}
	return nil
}

// awaitFolder waits until the folder of a node has all files.
func (p *process) awaitFolder() error {
	for begin := time.Now(); ; time.Sleep(10 * time.Millisecond) {
		s, err := p.status()
		if err != nil {
			return err
		}
		if len(s.Folders) == 1 && s.Folders[0].Files == sharedFiles && s.Folders[0].Waiting == 0 {
			return nil
		}
		if time.Since(begin) > 2*time.Minute {
			return fmt.Errorf("after two minutes: %+v", s.Folders)
		}
	}
}

// send writes a file in the first folder, and returns the time until the last one has it.
func (m *folderMesh) send(file, text string) (time.Duration, error) {
	begin := time.Now()
	if err := os.WriteFile(filepath.Join(m.dirs[0], file), []byte(text), 0o666); err != nil {
		return 0, err
	}
	for ; time.Since(begin) < time.Minute; time.Sleep(time.Millisecond) {
		got, err := os.ReadFile(filepath.Join(m.dirs[2], file))
		if err != nil || string(got) == text {
			return time.Since(begin), err
		}
	}
	return 0, fmt.Errorf("%s does not arrive", file)
}
