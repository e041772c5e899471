package harness

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/wan"
)

// Network is a set of network namespaces, one for each host. Nothing in it reaches any other network.
type Network struct {
	T      testing.TB
	prefix string
	Hosts  []string
}

func describeNetwork(t testing.TB, hosts []string) *Network {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Fatal("this test makes network namespaces: it needs root, or a package that uses MainInNamespaces")
	}
	return &Network{T: t, prefix: fmt.Sprintf("erwik-%x-", rand.Uint64()), Hosts: hosts}
}

// NewInternet is NewNetwork for hosts that are far apart.
func NewInternet(t testing.TB, path wan.Path, hosts ...string) *Network {
	t.Helper()
	w := describeNetwork(t, hosts)
	var ends []wan.Host
	for _, host := range hosts {
		ends = append(ends, wan.Host{Namespace: w.Namespace(host), Path: path})
	}
	paths, err := wan.New(ends...)
	NoError(t, err)
	t.Cleanup(func() { NoError(t, paths.Close()) })
	return w
}

// NewNetwork makes the namespaces, on one bridge in a namespace of its own. Host i has the address 10.79.0.<i+1>.
func NewNetwork(t testing.TB, hosts ...string) *Network {
	t.Helper()
	w := describeNetwork(t, hosts)
	sw := w.Namespace("sw")
	t.Cleanup(func() {
		for _, h := range append(hosts, "sw") {
			exec.Command("ip", "netns", "del", w.Namespace(h)).Run()
		}
	})
	w.Sh("ip netns add %s", sw)
	w.Sh("ip -n %s link add br0 type bridge", sw)
	w.Sh("ip -n %s link set br0 up", sw)
	for i, h := range hosts {
		s := w.Namespace(h)
		w.Sh("ip netns add %s", s)
		w.Sh("ip -n %s link set lo up", s)
		w.Sh("ip -n %s link add e0 type veth peer name p%d netns %s", s, i, sw)
		w.Sh("ip -n %s link set p%d master br0 up", sw, i)
		w.Sh("ip -n %s addr add %s/24 dev e0", s, w.IP(h))
		w.Sh("ip -n %s link set dev e0 gso_max_segs 1", s)
		w.Sh("ip -n %s link set e0 up", s)
	}
	return w
}

// Namespace returns the name of a host for `ip netns`.
func (w *Network) Namespace(host string) string { return w.prefix + host }

// IP returns the address of a host.
func (w *Network) IP(host string) string {
	for i, h := range w.Hosts {
		if h == host {
			return wan.IP(i)
		}
	}
	w.T.Fatalf("no host %s", host)
	return ""
}

// Sh runs one command line.
func (w *Network) Sh(format string, args ...any) string {
	w.T.Helper()
	line := fmt.Sprintf(format, args...)
	fields := strings.Fields(line)
	out, err := exec.Command(fields[0], fields[1:]...).CombinedOutput()
	if err != nil {
		w.T.Fatalf("%s: %v: %s", line, err, out)
	}
	return string(out)
}

// Node describes a node on a host; it listens on all addresses, port 8000.
func (w *Network) Node(host string, args ...string) *Node {
	n := NewNode(w.T, host, args...)
	n.Namespace = w.Namespace(host)
	n.Address = ":8000"
	n.Client = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64, DialContext: w.dialer(host)}}
	return n
}

// DialIn connects from inside a namespace.
func DialIn(ctx context.Context, space, address string) (net.Conn, error) {
	return wan.Dial(ctx, space, address)
}

// dialer connects to the node on a host from inside that host's namespace.
func (w *Network) dialer(host string) func(ctx context.Context, network, address string) (net.Conn, error) {
	return func(ctx context.Context, _, _ string) (net.Conn, error) {
		return DialIn(ctx, w.Namespace(host), "127.0.0.1:8000")
	}
}

// BehindNAT describes a node in a private network of its own, which a host masquerades. All such
// nodes have the address 192.168.7.2, as laptops in different homes may.
func (w *Network) BehindNAT(router, name string, args ...string) *Node {
	w.T.Helper()
	inner, outer := w.Namespace(name), w.Namespace(router)
	w.Sh("ip netns add %s", inner)
	w.T.Cleanup(func() { w.Sh("ip netns del %s", inner) })
	w.Sh("ip -n %s link set lo up", inner)
	w.Sh("ip -n %s link add e0 type veth peer name lan netns %s", inner, outer)
	w.Sh("ip -n %s addr add 192.168.7.1/24 dev lan", outer)
	w.Sh("ip -n %s link set lan up", outer)
	w.Sh("ip -n %s link set e0 up", inner)
	w.Readdress(name, "192.168.7.2")
	w.Sh("ip netns exec %s sysctl -w net.ipv4.ip_forward=1", outer)
	w.Sh("ip netns exec %s nft add table ip nat", outer)
	w.Sh("ip netns exec %s nft add chain ip nat out { type nat hook postrouting priority 100 ; }", outer)
	w.Sh("ip netns exec %s nft add rule ip nat out oifname e0 masquerade", outer)
	return w.Node(name, args...)
}

// Readdress gives a node behind NAT another address. Its connections break without a word.
func (w *Network) Readdress(name, address string) {
	w.T.Helper()
	w.Sh("ip -n %s addr flush dev e0", w.Namespace(name))
	w.Sh("ip -n %s addr add %s/24 dev e0", w.Namespace(name), address)
	w.Sh("ip -n %s route add default via 192.168.7.1", w.Namespace(name))
}
