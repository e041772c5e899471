//go:build network && nightly

package network

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestFifty runs fifty processes: they join at once, a save reaches all, they
// rest, one is killed, and two halves of 25 with 1,000 saves each come together.
// It asserts outcomes and bytes. Fifty nodes need more CPU than a small machine has, so `make bench` does not time
// forming and healing, but sets their CPU time beside that of the last release. TestGrowth times them in the simulator.
// ERWIK_CROWD sets another number of processes.
//
//suite:timing
//suite:nodes
func TestFifty(t *testing.T) {
	t.Run("inferred", func(t *testing.T) { compareFifty(t) })
	t.Run("stated", func(t *testing.T) { compareFifty(t, "--mesh-site", "hall") })
}

// crowdCost is the CPU time of each node.
type crowdCost struct{ forming, healing time.Duration }

func (c *crowdCost) add(other crowdCost) {
	c.forming += other.forming
	c.healing += other.healing
}

// compareFifty sets the build under test beside the last release. The CPU time of one build varies by a quarter from
// run to run, so a miss gets more rounds, in which the builds take turns to go first. All rounds count.
func compareFifty(t *testing.T, args ...string) {
	const (
		bound     = 1.25 // wider than the guards of the benchmarks, because the rounds are few
		maxRounds = 4
	)
	release := harness.BuildRelease(t, harness.LastRelease)
	var now, before crowdCost
	builds := []struct {
		name, binary string
		sum          *crowdCost
	}{{"now", "", &now}, {"released", release, &before}}
	holds := func(got, released time.Duration) bool { return got.Seconds() <= bound*released.Seconds() }

	rounds := 0
	for rounds < maxRounds {
		isWhole := true
		for _, build := range builds {
			var cost crowdCost
			t.Run(build.name, func(t *testing.T) { cost = runFifty(t, build.binary, args) })
			build.sum.add(cost)
			isWhole = isWhole && cost != crowdCost{}
		}
		if !isWhole { // one has failed, or -run has left it out
			return
		}
		rounds++
		if !timing.IsChecked() || holds(now.forming, before.forming) && holds(now.healing, before.healing) {
			break
		}
		slices.Reverse(builds)
	}

	guard := func(what string, got, released time.Duration) {
		report := fmt.Sprintf("mean CPU of each node for %s after round %d: %v, with the last release %v: %.2f (guard %v)",
			what, rounds, got/time.Duration(rounds), released/time.Duration(rounds), got.Seconds()/released.Seconds(), bound)
		timing.Bound(t, holds(got, released), report)
	}
	guard("forming", now.forming, before.forming)
	guard("healing", now.healing, before.healing)
}

// runFifty runs a binary; "" is the one under test.
func runFifty(t *testing.T, binary string, args []string) (cost crowdCost) {
	crowd := testsize.Setting(t, "ERWIK_CROWD", 50)
	half := func(i int) (host string) { return []string{"a", "b"}[i*2/crowd] }
	w := harness.NewNetwork(t, "a", "b")
	nodes := make([]*harness.Node, crowd)
	begin := time.Now()
	var started sync.WaitGroup
	for i := range nodes {
		name := fmt.Sprintf("n%02d", i)
		address := fmt.Sprintf("%s:%d", w.IP(half(i)), 8000+i)
		n := harness.NewNode(t, name, args...)
		n.Namespace, n.Address = w.Namespace(half(i)), address
		n.Level, n.Binary = "warn", binary
		n.Client = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 4,
			DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
				return harness.DialIn(ctx, n.Namespace, address)
			}}}
		if i > 0 {
			n.Args = append([]string{"--join", w.IP(half(0)) + ":8000"}, args...)
		}
		nodes[i] = n
		if i == 0 {
			n.Start().AwaitReady()
			begin = time.Now()
			continue
		}
		started.Go(func() { n.Start().AwaitReady() })
	}
	started.Wait()
	defer logUnlinkedIfFailed(t, nodes)
	t.Logf("all ready after %v", time.Since(begin).Round(10*time.Millisecond))
	harness.NoError(t, pollGently(func() error { return fullMesh(nodes) }))
	t.Logf("a full mesh and equal tables after %v", time.Since(begin).Round(10*time.Millisecond))
	cost.forming = cpuPerNode(t, nodes)

	rest(w, t, nodes)
	spread(t, nodes)
	death(w, t, nodes)
	cost.healing = halves(w, t, nodes)
	return cost
}

// logUnlinkedIfFailed shows the state of the first node, and of those without a link to it. All fifty would be too much.
func logUnlinkedIfFailed(t *testing.T, nodes []*harness.Node) {
	if !t.Failed() {
		return
	}
	first := nodes[0]
	var links []linkRow
	if err := first.Get("network/links", &links); err != nil {
		t.Logf("%s: %v", first.Name, err)
	}
	for _, n := range nodes {
		if !slices.Contains(links, linkRow{From: first.Name, To: n.Name, State: "up"}) {
			out, err := n.Exec(n.Executable(), "network", "nodes", "--node", "http://"+n.Address)
			t.Logf("%s: %v\n%s\n%s", n.Name, err, out, n.Log)
		}
	}
}

type linkRow struct{ From, To, State string }

// rest looks at memory and idle traffic.
func rest(w *harness.Network, t *testing.T, nodes []*harness.Node) {
	crowd := len(nodes)
	links := float64(crowd * (crowd - 1) / 2)
	begin := time.Now()
	const bar, windows = 100, 4
	rate := 0.0
	for range windows { // what forming has left over takes its time
		const span = 15 * time.Second
		before := carried(w)
		timing.Pause(span)
		if rate = float64(carried(w)-before) / span.Seconds() / links; rate <= bar {
			break
		}
	}
	var sizes []int
	for _, n := range nodes {
		sizes = append(sizes, n.Memory())
	}
	slices.Sort(sizes)
	t.Logf("idle after %v: %.1f bytes of IP a second on each link (bar 100); anonymous memory of a node: median %d MiB, most %d MiB (bar 45)",
		time.Since(begin).Round(time.Second), rate, sizes[crowd/2]>>20, sizes[crowd-1]>>20)
	if sizes[crowd-1] > 2*45<<20 || rate > 4*bar { // other tests may be running
		t.Errorf("that is far beyond the bar: %d bytes, %.0f bytes a second", sizes[crowd-1], rate)
	}
}

// carried is the IP traffic in both namespaces since they were made: what their
// loopback carried and what went between them.
func carried(w *harness.Network) int {
	sum := w.Traffic("a")
	for _, h := range w.Hosts {
		fields := strings.Fields(w.Sh("ip netns exec %s cat /proc/net/dev", w.Namespace(h)))
		at := slices.Index(fields, "lo:")
		bytes, err := strconv.Atoi(fields[at+1])
		if err != nil {
			w.T.Fatal(err)
		}
		packets, _ := strconv.Atoi(fields[at+2])
		sum += bytes - 14*packets
	}
	return sum
}

// spread makes saves and times each one until it is on all nodes.
func spread(t *testing.T, nodes []*harness.Node) {
	arrivals := make([]<-chan harness.CommitEvent, len(nodes))
	for i, n := range nodes {
		var stop func()
		arrivals[i], stop = n.WatchUntil()
		defer stop() // what follows makes many saves
	}
	var times []time.Duration
	const saves = 40
	for i := range saves {
		begin := time.Now()
		s := nodes[(i*7)%len(nodes)].MustPut(fmt.Sprintf("Page%d", i), "for everybody\n")
		var last time.Time
		for k := range arrivals {
			for e := range receive(t, arrivals[k]) {
				if e.Args.Checksum == s.Commit {
					if e.At.After(last) {
						last = e.At
					}
					break
				}
			}
		}
		times = append(times, last.Sub(begin))
		timing.Pause(100 * time.Millisecond)
	}
	slices.Sort(times)
	timing.Guard(t, "a save is on all nodes, median", times[saves/2], 650*time.Millisecond, 150*time.Millisecond)
}

// death kills a node and waits until all others know.
func death(w *harness.Network, t *testing.T, nodes []*harness.Node) {
	victim := nodes[len(nodes)*5/8]
	begin := time.Now()
	victim.Kill()
	took := gently(t, "all know that a node is dead", func() error {
		for _, n := range nodes {
			if n == victim {
				continue
			}
			var rows []harness.NodeRow
			if err := n.Get("network/nodes", &rows); err != nil {
				return err
			}
			for _, r := range rows {
				if r.Name == victim.Name && r.State != "dead" {
					return fmt.Errorf("%s says that it is %s", n.Name, r.State)
				}
				if r.Name != victim.Name && r.State == "dead" {
					t.Fatalf("%s takes %s for dead", n.Name, r.Name)
				}
			}
		}
		return nil
	})
	timing.Guard(t, "all know that a killed node is dead", took, 8*time.Second, 5*time.Second)
	victim.Start().AwaitReady()
	gently(t, "a full mesh again", func() error { return fullMesh(nodes) })
	t.Logf("back in a full mesh %v after it was killed", time.Since(begin).Round(10*time.Millisecond))
}

// halves cuts the mesh in two, saves on both sides, and lets them heal. It returns the CPU time of each node for that.
func halves(w *harness.Network, t *testing.T, nodes []*harness.Node) time.Duration {
	w.Cut("a", "b")
	crowd, saves := len(nodes), testsize.Setting(t, "ERWIK_CROWD_SAVES", 250)
	var missing atomic.Int64
	var savers sync.WaitGroup
	for at, n := range nodes {
		savers.Go(func() {
			words := rand.New(rand.NewPCG(1, uint64(at)))
			for i := range 2 * saves / crowd {
				text := fmt.Sprintf("# Page %d of %s\n\n", i, n.Name)
				for range 40 {
					text += fmt.Sprintf("word%d ", words.IntN(100000))
				}
				if _, _, err := n.Put(fmt.Sprintf("%s/Page%d", n.Name, i), text); err != nil {
					t.Errorf("save on %s: %v", n.Name, err)
				}
				missing.Add(int64(len(text)))
			}
		})
	}
	savers.Wait()
	harness.AwaitEqual(t, nodes[:crowd/2]...)
	harness.AwaitEqual(t, nodes[crowd/2:]...)
	lacking := missing.Load() * int64(crowd) / 2
	before, cpuBefore := carried(w), cpuPerNode(t, nodes)
	w.Heal("a", "b")
	took := awaitEqualFast(t, nodes)
	bytes, cpu := carried(w)-before, cpuPerNode(t, nodes)-cpuBefore
	t.Logf("equal digests %v after healing", took.Round(10*time.Millisecond))
	t.Logf("two halves with %d saves on each side: texts missing %d bytes, %d of IP (%.2f)", saves, lacking, bytes, float64(bytes)/float64(lacking))
	return cpu
}

// awaitEqualFast asks one node of each half until they agree, then all, so that
// asking costs little.
func awaitEqualFast(t *testing.T, nodes []*harness.Node) time.Duration {
	return gently(t, "equal digests", func() error {
		first := nodes[0].MustStatus().Digest
		if nodes[len(nodes)-1].MustStatus().Digest != first {
			return errors.New("the halves differ")
		}
		for _, n := range nodes {
			if s := n.MustStatus(); s.Digest != first {
				return fmt.Errorf("%s has %d commits", n.Name, s.Commits)
			}
		}
		return nil
	})
}

// fullMesh is nil when every node has a link to every other one, and says of
// every pair that it is up.
func fullMesh(nodes []*harness.Node) error {
	for _, n := range nodes {
		var rows []linkRow
		if err := n.Get("network/links", &rows); err != nil {
			return err
		}
		up := map[string]bool{}
		for _, r := range rows {
			if r.State == "up" {
				up[r.From+"-"+r.To] = true
			}
		}
		var lacks []string
		for _, a := range nodes {
			for _, b := range nodes {
				if a != b && !up[a.Name+"-"+b.Name] {
					lacks = append(lacks, a.Name+"-"+b.Name)
				}
			}
		}
		if len(lacks) > 0 {
			return fmt.Errorf("%s lacks %d links: %.10q", n.Name, len(lacks), lacks)
		}
	}
	return nil
}

// receive yields events until the reader stops, and fails when none comes.
func receive(t *testing.T, arrivals <-chan harness.CommitEvent) func(func(harness.CommitEvent) bool) {
	return func(yield func(harness.CommitEvent) bool) {
		for {
			select {
			case e := <-arrivals:
				if !yield(e) {
					return
				}
			case <-time.After(timing.Patience):
				t.Fatal("an event does not come")
			}
		}
	}
}

// gently polls with pauses: asking fifty nodes of everything is work for them.
func gently(t *testing.T, what string, check func() error) time.Duration {
	t.Helper()
	begin := time.Now()
	if err := pollGently(check); err != nil {
		t.Fatalf("%s: %v", what, err)
	}
	return time.Since(begin)
}

// pollGently returns the last error of a check that never passes.
func pollGently(check func() error) (err error) {
	for begin := time.Now(); time.Since(begin) < 2*timing.Patience; timing.Pause(250 * time.Millisecond) {
		if err = check(); err == nil {
			break
		}
	}
	return err
}

// cpuPerNode returns the mean processor time that the running ones of some nodes have used.
func cpuPerNode(t *testing.T, nodes []*harness.Node) time.Duration {
	const tick = 10 * time.Millisecond // of /proc, on all architectures
	var sum, running time.Duration
	for _, n := range nodes {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", n.Cmd.Process.Pid))
		if err != nil {
			continue
		}
		_, rest, _ := strings.Cut(string(stat), ") ")
		for _, field := range strings.Fields(rest)[11:13] { // user and system
			ticks, err := strconv.Atoi(field)
			harness.NoError(t, err)
			sum += time.Duration(ticks) * tick
		}
		running++
	}
	return (sum / running).Round(time.Millisecond)
}
