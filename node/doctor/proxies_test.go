package doctor

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// sendTo hands a request for the host "wiki" to p. The headers are names and values in turn.
func sendTo(p *Proxies, remote string, minor int, headers ...string) {
	r := httptest.NewRequest("GET", "http://wiki/", nil)
	r.RemoteAddr, r.ProtoMinor = remote+":1234", minor
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	p.Watch(http.NotFoundHandler()).ServeHTTP(httptest.NewRecorder(), r)
}

func TestProxies(t *testing.T) {
	const named, other, unnamed = "10.0.0.1", "10.0.0.2", "--proxy 10.0.0.2"
	for name, c := range map[string]struct {
		remote  string
		minor   int // of HTTP/1
		headers []string
		want    string
	}{
		"a browser":            {other, 1, []string{"Sec-Fetch-Site", "same-origin", "Referer", "http://wiki/Home"}, ""},
		"from another site":    {other, 1, []string{"Sec-Fetch-Site", "cross-site", "Referer", "https://a.example/"}, ""},
		"an old tool":          {other, 0, []string{"User-Agent", "ApacheBench/2.3"}, ""},
		"the named proxy":      {named, 1, []string{"X-Forwarded-For", "192.0.2.1"}, ""},
		"an unnamed proxy":     {other, 1, []string{"X-Forwarded-For", "192.0.2.1"}, unnamed},
		"a bare one":           {other, 0, []string{"User-Agent", "Mozilla/5.0"}, unnamed},
		"bare nginx":           {other, 0, []string{"User-Agent", "curl/8", "Connection", "close"}, unnamed},
		"another host":         {other, 1, []string{"Sec-Fetch-Site", "same-origin", "Referer", "https://a.example/"}, unnamed},
		"named, but no client": {named, 1, []string{"X-Real-Ip", "192.0.2.1"}, "sends no X-Forwarded-For"},
	} {
		p := NewProxies([]string{named})
		sendTo(p, c.remote, c.minor, c.headers...)
		got := p.Findings()
		if (len(got) == 0) != (c.want == "") || !strings.Contains(fmt.Sprint(got), c.want) {
			t.Errorf("%s: got %v, want %q", name, got, c.want)
		}
	}
}

func TestProxiesAreForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := NewProxies(nil)
		for i := range 9 {
			sendTo(p, fmt.Sprint("10.0.0.", i), 1, "Via", "1.1 proxy")
			time.Sleep(time.Second)
		}
		if got := p.Findings(); len(got) != maxProxies || !strings.Contains(fmt.Sprint(got), "10.0.0.8") {
			t.Errorf("after nine: %v", got)
		}
		time.Sleep(proxyMemory)
		if got := p.Findings(); len(got) > 0 {
			t.Errorf("a day later: %v", got)
		}
	})
}

func TestURLWithAPath(t *testing.T) {
	got := URLFindings([]string{"https://wiki.example", "https://wiki.example/", "https://intra.example/wiki"})
	if len(got) != 1 || !strings.Contains(got[0].Text, "intra.example/wiki has a path") {
		t.Errorf("got %+v, want one note about the last URL", got)
	}
}
