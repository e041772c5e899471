package services

import (
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"
)

func exchange(q *dns.Msg, d *DNS) (*dns.Msg, error) {
	response, _, err := (&dns.Client{Timeout: time.Minute}).Exchange(q, d.Address())
	return response, err
}

func ask(t *testing.T, d *DNS, name string, kind uint16) *dns.Msg {
	t.Helper()
	q := new(dns.Msg).SetQuestion(name, kind)
	a, err := exchange(q, d)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func TestDNS(t *testing.T) {
	t.Parallel()
	n := newMesh().node(t, "a")
	d, err := n.OpenDNS("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	n.program("one", "", answer("1"))
	n.register("two", "127.0.0.2:9", `,"check":{"ttl":"1h"}`)
	n.register("down", "127.0.0.3:9", "")
	n.await("down=failing", "one=passing", "two=passing")
	var first []string
	for range 2 {
		if a := ask(t, d, "echo.service.erwik.", dns.TypeAAAA); len(a.Answer) != 0 { // programs ask for both
			t.Fatalf("AAAA: %v", a)
		}
		a := ask(t, d, "Echo.service.erwik.", dns.TypeA)
		if len(a.Answer) != 2 || a.Answer[0].Header().Ttl != 0 {
			t.Fatalf("A: %v", a)
		}
		first = append(first, a.Answer[0].(*dns.A).A.String())
	}
	if slices.Sort(first); !slices.Equal(first, []string{"127.0.0.1", "127.0.0.2"}) {
		t.Errorf("two answers begin with %v", first)
	}
	for _, rr := range ask(t, d, "echo.service.erwik.", dns.TypeSRV).Answer {
		target := rr.(*dns.SRV).Target
		if a := ask(t, d, target, dns.TypeA); len(a.Answer) != 1 {
			t.Errorf("the target %s has no address: %v", target, a)
		}
	}
	if a := ask(t, d, "_echo._tcp.service.erwik.", dns.TypeSRV); len(a.Answer) != 2 {
		t.Errorf("SRV as in RFC 2782: %v", a)
	}
	future := new(dns.Msg).SetQuestion("echo.service.erwik.", dns.TypeA).SetEdns0(maxPacket, false)
	future.IsEdns0().SetVersion(1)
	if a, err := exchange(future, d); err != nil || a.Rcode != dns.RcodeBadVers {
		t.Errorf("EDNS version 1: %v, %v", a, err)
	}
	if a := ask(t, d, "a.node.erwik.", dns.TypeA); len(a.Answer) != 1 || a.Answer[0].(*dns.A).A.String() != "192.0.2.1" {
		t.Errorf("node: %v", a)
	}
	for name, code := range map[string]int{"none.service.erwik.": dns.RcodeNameError, "c0000299.node.erwik.": dns.RcodeNameError, "example.org.": dns.RcodeRefused} {
		if a := ask(t, d, name, dns.TypeA); a.Rcode != code {
			t.Errorf("%s: %s, want %s", name, dns.RcodeToString[a.Rcode], dns.RcodeToString[code])
		}
	}
}

// TestZone: the node serves the one zone erwik, in class IN, and every empty response has its SOA.
func TestZone(t *testing.T) {
	t.Parallel()
	n := newMesh().node(t, "a")
	d, err := n.OpenDNS("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	n.register("one", "127.0.0.1:9", steadyCheck)
	n.await("one=passing")
	for question, want := range map[string]string{
		"erwik. IN SOA":              "NOERROR SOA",
		"ERWIK. IN NS":               "NOERROR NS",
		"erwik. IN ANY":              "NOERROR SOA",
		"erwik. IN A":                "NOERROR; erwik. SOA",
		"ns.erwik. IN A":             "NOERROR A",
		"service.erwik. IN SOA":      "NOERROR; erwik. SOA",
		"echo.service.erwik. IN ANY": "NOERROR A",
		"echo.service.erwik. IN MX":  "NOERROR; erwik. SOA",
		"a.node.erwik. IN ANY":       "NOERROR A",
		"x.erwik. IN A":              "NXDOMAIN; erwik. SOA",
		"x.node.erwik. IN ANY":       "NXDOMAIN; erwik. SOA",
		"echo.service.erwik. CH A":   "REFUSED",
		"erwik. IN AXFR":             "REFUSED",
		"noterwik. IN A":             "REFUSED",
	} {
		words := strings.Fields(question)
		q := new(dns.Msg).SetQuestion(words[0], dns.StringToType[words[2]])
		q.Question[0].Qclass = dns.StringToClass[words[1]]
		response, err := exchange(q, d)
		if err != nil {
			t.Fatal(err)
		}
		got := dns.RcodeToString[response.Rcode]
		for _, rr := range response.Answer {
			got += " " + dns.TypeToString[rr.Header().Rrtype]
		}
		for _, rr := range response.Ns {
			got += "; " + rr.Header().Name + " " + dns.TypeToString[rr.Header().Rrtype]
		}
		if got != want {
			t.Errorf("%s: %s, want %s", question, got, want)
		}
	}
}

// FuzzDNS sends packets. The server must stay, and answer the next question.
//
//suite:decoders
func FuzzDNS(f *testing.F) {
	n := newMesh().node(f, "a")
	d, err := n.OpenDNS("127.0.0.1:0")
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { d.Close() })
	n.register("one", "127.0.0.1:9", `,"check":{"ttl":"1h"}`)
	n.await("one=passing")
	for _, kind := range []uint16{dns.TypeA, dns.TypeSRV, dns.TypeTXT, dns.TypeANY} {
		q := new(dns.Msg).SetQuestion("echo.service.erwik.", kind)
		q.SetEdns0(1232, true)
		packet, err := q.Pack()
		if err != nil {
			f.Fatal(err)
		}
		f.Add(packet)
	}
	f.Fuzz(func(t *testing.T, packet []byte) {
		conn, err := net.Dial("udp", d.Address())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		if len(packet) > 0 {
			conn.Write(packet)
		}
		good, err := new(dns.Msg).SetQuestion("echo.service.erwik.", dns.TypeA).Pack()
		if err != nil {
			t.Fatal(err)
		}
		good[0], good[1] = 0xAB, 0xCD
		conn.Write(good)
		conn.SetReadDeadline(time.Now().Add(time.Minute))
		answer := make([]byte, 1<<16)
		for {
			size, err := conn.Read(answer)
			if err != nil {
				t.Fatalf("no answer after %x: %v", packet, err)
			}
			if size > 12 && answer[0] == 0xAB && answer[1] == 0xCD {
				return
			}
		}
	})
}
