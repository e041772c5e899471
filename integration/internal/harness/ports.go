package harness

import (
	"math/rand/v2"
	"net"
	"strconv"
	"testing"
)

// The ports of tests lie below those that the kernel hands out. As many ports above them serve as their locks.
const (
	firstPort = 20_000
	portCount = 5_000
)

// FreePort reserves a port of 127.0.0.1 until the test ends, against the tests of all processes. So a program finds
// it free again after a restart, and its neighbors never reach a node of another test there.
func FreePort(t testing.TB) string {
	t.Helper()
	for range 100 {
		port := firstPort + rand.IntN(portCount)
		lock, err := net.Listen("tcp", loopback(port+portCount))
		if err != nil {
			continue
		}
		t.Cleanup(func() { lock.Close() })
		if isFree(port) {
			return strconv.Itoa(port)
		}
	}
	t.Fatal("no port is free")
	return ""
}

func loopback(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }

func isFree(port int) bool {
	listener, err := net.Listen("tcp", loopback(port))
	if err != nil {
		return false
	}
	listener.Close()
	packets, err := net.ListenPacket("udp", loopback(port))
	if err != nil {
		return false
	}
	packets.Close()
	return true
}
