//go:build network

package network

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// line is a link that all traffic between two sites shares.
type line struct {
	w       *harness.Network
	ends    [2]string // its interfaces in the switch
	bridges [2]string // that they belong to
}

// separate moves some hosts to a bridge of their own, which a line joins to the first. It is fast at first.
func separate(w *harness.Network, hosts ...string) *line {
	w.T.Helper()
	site, sw := slices.Index(w.Hosts, hosts[0]), w.Namespace("sw")
	l := &line{w, [2]string{fmt.Sprint("near", site), fmt.Sprint("far", site)}, [2]string{"br0", fmt.Sprint("site", site)}}
	w.Sh("ip -n %s link add site%d type bridge", sw, site)
	w.Sh("ip -n %s link set site%d up", sw, site)
	w.Sh("ip -n %s link add %s type veth peer name %s", sw, l.ends[0], l.ends[1])
	w.Sh("ip -n %s link set %s master br0 up", sw, l.ends[0])
	w.Sh("ip -n %s link set %s master site%d up", sw, l.ends[1], site)
	for _, host := range hosts {
		w.Sh("ip -n %s link set p%d master site%d", sw, slices.Index(w.Hosts, host), site)
	}
	silence(w)
	return l
}

// silence ends the chatter of ARP and IPv6, which routers would keep off a line.
func silence(w *harness.Network) {
	w.T.Helper()
	macs := map[string]string{}
	for _, host := range w.Hosts {
		macs[host] = strings.Fields(w.Sh("ip -n %s -br link show e0", w.Namespace(host)))[2]
	}
	for _, host := range append(slices.Clone(w.Hosts), "sw") {
		batch := ""
		for other, mac := range macs {
			if host != "sw" && other != host {
				batch += fmt.Sprintf("neigh replace %s lladdr %s dev e0\n", w.IP(other), mac)
			}
		}
		w.Sh("ip -n %s -batch %s", w.Namespace(host), harness.PlainFile(w.T, batch+"\n"))
		w.Sh("ip netns exec %s sh %s", w.Namespace(host), harness.PlainFile(w.T, "f=/proc/sys/net/ipv6/conf/all/disable_ipv6; [ ! -e $f ] || echo 1 >$f"))
	}
}

// throttle limits the line to 2,000 bit/s each way. A shaper lets so many bytes pass at once.
func (l *line) throttle(burst int) { l.shape(2, burst) }

// shape is throttle for any rate.
func (l *line) shape(kbits, burst int) {
	l.w.T.Helper()
	for _, end := range l.ends {
		l.w.Sh("tc -n %s qdisc replace dev %s root tbf rate %dkbit burst %d limit 32768", l.w.Namespace("sw"), end, kbits, burst)
	}
}

// lose drops a share of the line's packets.
func (l *line) lose(percent int) {
	l.w.T.Helper()
	rules := fmt.Sprintf("table bridge loss { chain loss { type filter hook forward priority 0; "+
		"oifname { %s, %s } numgen random mod 100 < %d drop; }; }\n", l.ends[0], l.ends[1], percent)
	l.w.Sh("ip netns exec %s nft -f %s", l.w.Namespace("sw"), harness.PlainFile(l.w.T, rules))
}

// carried returns the bytes that have crossed in each direction.
func (l *line) carried() (bytes [2]int) {
	l.w.T.Helper()
	for i, end := range l.ends {
		_, rest, _ := strings.Cut(l.w.Sh("tc -n %s -s qdisc show dev %s", l.w.Namespace("sw"), end), "Sent ")
		if _, err := fmt.Sscanf(rest, "%d", &bytes[i]); err != nil {
			l.w.T.Fatalf("tc shows no counter: %v", err)
		}
	}
	return bytes
}

// twoSites is a mesh whose far site lies behind one line.
type twoSites struct {
	t         *testing.T
	line      *line
	near, far []*harness.Node
	saves     int
	killed    *harness.Node // by a takeover
	token     string        // of an admin, if there are accounts
}

func (s *twoSites) all() []*harness.Node { return slices.Concat(s.near, s.far) }

func hostNames(count int) (hosts []string) {
	for i := range count {
		hosts = append(hosts, fmt.Sprint("e", i+1))
	}
	return hosts
}

// formMesh starts a node on each host, with the flags for its index. All nodes join the first one.
func formMesh(w *harness.Network, args func(int) []string) (all []*harness.Node) {
	var join []string
	for i, host := range w.Hosts {
		all = append(all, w.Node(host, slices.Concat(join, args(i))...).Start().AwaitReady())
		join = []string{"--join", w.IP(w.Hosts[0]) + ":8000"}
	}
	for _, n := range all {
		n.AwaitNodes(len(all))
	}
	harness.AwaitEqual(w.T, all...)
	return all
}

func formTwoSites(t *testing.T, near, far int, args func(int) []string) *twoSites {
	w := harness.NewNetwork(t, hostNames(near+far)...)
	s := &twoSites{t: t, line: separate(w, w.Hosts[near:]...)}
	all := formMesh(w, args)
	s.near, s.far = all[:near:near], all[near:]
	s.explainFailure()
	return s
}

// explainFailure lets a failed test log the line's queues, and what each node last said of its links. Failures behind a
// line take minutes and seldom repeat, so the one run must show their cause.
func (s *twoSites) explainFailure() {
	const linesPerNode = 40
	nodes := s.all()
	telling := regexp.MustCompile(`(?m)^(.* (msg="link down"|msg=dial|msg=mesh|level=ERROR) .*|panic: .*|fatal error: .*)$`)
	s.t.Cleanup(func() {
		if !s.t.Failed() {
			return
		}
		s.t.Log(s.line.w.Sh("tc -n %s -s qdisc show", s.line.w.Namespace("sw")))
		for _, n := range nodes {
			lines := telling.FindAllString(n.Log.String(), -1)
			lines = lines[max(0, len(lines)-linesPerNode):]
			s.t.Logf("%s:\n%s", n.Name, strings.Join(lines, "\n"))
		}
	})
}

// newTwoSites forms a mesh while the line is still fast.
func newTwoSites(t *testing.T, near, far int, args ...string) *twoSites {
	return formTwoSites(t, near, far, func(int) []string { return args })
}

// newStatedSites is newTwoSites with --mesh-site.
func newStatedSites(t *testing.T, near, far int, args ...string) *twoSites {
	s := formTwoSites(t, near, far, func(i int) []string {
		if i < near {
			return append([]string{"--mesh-site", "town"}, args...)
		}
		return append([]string{"--mesh-site", "village"}, args...)
	})
	s.awaitOneLink(linePatience)
	return s
}

// restartBehindLine stops the far site, slows the line down, and starts the site again. No node knows of the line.
func (s *twoSites) restartBehindLine(burst int) {
	for _, n := range s.far {
		n.Stop()
	}
	s.line.throttle(burst)
	for _, n := range s.far {
		n.Address = ":8000" // the first start has left a loopback address here, which no other node could dial
		n.Start().AwaitReady()
	}
}

// crossing saves a short page at each of some nodes, and returns the time until all nodes show these pages.
func (s *twoSites) crossing(patience time.Duration, savers ...*harness.Node) time.Duration {
	s.t.Helper()
	var pages []string
	for _, n := range savers {
		s.saves++
		pages = append(pages, fmt.Sprint("Note-", s.saves))
		n.MustPut(pages[len(pages)-1], "The pump works again.\n")
	}
	return timing.Within(s.t, patience, "the saves are on all nodes", func() error {
		for _, n := range slices.Concat(s.near, s.far) {
			for _, name := range pages {
				if _, err := n.Page(name); err != nil {
					return fmt.Errorf("%s: %w", n.Name, err)
				}
			}
		}
		return nil
	})
}

func (s *twoSites) bothWays(patience time.Duration) time.Duration {
	s.t.Helper()
	return s.crossing(patience, s.near[len(s.near)-1], s.far[len(s.far)-1])
}

// linksAcross returns the ends of the links that cross the line.
func (s *twoSites) linksAcross() (ends [][2]*harness.Node) {
	s.t.Helper()
	for _, n := range s.near {
		for _, neighbor := range n.MustStatus().Neighbors {
			i := slices.IndexFunc(s.far, func(far *harness.Node) bool { return far.Name == neighbor.Name })
			if i >= 0 && neighbor.State != "down" {
				ends = append(ends, [2]*harness.Node{n, s.far[i]})
			}
		}
	}
	return ends
}

// awaitOneLink returns the ends of the only link across the line.
func (s *twoSites) awaitOneLink(patience time.Duration) (ends [2]*harness.Node) {
	s.t.Helper()
	timing.Within(s.t, patience, "one link crosses the line", func() error {
		across := s.linksAcross()
		if len(across) != 1 {
			return fmt.Errorf("%d do", len(across))
		}
		ends = across[0]
		return nil
	})
	return ends
}

// takeover kills the near end of the link, and returns the time until saves have crossed again.
func (s *twoSites) takeover() time.Duration {
	s.t.Helper()
	end := s.awaitOneLink(linePatience)[0]
	end.Kill()
	s.killed = end
	s.near = slices.DeleteFunc(s.near, func(n *harness.Node) bool { return n == end })
	return s.bothWays(linePatience)
}

// linePatience is far above all targets, which only make nightly checks.
const linePatience = 8 * time.Minute

// TestSiteBehindLine: of five nodes, one lies behind a line of 2,000 bit/s. Saves cross both ways, over one link,
// and again after the near end of that link has died.
func TestSiteBehindLine(t *testing.T) {
	t.Parallel()
	s := newTwoSites(t, 4, 1)
	s.restartBehindLine(1540)
	t.Logf("saves crossed %v after the start", s.bothWays(linePatience).Round(time.Second))
	t.Logf("and %v after the death of the near end", s.takeover().Round(time.Second))
	s.wantGit()
}

// TestStatedSites: one link joins two stated sites on a fast line, and another node takes it over. Saves go on
// crossing when the line falls to 2,000 bit/s.
func TestStatedSites(t *testing.T) {
	t.Parallel()
	s := newStatedSites(t, 3, 2)
	harness.AwaitVoters(t, s.near[0], 3)
	s.far[0].AwaitCommand(`here +e4, e5 +stated as "village"\n.* +e1, e2, e3 +stated as "town"`, "network", "sites")
	t.Logf("saves crossed %v after the death of the near end", s.takeover().Round(time.Second))
	s.awaitOneLink(linePatience)
	s.line.throttle(1540)
	t.Logf("and %v after the fall", s.bothWays(linePatience).Round(time.Second))
	wantGit(t, "", s.near...)
}
