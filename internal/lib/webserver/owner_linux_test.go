package webserver

import (
	"net"
	"net/netip"
	"os"
	"testing"
)

func TestOwnerOf(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	conn, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	from, to := conn.LocalAddr().(*net.TCPAddr).AddrPort(), conn.RemoteAddr().(*net.TCPAddr).AddrPort()
	if uid, isKnown := ownerOf(from, to); !isKnown || uid != os.Getuid() {
		t.Errorf("got the user %d, known: %t; want %d", uid, isKnown, os.Getuid())
	}
	if uid, isKnown := ownerOf(netip.MustParseAddrPort("203.0.113.7:1"), to); isKnown {
		t.Errorf("a client at another machine: got the user %d, want none", uid)
	}
	if HasConnected(ConnContext(t.Context(), conn)) {
		t.Error("got a web server, want a program of this user")
	}
}
