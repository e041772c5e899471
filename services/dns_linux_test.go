package services

import (
	"net"
	"testing"
	"time"

	"github.com/miekg/dns"
)

// TestDNSConnectionsOfOneClient: a client that opens as many connections as the server has does not keep another one out.
// The other one dials from 127.0.0.2, which macOS lacks.
func TestDNSConnectionsOfOneClient(t *testing.T) {
	n := newMesh().node(t, "a")
	d, err := n.OpenDNS("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	for range maxDNSConns {
		conn, err := net.Dial("tcp", d.Address())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
	}
	other := dns.Client{Net: "tcp", Timeout: time.Minute, Dialer: &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}}
	if _, _, err := other.Exchange(new(dns.Msg).SetQuestion(apex, dns.TypeSOA), d.Address()); err != nil {
		t.Errorf("another client: %v", err)
	}
	n.wantLog("too many DNS connections", "127.0.0.1")
}
