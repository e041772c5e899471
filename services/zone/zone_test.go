package zone

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"github.com/erwik/erwik/internal/lib/timing"
)

var addresses = []netip.Addr{netip.MustParseAddr("192.0.2.2"), netip.MustParseAddr("2001:db8::1"), netip.MustParseAddr("192.0.2.1")}

// TestDigitalOcean uses a server that behaves as the reference of the API says.
func TestDigitalOcean(t *testing.T) {
	next, records := int64(3), map[int64]oceanRecord{
		1: {ID: 1, Type: "A", Name: "echo", Data: "192.0.2.9"},
		2: {ID: 2, Type: "TXT", Name: "echo", Data: "stays"},
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rest, ok := strings.CutPrefix(r.URL.Path, "/v2/domains/example.org/records")
		if !ok || r.Header.Get("Authorization") != "Bearer secret" {
			http.Error(w, "no", http.StatusUnauthorized)
			return
		}
		id, record := int64(0), oceanRecord{}
		fmt.Sscanf(rest, "/%d", &id)
		json.NewDecoder(r.Body).Decode(&record)
		switch r.Method {
		case http.MethodGet:
			if name := r.URL.Query().Get("name"); name != "echo.example.org" {
				t.Errorf("it asks for %s", name)
			}
			all := []oceanRecord{}
			for _, r := range records {
				all = append(all, r)
			}
			json.NewEncoder(w).Encode(map[string]any{"domain_records": all})
			return
		case http.MethodPost:
			id, next = next, next+1
			w.WriteHeader(http.StatusCreated)
		case http.MethodDelete:
			delete(records, id)
			w.WriteHeader(http.StatusNoContent)
			return
		}
		record.ID = id
		records[id] = record
	}))
	defer server.Close()
	z := &DigitalOcean{Zone: "example.org", Token: "secret", API: server.URL}
	for _, want := range [][]netip.Addr{addresses, addresses[2:]} {
		if err := z.Set(t.Context(), "echo.example.org", want); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, r := range records {
			got = append(got, r.Data)
		}
		all := []string{"stays"}
		for _, a := range want {
			all = append(all, a.String())
		}
		slices.Sort(got)
		slices.Sort(all)
		if !slices.Equal(got, all) {
			t.Errorf("the zone has %v, want %v", got, all)
		}
	}
}

// TestDigitalOceanRotation: the same addresses in another order, or another spelling, cost no write.
func TestDigitalOceanRotation(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			t.Errorf("%s %s", r.Method, r.URL)
		}
		json.NewEncoder(w).Encode(map[string][]oceanRecord{"domain_records": {
			{1, "A", "echo", "192.0.2.1", TTL}, {2, "A", "echo", "192.0.2.2", TTL}, {3, "AAAA", "echo", "2001:DB8:0::1", TTL},
		}})
	}))
	defer server.Close()
	if err := (&DigitalOcean{Zone: "example.org", API: server.URL}).Set(t.Context(), "echo.example.org", addresses); err != nil {
		t.Error(err)
	}
}

func TestRetryAfter(t *testing.T) {
	now := time.Unix(1000, 0).UTC()
	for want, header := range map[time.Duration]http.Header{
		time.Minute: {"Retry-After": {now.Add(time.Minute).Format(http.TimeFormat)}},
		time.Hour:   {"Ratelimit-Remaining": {"0"}, "Ratelimit-Reset": {"4600"}},
		0:           {"Ratelimit-Remaining": {"7"}, "Ratelimit-Reset": {"4600"}},
	} {
		if got := retryAfter(header, now); got != want {
			t.Errorf("%v: %v, want %v", header, got, want)
		}
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "42")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer server.Close()
	err := (&DigitalOcean{Zone: "example.org", API: server.URL}).Set(t.Context(), "example.org", addresses)
	if limited, ok := errors.AsType[*statusError](err); !ok || limited.RetryAfter() != 42*time.Second {
		t.Errorf("got %#v", err)
	}
}

// TestSlowUpdate: a name server may take longer than the library's default of 2 s.
func TestSlowUpdate(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &dns.Server{
		Listener: listener, ReadTimeout: time.Minute, MsgAcceptFunc: func(dns.Header) dns.MsgAcceptAction { return dns.MsgAccept },
		Handler: dns.HandlerFunc(func(w dns.ResponseWriter, q *dns.Msg) {
			timing.Pause(2500 * time.Millisecond)
			w.WriteMsg(new(dns.Msg).SetReply(q))
		}),
	}
	go server.ActivateAndServe()
	defer server.Shutdown()
	if err := (&Update{Zone: "example.org", Server: listener.Addr().String()}).Set(t.Context(), "example.org", addresses); err != nil {
		t.Error(err)
	}
}
