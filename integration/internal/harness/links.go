package harness

import (
	"encoding/json"
	"fmt"
	"strings"
)

// slowTo returns the arguments of tc that limit what interface e0 sends to an address.
// The queue is long, since TCP takes a local drop for a broken route.
func slowTo(address, rate string) []string {
	return []string{
		"qdisc add dev e0 root handle 1: htb default 10",
		"class add dev e0 parent 1: classid 1:10 htb rate 10gbit quantum 60000",
		fmt.Sprintf("class add dev e0 parent 1: classid 1:20 htb rate %s ceil %s burst 1540 cburst 1540 quantum 1540", rate, rate),
		"qdisc add dev e0 parent 1:20 handle 20: bfifo limit 256k",
		fmt.Sprintf("filter add dev e0 parent 1: protocol ip prio 1 u32 match ip dst %s/32 flowid 1:20", address),
	}
}

// Throttle limits what a and b send each other; nothing else is slowed.
func (w *Network) Throttle(a, b, rate string) {
	w.T.Helper()
	for _, p := range [][2]string{{a, b}, {b, a}} {
		for _, line := range slowTo(w.IP(p[1]), rate) {
			w.Sh("ip netns exec %s tc %s", w.Namespace(p[0]), line)
		}
	}
}

// Mend takes the limit between a and b away.
func (w *Network) Mend(a, b string) {
	w.T.Helper()
	for _, h := range []string{a, b} {
		w.Sh("ip netns exec %s tc qdisc del dev e0 root", w.Namespace(h))
	}
}

// Cut drops all packets between a and b, in both directions; Heal undoes it.
func (w *Network) Cut(a, b string) {
	w.T.Helper()
	for _, p := range [][2]string{{a, b}, {b, a}} {
		in := func(format string, args ...any) {
			w.Sh("ip netns exec %s nft "+format, append([]any{w.Namespace(p[0])}, args...)...)
		}
		in("add table ip cut_%s_%s", a, b)
		in("add chain ip cut_%s_%s in { type filter hook input priority 0 ; }", a, b)
		in("add rule ip cut_%s_%s in ip saddr %s drop", a, b, w.IP(p[1]))
	}
}

// Heal undoes Cut, given the hosts in the same order.
func (w *Network) Heal(a, b string) {
	w.T.Helper()
	for _, h := range []string{a, b} {
		w.Sh("ip netns exec %s nft delete table ip cut_%s_%s", w.Namespace(h), a, b)
	}
}

// Queued returns how many bytes wait in the throttled queue of a host.
func (w *Network) Queued(host string) int {
	w.T.Helper()
	out := w.Sh("ip netns exec %s tc -s qdisc show dev e0", w.Namespace(host))
	_, out, _ = strings.Cut(out, "bfifo")
	_, out, found := strings.Cut(out, "backlog ")
	bytes := 0
	text, _, _ := strings.Cut(out, "b ")
	fmt.Sscanf(text, "%d", &bytes)
	if strings.HasSuffix(text, "K") {
		bytes *= 1024
	}
	if !found {
		w.T.Fatal("tc shows no throttled queue")
	}
	return bytes
}

// Traffic returns the bytes of IP, both directions together, that have passed
// a host's interface.
func (w *Network) Traffic(host string) int {
	w.T.Helper()
	var links []struct {
		Stats struct {
			RX, TX struct{ Bytes, Packets int }
		} `json:"stats64"`
	}
	if err := json.Unmarshal([]byte(w.Sh("ip -n %s -s -j link show e0", w.Namespace(host))), &links); err != nil || len(links) != 1 {
		w.T.Fatalf("counters of %s: %v", host, err)
	}
	const ethernet = 14
	s := links[0].Stats
	return s.RX.Bytes + s.TX.Bytes - ethernet*(s.RX.Packets+s.TX.Packets)
}
