package services

import (
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"
)

// The one zone that this node serves, and the names in it. Other zones are refused.
const (
	apex        = "erwik."
	nameServer  = "ns." + apex
	serviceZone = "service.erwik"
	nodeZone    = "node.erwik"
)

const (
	maxRecords = 64   // instances in one answer
	maxPacket  = 1232 // bytes of an answer over UDP, which no network splits (DNS Flag Day 2020)
	dnsTime    = 5 * time.Second
)

// DNS answers DNS queries for services and nodes, over UDP and TCP.
type DNS struct {
	s        *Services
	udp, tcp *dns.Server
	ended    chan error
}

// OpenDNS listens on an address such as ":8053".
func (s *Services) OpenDNS(address string) (*DNS, error) {
	listener, packets, err := listenBoth(address)
	for try := 0; err != nil && strings.HasSuffix(address, ":0") && try < 10; try++ { // a free TCP port may be taken for UDP
		listener, packets, err = listenBoth(address)
	}
	if err != nil {
		return nil, fmt.Errorf("listen for DNS: %w", err)
	}
	d := &DNS{s: s, ended: make(chan error, 2)}
	d.udp = &dns.Server{PacketConn: packets, Handler: d, ReadTimeout: dnsTime, WriteTimeout: dnsTime}
	listener = quotaListener{listener, newQuota(maxDNSConns, maxDNSConnsOfClient), func(client string) {
		s.warn("too many DNS connections", "client", client)
	}}
	d.tcp = &dns.Server{Listener: listener, Handler: d, ReadTimeout: dnsTime, WriteTimeout: dnsTime, MaxTCPQueries: 1000}
	for _, server := range []*dns.Server{d.udp, d.tcp} {
		started := make(chan struct{})
		server.NotifyStartedFunc = func() { close(started) }
		server.DecorateWriter = func(w dns.Writer) dns.Writer { return answerWriter{w, s} }
		go func() { d.ended <- server.ActivateAndServe() }() // Close ends it and waits
		<-started
	}
	return d, nil
}

// listenBoth opens one port for TCP and UDP.
func listenBoth(address string) (net.Listener, net.PacketConn, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, nil, err
	}
	packets, err := net.ListenPacket("udp", listener.Addr().String())
	if err != nil {
		return nil, nil, errors.Join(err, listener.Close())
	}
	return listener, packets, nil
}

// answerWriter logs the senders of malformed queries. The library answers these without calling ServeDNS.
type answerWriter struct {
	dns.Writer
	s *Services
}

// Write implements dns.Writer. The fourth byte of an answer ends in its result code (RFC 1035, 4.1.1).
func (w answerWriter) Write(answer []byte) (int, error) {
	if to, ok := w.Writer.(dns.ResponseWriter); ok && answer[3]&0xf == dns.RcodeFormatError {
		w.s.warn("malformed DNS query", "client", to.RemoteAddr().String())
	}
	return w.Writer.Write(answer)
}

// Address returns the address that DNS listens on.
func (d *DNS) Address() string { return d.udp.PacketConn.LocalAddr().String() }

// Close ends both servers.
func (d *DNS) Close() error {
	return errors.Join(d.udp.Shutdown(), d.tcp.Shutdown(), <-d.ended, <-d.ended)
}

// ServeDNS implements dns.Handler.
func (d *DNS) ServeDNS(w dns.ResponseWriter, q *dns.Msg) {
	m := new(dns.Msg)
	m.SetReply(q)
	if len(q.Question) != 1 || q.Opcode != dns.OpcodeQuery {
		m.Rcode = dns.RcodeFormatError
	} else if opt := q.IsEdns0(); opt != nil && opt.Version() != 0 {
		m.Rcode = dns.RcodeBadVers // RFC 6891, 6.1.3
	} else {
		m.Authoritative = true
		client, _, _ := net.SplitHostPort(w.RemoteAddr().String())
		m.Rcode = d.answer(m, q.Question[0], d.s.newAsker(client))
	}
	size := dns.MinMsgSize
	if opt := q.IsEdns0(); opt != nil {
		size = max(size, min(int(opt.UDPSize()), maxPacket))
		m.SetEdns0(maxPacket, false)
	}
	if w.LocalAddr().Network() == "tcp" {
		size = dns.MaxMsgSize
	}
	m.Truncate(size)
	w.WriteMsg(m) // an error means that the client has gone
}

// answer adds the records for a question, and returns the result code.
func (d *DNS) answer(m *dns.Msg, q dns.Question, by asker) (code int) {
	if !dns.IsSubDomain(apex, q.Name) || q.Qclass != dns.ClassINET && q.Qclass != dns.ClassANY || q.Qtype == dns.TypeAXFR || q.Qtype == dns.TypeIXFR {
		m.Authoritative = false
		return dns.RcodeRefused
	}
	types := []uint16{q.Qtype}
	if q.Qtype == dns.TypeANY { // gets one of the name's record sets (RFC 8482, 4.1)
		types = []uint16{dns.TypeA, dns.TypeAAAA, dns.TypeTXT, dns.TypeSOA}
	}
	for _, q.Qtype = range types {
		if code = d.resolve(m, q, by); len(m.Answer) > 0 {
			return code
		}
	}
	m.Ns = append(m.Ns, soa()) // RFC 2308, 3
	return code
}

// resolve adds the records of one type for a name of the zone, and returns the result code.
func (d *DNS) resolve(m *dns.Msg, q dns.Question, by asker) int {
	name := dns.CanonicalName(q.Name)
	head := dns.RR_Header{Name: q.Name, Rrtype: q.Qtype, Class: dns.ClassINET}
	switch name {
	case apex:
		switch q.Qtype {
		case dns.TypeSOA:
			m.Answer = append(m.Answer, soa())
		case dns.TypeNS:
			m.Answer = append(m.Answer, &dns.NS{Hdr: head, Ns: nameServer})
		}
		return dns.RcodeSuccess
	case nameServer:
		if rr := addressRecord(head, d.s.nodeAddress(by.address, d.s.self)); rr != nil {
			m.Answer = append(m.Answer, rr)
		}
		return dns.RcodeSuccess
	case serviceZone + ".", "_tcp." + serviceZone + ".", nodeZone + ".": // they have names below them (RFC 8020)
		return dns.RcodeSuccess
	}
	if service, ok := strings.CutSuffix(name, "."+serviceZone+"."); ok {
		if label, ok := strings.CutSuffix(service, "._tcp"); ok { // as libraries ask for SRV (RFC 2782)
			service = strings.TrimPrefix(label, "_")
		}
		return d.service(m, q, service, by)
	}
	if node, ok := strings.CutSuffix(name, "."+nodeZone+"."); ok {
		return d.node(m, q, node, by)
	}
	return dns.RcodeNameError
}

// soa returns the zone's SOA record. Its TTL of 0 keeps resolvers from caching empty responses.
func soa() dns.RR {
	return &dns.SOA{
		Hdr: dns.RR_Header{Name: apex, Rrtype: dns.TypeSOA, Class: dns.ClassINET}, Ns: nameServer, Mbox: "hostmaster." + apex,
		Serial: uint32(time.Now().Unix()), Refresh: 60, Retry: 60, Expire: 60,
	}
}

func (d *DNS) service(m *dns.Msg, q dns.Question, service string, by asker) int {
	if !d.s.has(service, func(*Status) bool { return true }) {
		return dns.RcodeNameError
	}
	head := dns.RR_Header{Name: q.Name, Rrtype: q.Qtype, Class: dns.ClassINET}
	tiers := d.s.nearest(service, func(st *Status) bool { // many programs ask for A and AAAA in turn
		a, _ := netip.ParseAddrPort(d.s.addressFor(by, st))
		return q.Qtype != dns.TypeA && q.Qtype != dns.TypeAAAA || addressRecord(head, a.Addr()) != nil
	})
	all := slices.Concat(tiers...)
	for _, st := range all[:min(len(all), maxRecords)] {
		at, _ := netip.ParseAddrPort(d.s.addressFor(by, st))
		address := at.Addr()
		switch q.Qtype {
		case dns.TypeA, dns.TypeAAAA:
			if rr := addressRecord(head, address); rr != nil && !slices.ContainsFunc(m.Answer, func(o dns.RR) bool { return dns.IsDuplicate(o, rr) }) {
				m.Answer = append(m.Answer, rr)
			}
		case dns.TypeSRV:
			target := strings.ToLower(st.Node) + "." + nodeZone + "."
			if st.listed || d.s.nodeAddress(by.address, st.owner) != address {
				target = fmt.Sprintf("%x.%s.", address.AsSlice(), nodeZone)
			}
			priority := 1 + slices.IndexFunc(tiers, func(tier []*Status) bool { return slices.Contains(tier, st) })
			m.Answer = append(m.Answer, &dns.SRV{Hdr: head, Priority: uint16(priority), Weight: uint16(st.Weight), Port: at.Port(), Target: target})
			extra := dns.RR_Header{Name: target, Rrtype: dns.TypeA, Class: dns.ClassINET}
			if address.Is6() {
				extra.Rrtype = dns.TypeAAAA
			}
			if rr := addressRecord(extra, address); rr != nil {
				m.Extra = append(m.Extra, rr)
			}
		case dns.TypeTXT:
			text := []string{"id=" + st.ID, "node=" + st.Node, "address=" + at.String()}
			if st.Version != "" {
				text = append(text, "version="+st.Version[:min(len(st.Version), 200)])
			}
			m.Answer = append(m.Answer, &dns.TXT{Hdr: head, Txt: text})
		}
	}
	return dns.RcodeSuccess
}

// addressRecord returns an A or AAAA record, or nil if the address is of the other family.
func addressRecord(head dns.RR_Header, address netip.Addr) dns.RR {
	switch {
	case head.Rrtype == dns.TypeA && address.Is4():
		return &dns.A{Hdr: head, A: address.AsSlice()}
	case head.Rrtype == dns.TypeAAAA && address.Is6():
		return &dns.AAAA{Hdr: head, AAAA: address.AsSlice()}
	}
	return nil
}

func (d *DNS) node(m *dns.Msg, q dns.Question, name string, by asker) int {
	head := dns.RR_Header{Name: q.Name, Rrtype: q.Qtype, Class: dns.ClassINET}
	found := false
	for _, id := range d.s.cfg.Mesh.Nodes() {
		if !strings.EqualFold(d.s.cfg.Mesh.NameOf(id), name) {
			continue
		}
		address := d.s.nodeAddress(by.address, id)
		found = true
		if rr := addressRecord(head, address); rr != nil {
			m.Answer = append(m.Answer, rr)
		}
		if q.Qtype == dns.TypeTXT {
			m.Answer = append(m.Answer, &dns.TXT{Hdr: head, Txt: []string{"id=" + id.String()}})
		}
	}
	if address, ok := d.instanceAt(name, by); ok && !found {
		found = true
		if rr := addressRecord(head, address); rr != nil {
			m.Answer = append(m.Answer, rr)
		}
	}
	if !found {
		return dns.RcodeNameError
	}
	return dns.RcodeSuccess
}

// instanceAt returns the address whose hex a name is, if an instance runs there. SRV records lead to such names.
func (d *DNS) instanceAt(name string, by asker) (address netip.Addr, ok bool) {
	raw, err := hex.DecodeString(name)
	if address, ok = netip.AddrFromSlice(raw); err != nil || !ok {
		return address, false
	}
	v := &d.s.view
	v.mu.RLock()
	defer v.mu.RUnlock()
	for _, all := range v.services {
		for _, st := range all {
			if at, _ := netip.ParseAddrPort(d.s.addressFor(by, st)); at.Addr() == address {
				return address, true
			}
		}
	}
	return address, false
}
