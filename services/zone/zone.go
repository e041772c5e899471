// Package zone writes addresses into DNS zones that other servers keep.
//
// It changes only the A and AAAA records of one name. If a provider refuses a change, the error says so, and the next
// call of Set may repeat it. If the error has a method RetryAfter() time.Duration, that call should wait so long.
package zone

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"github.com/miekg/dns"
)

// Zone is a DNS zone whose records this program may change.
type Zone interface {
	// Set replaces the A and AAAA records of a name, which is the zone itself or a name below it. The order of the
	// addresses is kept if the provider keeps it. Other records stay.
	Set(ctx context.Context, name string, addresses []netip.Addr) error
}

// TTL is how long others may keep the records, in seconds.
const TTL = 60

// maxAnswer is the longest answer of a provider, in bytes.
const maxAnswer = 4 << 20

// updateTime bounds a dynamic update. The library's default of 2 s would win over the context.
const updateTime = 30 * time.Second

func aliasError(name string) error {
	return fmt.Errorf("%s is a CNAME, which can't have addresses; remove it, or choose another name", name)
}

func kindOf(a netip.Addr) string {
	if a.Is4() {
		return "A"
	}
	return "AAAA"
}

// below returns the part of a name before the zone, or "" for the zone itself.
func below(name, zone string) (string, error) {
	name, zone = strings.TrimSuffix(strings.ToLower(name), "."), strings.TrimSuffix(strings.ToLower(zone), ".")
	if name == zone {
		return "", nil
	}
	sub, ok := strings.CutSuffix(name, "."+zone)
	if !ok {
		return "", fmt.Errorf("%s is not in the zone %s", name, zone)
	}
	return sub, nil
}

// Update changes a zone by dynamic updates (RFC 2136), signed by TSIG (RFC 8945).
type Update struct {
	Zone, Server string // Server is HOST:PORT
	// Key is the name of the key, and Secret its base64. Algorithm is a name such as hmac-sha256.
	Key, Secret, Algorithm string
}

// Set implements Zone.
func (u *Update) Set(ctx context.Context, name string, addresses []netip.Addr) error {
	if _, err := below(name, u.Zone); err != nil {
		return err
	}
	m := new(dns.Msg).SetUpdate(dns.Fqdn(u.Zone))
	head := dns.RR_Header{Name: dns.Fqdn(name), Class: dns.ClassINET, Ttl: TTL}
	// A server ignores addresses for an alias, and reports success (RFC 2136, 3.4.2.2).
	m.RRsetNotUsed([]dns.RR{&dns.ANY{Hdr: dns.RR_Header{Name: head.Name, Rrtype: dns.TypeCNAME}}})
	for _, kind := range []uint16{dns.TypeA, dns.TypeAAAA} {
		h := head
		h.Rrtype = kind
		m.RemoveRRset([]dns.RR{&dns.ANY{Hdr: h}})
	}
	for _, a := range addresses {
		h := head
		if h.Rrtype = dns.TypeA; a.Is4() {
			m.Insert([]dns.RR{&dns.A{Hdr: h, A: a.AsSlice()}})
		} else {
			h.Rrtype = dns.TypeAAAA
			m.Insert([]dns.RR{&dns.AAAA{Hdr: h, AAAA: a.AsSlice()}})
		}
	}
	client := &dns.Client{Net: "tcp", Timeout: updateTime}
	if u.Key != "" {
		key := dns.CanonicalName(u.Key)
		client.TsigSecret = map[string]string{key: u.Secret}
		m.SetTsig(key, dns.CanonicalName(u.Algorithm), 300, time.Now().Unix())
	}
	answer, _, err := client.ExchangeContext(ctx, m, u.Server)
	if err == nil && answer.Rcode == dns.RcodeYXRrset {
		err = aliasError(name)
	}
	if err == nil && answer.Rcode != dns.RcodeSuccess {
		err = fmt.Errorf("it answers %s", dns.RcodeToString[answer.Rcode])
	}
	if err != nil {
		return fmt.Errorf("update %s at %s: %w", u.Zone, u.Server, err)
	}
	return nil
}

// call sends a request to a provider, and reads its JSON into answer, which may be nil.
func call(ctx context.Context, method, url, token string, body io.Reader, answer any) error {
	r, err := http.NewRequestWithContext(ctx, method, url, body)
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", "application/json")
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	a, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer a.Body.Close()
	text, err := io.ReadAll(io.LimitReader(a.Body, maxAnswer))
	if err != nil {
		return err
	}
	if a.StatusCode/100 != 2 {
		return &statusError{fmt.Sprintf("%s: %.300s", a.Status, text), retryAfter(a.Header, time.Now())}
	}
	if answer == nil {
		return nil
	}
	return json.Unmarshal(text, answer)
}
