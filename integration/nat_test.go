package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// behindNAT describes a node in a private network of its own, which a host masquerades. All such
// nodes have the address 192.168.7.2, as laptops in different homes may.
func (w *network) behindNAT(router, name string, args ...string) *node {
	w.t.Helper()
	inner, outer := w.space(name), w.space(router)
	w.sh("ip netns add %s", inner)
	w.t.Cleanup(func() { w.sh("ip netns del %s", inner) })
	w.sh("ip -n %s link set lo up", inner)
	w.sh("ip -n %s link add e0 type veth peer name lan netns %s", inner, outer)
	w.sh("ip -n %s addr add 192.168.7.1/24 dev lan", outer)
	w.sh("ip -n %s link set lan up", outer)
	w.sh("ip -n %s link set e0 up", inner)
	w.readdress(name, "192.168.7.2")
	w.sh("ip netns exec %s sysctl -w net.ipv4.ip_forward=1", outer)
	w.sh("ip netns exec %s nft add table ip nat", outer)
	w.sh("ip netns exec %s nft add chain ip nat out { type nat hook postrouting priority 100 ; }", outer)
	w.sh("ip netns exec %s nft add rule ip nat out oifname e0 masquerade", outer)
	return w.node(name, args...)
}

// readdress gives a node behind NAT another address. Its connections break without a word.
func (w *network) readdress(name, address string) {
	w.t.Helper()
	w.sh("ip -n %s addr flush dev e0", w.space(name))
	w.sh("ip -n %s addr add %s/24 dev e0", w.space(name), address)
	w.sh("ip -n %s route add default via 192.168.7.1", w.space(name))
}

// TestNAT: two laptops behind different NATs exchange saves, files, pushes and calls with each other
// and with a public node, after an outage and after an address change.
func TestNAT(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, "pub", "home", "cafe")
	pub := w.node("pub").start().awaitReady()
	a := w.behindNAT("home", "a", "--join", w.ip("pub")+":8000").start().awaitReady()
	b := w.behindNAT("cafe", "b", "--join", w.ip("pub")+":8000").start().awaitReady()
	all := []*node{pub, a, b}
	for _, n := range all {
		n.awaitNodes(3)
		n.program(n.name)
		if out, err := n.here(erwik, "service", "register", "at-"+n.name, "--address", "127.0.0.1:9000"); err != nil {
			t.Fatalf("register: %v: %s", err, out)
		}
	}
	awaitEqual(t, all...)

	texts, files := map[string]string{}, map[string][]byte{}
	work := func(n *node, round string) {
		name := round + "-" + n.name
		texts[name], files[name+".bin"] = prose(8000), randomBytes(300_000+len(files)) // too long for a notice
		n.mustPut(name, texts[name])
		n.putFile(name+".bin", files[name+".bin"])
	}
	check := func(round string) {
		awaitEqual(t, all...)
		for _, n := range all {
			for name, content := range files {
				n.awaitFile(name, content)
			}
			for _, target := range all {
				n.awaitCall("at-"+target.name, target.name+" GET /")
			}
			sameMain(t, patience, texts, all...)
			name := "Pushed-" + round + "-" + n.name
			texts[name] = "from git\n"
			n.pushPage(name, texts[name])
		}
		sameMain(t, patience, texts, all...)
	}

	pub.stop()
	work(a, "offline")
	work(b, "offline")
	pub.address = ":8000"
	pub.start().awaitReady()
	check("offline")

	w.readdress("a", "192.168.7.3")
	for _, n := range all {
		work(n, "moved")
	}
	check("moved")
	eventually(t, "the old address is gone", func() error {
		var rows []nodeRow
		err := b.get("network/nodes", &rows)
		if err == nil && !slices.Contains(rows, nodeRow{Name: "a", State: "alive", Via: "pub", Address: "192.168.7.3:8000"}) {
			err = fmt.Errorf("%+v", rows)
		}
		return err
	})
}

// awaitCall waits until a call of a service has a response that begins with want.
func (n *node) awaitCall(service, want string) {
	n.t.Helper()
	eventually(n.t, n.name+" calls "+service, func() error {
		status, body, err := n.do("GET", "/-/call/"+service+"/", nil, nil)
		if err == nil && !strings.HasPrefix(string(body), want) {
			err = fmt.Errorf("status %d: %.300s", status, body)
		}
		return err
	})
}

// pushPage adds a page through a fresh clone. Like a person, it pulls if main has moved on.
func (n *node) pushPage(name, text string) {
	n.t.Helper()
	clone := n.t.TempDir()
	if out, err := n.git(clone, "clone", n.gitURL(), "."); err != nil {
		n.t.Fatalf("clone of %s: %v: %s", n.name, err, out)
	}
	if err := os.WriteFile(filepath.Join(clone, name+".md"), []byte(text), 0o644); err != nil {
		n.t.Fatal(err)
	}
	git(n.t, clone, "add", ".")
	git(n.t, clone, "commit", "-m", "add "+name)
	eventually(n.t, "push to "+n.name, func() error {
		for _, args := range [][]string{{"pull", "--no-edit"}, {"push"}} {
			if out, err := n.git(clone, args...); err != nil {
				return fmt.Errorf("%w: %s", err, out)
			}
		}
		return nil
	})
}
