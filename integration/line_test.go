package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// line is a link that all traffic between two sites shares.
type line struct {
	w    *network
	ends [2]string // its interfaces in the switch
}

// separate moves some hosts to a bridge of their own, which a line joins to the first. It is fast at first.
func (w *network) separate(hosts ...string) *line {
	w.t.Helper()
	site, sw := slices.Index(w.hosts, hosts[0]), w.space("sw")
	l := &line{w, [2]string{fmt.Sprint("near", site), fmt.Sprint("far", site)}}
	w.sh("ip -n %s link add site%d type bridge", sw, site)
	w.sh("ip -n %s link set site%d up", sw, site)
	w.sh("ip -n %s link add %s type veth peer name %s", sw, l.ends[0], l.ends[1])
	w.sh("ip -n %s link set %s master br0 up", sw, l.ends[0])
	w.sh("ip -n %s link set %s master site%d up", sw, l.ends[1], site)
	for _, host := range hosts {
		w.sh("ip -n %s link set p%d master site%d", sw, slices.Index(w.hosts, host), site)
	}
	w.silence()
	return l
}

// silence ends the chatter of ARP and IPv6, which routers would keep off a line.
func (w *network) silence() {
	w.t.Helper()
	macs := map[string]string{}
	for _, host := range w.hosts {
		macs[host] = strings.Fields(w.sh("ip -n %s -br link show e0", w.space(host)))[2]
	}
	for _, host := range append(slices.Clone(w.hosts), "sw") {
		batch := ""
		for other, mac := range macs {
			if host != "sw" && other != host {
				batch += fmt.Sprintf("neigh replace %s lladdr %s dev e0\n", w.ip(other), mac)
			}
		}
		w.sh("ip -n %s -batch %s", w.space(host), plainFile(w.t, batch+"\n"))
		w.sh("ip netns exec %s sh %s", w.space(host), plainFile(w.t, "f=/proc/sys/net/ipv6/conf/all/disable_ipv6; [ ! -e $f ] || echo 1 >$f"))
	}
}

// throttle limits the line to 2,000 bit/s each way. A shaper lets so many bytes pass at once.
func (l *line) throttle(burst int) {
	l.w.t.Helper()
	for _, end := range l.ends {
		l.w.sh("tc -n %s qdisc replace dev %s root tbf rate 2kbit burst %d limit 32768", l.w.space("sw"), end, burst)
	}
}

// lose drops a share of the line's packets.
func (l *line) lose(percent int) {
	l.w.t.Helper()
	rules := fmt.Sprintf("table bridge loss { chain loss { type filter hook forward priority 0; "+
		"oifname { %s, %s } numgen random mod 100 < %d drop; }; }\n", l.ends[0], l.ends[1], percent)
	l.w.sh("ip netns exec %s nft -f %s", l.w.space("sw"), plainFile(l.w.t, rules))
}

// carried returns the bytes that have crossed in each direction.
func (l *line) carried() (bytes [2]int) {
	l.w.t.Helper()
	for i, end := range l.ends {
		_, rest, _ := strings.Cut(l.w.sh("tc -n %s -s qdisc show dev %s", l.w.space("sw"), end), "Sent ")
		if _, err := fmt.Sscanf(rest, "%d", &bytes[i]); err != nil {
			l.w.t.Fatalf("tc shows no counter: %v", err)
		}
	}
	return bytes
}

// twoSites is a mesh whose far site lies behind one line.
type twoSites struct {
	t         *testing.T
	line      *line
	near, far []*node
	saves     int
}

// newTwoSites forms a mesh while the line is still fast. All nodes join the first one.
func newTwoSites(t *testing.T, near, far int, args ...string) *twoSites {
	var hosts []string
	for i := range near + far {
		hosts = append(hosts, fmt.Sprint("e", i+1))
	}
	w := newNetwork(t, hosts...)
	s := &twoSites{t: t, line: w.separate(hosts[near:]...)}
	all := []*node{w.node("e1", args...).start().awaitReady()}
	for _, host := range hosts[1:] {
		all = append(all, w.node(host, append([]string{"--join", w.ip("e1") + ":8000"}, args...)...).start().awaitReady())
	}
	for _, n := range all {
		n.awaitNodes(len(all))
	}
	awaitEqual(t, all...)
	s.near, s.far = all[:near:near], all[near:]
	return s
}

// restartBehindLine stops the far site, slows the line down, and starts the site again. No node knows of the line.
func (s *twoSites) restartBehindLine(burst int) {
	for _, n := range s.far {
		n.stop()
	}
	s.line.throttle(burst)
	for _, n := range s.far {
		n.address = ":8000" // the first start has left a loopback address here, which no other node could dial
		n.start().awaitReady()
	}
}

// crossing saves a short page at each of some nodes, and returns the time until all nodes show these pages.
func (s *twoSites) crossing(patience time.Duration, savers ...*node) time.Duration {
	s.t.Helper()
	var pages []string
	for _, n := range savers {
		s.saves++
		pages = append(pages, fmt.Sprint("Note-", s.saves))
		n.mustPut(pages[len(pages)-1], "The pump works again.\n")
	}
	return within(s.t, patience, "the saves are on all nodes", func() error {
		for _, n := range slices.Concat(s.near, s.far) {
			for _, name := range pages {
				if _, err := n.page(name); err != nil {
					return fmt.Errorf("%s: %w", n.name, err)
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
func (s *twoSites) linksAcross() (ends [][2]*node) {
	s.t.Helper()
	for _, n := range s.near {
		for _, neighbor := range n.mustStatus().Neighbors {
			i := slices.IndexFunc(s.far, func(far *node) bool { return far.name == neighbor.Name })
			if i >= 0 && neighbor.State != "down" {
				ends = append(ends, [2]*node{n, s.far[i]})
			}
		}
	}
	return ends
}

// awaitOneLink returns the ends of the only link across the line.
func (s *twoSites) awaitOneLink(patience time.Duration) (ends [2]*node) {
	s.t.Helper()
	within(s.t, patience, "one link crosses the line", func() error {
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
	end.kill()
	s.near = slices.DeleteFunc(s.near, func(n *node) bool { return n == end })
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
}
