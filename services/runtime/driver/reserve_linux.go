package driver

import (
	"errors"
	"math/rand/v2"
	"net"
	"strconv"

	"golang.org/x/sys/unix"
)

// The ports of guests lie above those that Linux hands out by default. They are odd, because a host with a wider range
// prefers the even ones for outgoing connections.
const (
	firstPort    = 61_001
	portCount    = 2_268
	maxPortTries = 100
)

// reserveHighPort chooses a free port that the kernel gives to no other listener, and that no node on this machine
// chooses again before the guest has stopped. A guest needs time until it listens. Linux picks ports at random, so it
// could give one of its own range to another server meanwhile, which would pass the guest's checks and get its calls.
func (g *Guest) reserveHighPort() (port int, ok bool) {
	for range maxPortTries {
		port := firstPort + 2*rand.IntN(portCount)
		// Like a port, an abstract socket belongs to the network namespace, and ends with its process.
		lock, err := net.Listen("unix", "@erwik-port-"+strconv.Itoa(port))
		if err != nil {
			continue
		}
		if err := tryBind(port); err != nil {
			lock.Close()
			continue
		}
		g.cleanup = append(g.cleanup, func() { lock.Close() })
		return port, true
	}
	return 0, false
}

// tryBind checks that any program can listen on a port. Unlike [net.Listen], it does not set SO_REUSEADDR, so it also
// fails while closed connections linger there. It covers all addresses, as many programs do.
func tryBind(port int) error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	err = unix.Bind(socket, &unix.SockaddrInet4{Port: port})
	return errors.Join(err, unix.Close(socket))
}
