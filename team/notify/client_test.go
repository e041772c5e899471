package notify

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

func TestLocalReceiverBesideAProxy(t *testing.T) {
	const down = 0
	echo := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { io.Copy(w, r.Body) })
	sender := newWorld(t, Mail{}).sender
	for _, receiver := range []*httptest.Server{httptest.NewServer(echo), httptest.NewTLSServer(echo)} {
		defer receiver.Close()
		for _, c := range []struct {
			status     int
			retryAfter string
			direct     bool
		}{
			{down, "", true}, {502, "", true}, {503, "", true}, {504, "", true},
			{202, "", false}, {403, "", false}, {407, "", false}, {503, "60", false},
		} {
			proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				if c.status == down {
					panic(http.ErrAbortHandler)
				}
				w.Header().Set("Retry-After", c.retryAfter)
				w.WriteHeader(c.status)
			}))
			sender.client = newWebhookClient(func(*http.Request) (*url.URL, error) { return url.Parse(proxy.URL) })
			sender.client.direct.Transport.(*http.Transport).TLSClientConfig = receiver.Client().Transport.(*http.Transport).TLSClientConfig
			got := sender.post(t.Context(), webhook{URL: receiver.URL}, change("Plan"))
			if arrived := got.verdict == accepted && strings.Contains(got.text, "Plan"); arrived != c.direct {
				t.Errorf("%s, %+v: %+v", receiver.URL, c, got)
			}
			proxy.Close()
		}
	}
}

// The addresses are only compared, never dialed.
func TestOnlyPrivateAddressesAreCalledWithoutTheProxy(t *testing.T) {
	for address, allowed := range map[string]bool{
		"127.0.0.1:80": true, "10.1.2.3:80": true, "[::ffff:192.168.1.2]:80": true, "[fd12::1]:80": true,
		"192.0.2.1:443": false, "[2001:db8::1]:443": false, "169.254.7.7:80": false, "name:80": false,
	} {
		if err := checkPrivate(address); (err == nil) != allowed {
			t.Errorf("%s: %v", address, err)
		}
	}
}
