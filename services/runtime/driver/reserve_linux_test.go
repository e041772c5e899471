package driver

import (
	"io"
	"net"
	"strconv"
	"testing"
)

// TestPortsOfStartingGuestsDiffer: none of them listens yet, so only the reservation keeps them apart.
func TestPortsOfStartingGuestsDiffer(t *testing.T) {
	const lastEphemeralPort = 60_999 // the default of ip_local_port_range
	taken := make(map[string]bool)
	for range 300 {
		g := &Guest{}
		t.Cleanup(g.Stop)
		port, err := g.pickPort()
		if err != nil {
			t.Fatal(err)
		}
		if number, _ := strconv.Atoi(port); number <= lastEphemeralPort {
			t.Fatalf("the kernel may give port %s to another listener", port)
		}
		if taken[port] {
			t.Fatalf("two guests have got port %s", port)
		}
		taken[port] = true
	}
}

// TestLingeringPortIsNotFree: a program that does not set SO_REUSEADDR could not listen there.
func TestLingeringPortIsNotFree(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	client, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	server.Close() // the side that closes first lingers
	io.Copy(io.Discard, client)
	client.Close()
	listener.Close()
	if err := tryBind(listener.Addr().(*net.TCPAddr).Port); err == nil {
		t.Error("the port counts as free")
	}
}
