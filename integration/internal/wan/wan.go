// Package wan joins network namespaces by paths like those of the Internet: with a round trip, a rate, a router's
// queue and loss. It carries the packets between TUN devices itself, because not every kernel has netem. TCP is the
// kernel's, and no packet reaches another network. It needs Linux, iproute2, and root, if only of a user namespace.
package wan

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"time"
)

const (
	device   = "e0"
	maxHosts = 254
	mtu      = 1500
	// maxFlying bounds the packets of one host that are on their way. It suffices for 1 Gbit/s at 600 ms.
	maxFlying = 1 << 16
	// tick is the shortest wait. Packets that fall due within it arrive together, which saves most wake-ups.
	tick = time.Millisecond

	ipHeader = 20 // bytes; the last one is the number of the receiving host
)

// Host is a network namespace, and the path of what it sends.
type Host struct {
	Namespace string // its name for `ip netns`
	Path      Path
}

// Net is a set of hosts that reach one another.
type Net struct {
	namespaces []string
	devices    []*os.File
	closed     chan struct{}
	carriers   sync.WaitGroup
}

type packet struct {
	bytes []byte
	due   time.Time
}

// IP returns the address of a host. They count from 0, in the order given to New.
func IP(host int) string { return fmt.Sprint("10.79.0.", host+1) }

// New makes the namespaces, and carries their packets until Close.
func New(hosts ...Host) (*Net, error) {
	if len(hosts) > maxHosts {
		return nil, fmt.Errorf("%d hosts are more than %d", len(hosts), maxHosts)
	}
	n := &Net{closed: make(chan struct{})}
	for _, host := range hosts {
		if err := n.add(host); err != nil {
			return nil, errors.Join(err, n.Close())
		}
	}
	for i, host := range hosts {
		flying := make(chan packet, maxFlying)
		n.carriers.Go(func() { send(n.devices[i], newRouter(host.Path, uint64(i)), flying) })
		n.carriers.Go(func() { n.deliver(flying) })
	}
	return n, nil
}

// Close removes the namespaces. It does not end their processes.
func (n *Net) Close() (err error) {
	close(n.closed)
	for _, tun := range n.devices {
		err = errors.Join(err, tun.Close())
	}
	n.carriers.Wait()
	for _, namespace := range n.namespaces {
		err = errors.Join(err, ip("netns del %s", namespace))
	}
	return err
}

func (n *Net) add(host Host) error {
	if host.Path.Rate <= 0 {
		return fmt.Errorf("the path of %s has no rate", host.Namespace)
	}
	if err := ip("netns add %s", host.Namespace); err != nil {
		return err
	}
	address := IP(len(n.namespaces))
	n.namespaces = append(n.namespaces, host.Namespace)
	tun, err := inside(host.Namespace, openTUN)
	if err != nil {
		return fmt.Errorf("make a TUN device: %w", err)
	}
	n.devices = append(n.devices, tun)
	return errors.Join(
		ip("-n %s link set lo up", host.Namespace),
		ip("-n %s addr add %s/24 dev %s", host.Namespace, address, device),
		// The device must drop nothing while this process waits for a core.
		ip("-n %s link set %s mtu %d txqueuelen 10000 up", host.Namespace, device, mtu),
	)
}

func ip(format string, args ...any) error {
	line := fmt.Sprintf(format, args...)
	out, err := exec.Command("ip", strings.Fields(line)...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("ip %s: %w: %s", line, err, out)
	}
	return nil
}

// send puts the packets of a host on their way, until its device is closed.
func send(tun *os.File, r *router, flying chan<- packet) {
	defer close(flying)
	buffer := make([]byte, mtu)
	for {
		size, err := tun.Read(buffer)
		if err != nil {
			return
		}
		if isIPv4 := size >= ipHeader && buffer[0]>>4 == 4; !isIPv4 {
			continue
		}
		due, arrives := r.pass(time.Now(), size)
		if arrives && len(flying) < cap(flying) {
			flying <- packet{append([]byte(nil), buffer[:size]...), due}
		}
	}
}

func (n *Net) deliver(flying <-chan packet) {
	for p := range flying {
		if wait := time.Until(p.due); wait > 0 {
			select {
			case <-time.After(max(wait, tick)):
			case <-n.closed:
				return
			}
		}
		to := int(p.bytes[ipHeader-1]) - 1
		if to >= 0 && to < len(n.devices) {
			_, _ = n.devices[to].Write(p.bytes) // a failure is a lost packet
		}
	}
}
