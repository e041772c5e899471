//go:build network

package network

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
)

const (
	chaosDisk         = 160 << 20
	chaosPrice, funds = 2, 1_000_000
)

// chaos is a mesh of five nodes that is used while it is being broken. e3 and e5 form a far site, and share
// one line to the others. e4 is behind NAT.
type chaos struct {
	*harness.Network
	nodes   []*harness.Node
	sites   *twoSites
	leisure time.Duration // stretches the pauses between operations
	readers []reader
	token   string       // of the admin ann, who also pays for calls
	backup  string       // of e3, from before the work
	working sync.RWMutex // read-locked during each operation

	mu      sync.Mutex
	history []operation
}

// TestChaos checks the guarantees of all features under all faults. The seed fixes the faults, but not the timing.
//
//suite:chaos
func TestChaos(t *testing.T) {
	t.Parallel()
	seed, rounds := chaosSeed(t), testsize.Setting(t, "ERWIK_CHAOS_ROUNDS", 1)
	t.Logf("ERWIK_CHAOS_SEED=%d ERWIK_CHAOS_ROUNDS=%d", seed, rounds)
	c, random := newChaos(t, harness.Binary()), rand.New(rand.NewPCG(seed, 0))
	stop := c.work(seed)
	for round := range rounds {
		c.breakAll(random, time.Duration(3+round%3*7)*time.Second) // longer ones outlast the failure detector
		c.restore(c.nodes[2])
	}
	stop()
	timing.Within(t, 2*timing.Patience, "all guarantees hold", c.check)
}

func chaosSeed(t *testing.T) uint64 {
	return uint64(testsize.FirstSeed(t, testsize.Setting(t, "ERWIK_CHAOS_SEED", 1)))
}

func newChaos(t *testing.T, binary string) *chaos {
	w := harness.NewNetwork(t, "e1", "e2", "e3", "router", "e5")
	c := &chaos{Network: w, leisure: 1, backup: filepath.Join(t.TempDir(), "e3.backup")}
	e1, e2, e3, e4, e5 := w.Node("e1"), w.Node("e2"), w.Node("e3"), w.BehindNAT("router", "e4"), w.Node("e5")
	c.nodes = []*harness.Node{e1, e2, e3, e4, e5}
	c.sites = &twoSites{t: t, line: separate(w, "e3", "e5"), near: []*harness.Node{e1, e2, e4}, far: []*harness.Node{e3, e5}}
	c.widenLine()
	t.Cleanup(c.showLogs)
	for _, n := range c.nodes {
		w.Sh("mount -t tmpfs -o size=%d tmpfs %s", chaosDisk, filepath.Dir(n.Dir))
		t.Cleanup(func() { exec.Command("umount", "-l", filepath.Dir(n.Dir)).Run() })
		n.Binary, n.Level = binary, "info"
		n.Args = []string{"--listen=:8000", "--runtime=js,process", "--capacity=100", "--join", w.IP("e1") + ":8000"}
		n.Start().AwaitReady()
	}
	e1.AwaitNodes(len(c.nodes))
	c.administer("user", "add", "ann", "--role=admin")
	c.administer("user", "add", "bob", "--role=editor")
	c.administer("credit", "enable")
	c.administer("credit", "grant", "ann", fmt.Sprint(funds))
	c.administer("topic", "keep", "log")
	c.administer("run", harness.SourceDir(t, "a.js", harness.Returning("paid")), "--name=paid", "--min=2", "--owner=bob", fmt.Sprint("--price=", chaosPrice))
	c.token = c.administer("user", "token", "ann", "--scope=admin", fmt.Sprint("--spend=", funds))
	c.addReaders()
	c.deployVolumes()
	c.deployFlow()
	harness.AwaitEqual(t, c.nodes...)
	e3.MustOperate("backup", c.backup)
	return c
}

// administer runs a command as the operator of e1 until it succeeds, because capabilities take a moment.
func (c *chaos) administer(args ...string) (out string) {
	timing.Eventually(c.T, strings.Join(args, " "), func() (err error) {
		out, err = c.command(c.nodes[0], harness.Binary(), append(args, "--data", c.nodes[0].Dir)...)
		return err
	})
	return out
}

// widenLine gives the line a rate at which it keeps up with the work.
func (c *chaos) widenLine() {
	for _, end := range c.sites.line.ends {
		c.Sh("tc -n %s qdisc replace dev %s root tbf rate 1mbit burst 4k limit 64k", c.Namespace("sw"), end)
	}
}

// showLogs prints the end of each node's log after a failure.
func (c *chaos) showLogs() {
	if !c.T.Failed() {
		return
	}
	for _, n := range c.nodes {
		c.T.Logf("the log of %s:\n%s", n.Name, n.Log)
	}
}

// work runs each activity against random nodes. stop first waits until each has succeeded. Those that have, end
// at once: on a busy machine, a push loses each race against the saves.
func (c *chaos) work(seed uint64) (stop func()) {
	ctx, cancel := context.WithCancel(c.T.Context())
	var workers sync.WaitGroup
	c.T.Cleanup(workers.Wait)
	var isStopping atomic.Bool
	isDone := func(kind string) bool {
		return ctx.Err() != nil || isStopping.Load() && slices.ContainsFunc(c.recorded(kind), operation.promised)
	}
	for i, act := range activities() {
		workers.Go(func() {
			random := rand.New(rand.NewPCG(seed, uint64(i+1)))
			for number := 0; !isDone(act.kind); number++ {
				c.perform(act, operation{kind: act.kind, number: number, node: c.nodes[random.IntN(len(c.nodes))]})
				select {
				case <-time.After(act.every * c.leisure):
				case <-ctx.Done():
				}
			}
		})
	}
	return func() {
		isStopping.Store(true)
		for _, act := range activities() {
			timing.Eventually(c.T, "a successful "+act.kind, func() error {
				if all := c.recorded(act.kind); !slices.ContainsFunc(all, operation.promised) {
					return fmt.Errorf("only %v", all[max(0, len(all)-3):])
				}
				return nil
			})
		}
		cancel()
		workers.Wait()
		for _, act := range activities() {
			all := c.recorded(act.kind)
			c.T.Logf("%s: %d tried, %d promised", act.kind, len(all), countPromised(all))
		}
	}
}

// breakAll causes each kind of fault at a node of its own, two at a time.
func (c *chaos) breakAll(random *rand.Rand, length time.Duration) {
	faults := []func(*harness.Node) (mend func()){c.crash, c.pause, c.isolate, c.fillDisk}
	victims, mendEarlier := random.Perm(len(c.nodes)), func() {}
	for i, fault := range random.Perm(len(faults)) {
		timing.Pause(length / 2)
		mend := faults[fault](c.nodes[victims[i]])
		timing.Pause(length / 2)
		mendEarlier()
		mendEarlier = mend
	}
	timing.Pause(length)
	mendEarlier()
}

func (c *chaos) crash(n *harness.Node) (mend func()) {
	c.T.Log("kill", n.Name)
	n.Kill()
	return func() {
		c.excuse(func(o operation) bool { return o.node == n && o.kind == "call" }) // charges are synced later
		n.Start()
	}
}

func (c *chaos) pause(n *harness.Node) (mend func()) {
	c.T.Log("pause", n.Name)
	harness.NoError(c.T, n.Cmd.Process.Signal(syscall.SIGSTOP))
	return func() { harness.NoError(c.T, n.Cmd.Process.Signal(syscall.SIGCONT)) }
}

func (c *chaos) isolate(n *harness.Node) (mend func()) {
	c.T.Log("isolate", n.Name)
	port := fmt.Sprintf("ip -n %s link set p%d", c.Namespace("sw"), slices.Index(c.nodes, n))
	bridge := "br0"
	if slices.Contains(c.sites.far, n) {
		bridge = fmt.Sprint("site", slices.Index(c.nodes, c.sites.far[0]))
	}
	c.Sh("%s nomaster", port)
	return func() { c.Sh("%s master %s", port, bridge) }
}

// fillDisk leaves less than the node's reserve.
func (c *chaos) fillDisk(n *harness.Node) (mend func()) {
	c.T.Log("fill the disk of", n.Name)
	var disk syscall.Statfs_t
	harness.NoError(c.T, syscall.Statfs(n.Dir, &disk))
	c.Sh("fallocate -l %d %s.ballast", int64(disk.Bavail)*disk.Bsize-12<<20, n.Dir)
	return func() { harness.NoError(c.T, os.Remove(n.Dir+".ballast")) }
}

// restore replaces a node's disk with its old backup. What only that disk has would rightly be lost, so
// the work stops until the saves and files have replicated, and the jobs that the node has received are done.
func (c *chaos) restore(n *harness.Node) {
	c.T.Log("restore", n.Name)
	c.working.Lock()
	defer c.working.Unlock()
	harness.AwaitEqual(c.T, c.nodes...)
	timing.Eventually(c.T, "e1 has all files", func() error {
		_, status, err := c.request(c.nodes[0], c.token, "GET", "/-/api/v1/status", "")
		return errors.Join(err, harness.Holds(status, `"files_missing":0`))
	})
	timing.Eventually(c.T, n.Name+" has done its jobs", func() error { return c.ownJobsAreDone(n) })
	restart := c.crash(n)
	c.excuse(func(o operation) bool { return o.node == n && o.oneCopy || o.volume == n && !o.backedUp })
	harness.NoError(c.T, os.RemoveAll(n.Dir))
	n.MustOperate("restore", c.backup, "--strict=false")
	restart()
}
