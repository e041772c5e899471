package farm

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/route"
)

// stallTime is how long a client may leave a part of a response unread.
const stallTime = time.Minute

// ServeHTTP passes a request to the wiki that its host names.
func (f *Farm) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	host, err := ParseHost((&url.URL{Host: r.Host}).Hostname())
	if err != nil {
		refuse(w, r, http.StatusNotFound, "no_wiki", err.Error(), "check the address")
		return
	}
	switch s, err := f.cfg.Dir.settings(host); {
	case errors.Is(err, os.ErrNotExist):
		refuse(w, r, http.StatusNotFound, "no_wiki", fmt.Sprintf("this farm has no wiki %s", host), "check the address")
	case err != nil: // tend logs it
		unavailable(w, r, errFailed)
	default:
		f.forward(w, r, s)
	}
}

// tellFunding lets the wiki decide what it refuses without credits. Readers do not wait for the ledger.
func (f *Farm) tellFunding(out *http.Request, s Settings) {
	out.Header.Del(api.UnpaidHeader)
	if !slices.Contains([]string{"GET", "HEAD", "OPTIONS"}, out.Method) {
		out.Header.Set(api.UnpaidHeader, strconv.FormatBool(f.biller.unfunded(f.running.Context(), s)))
	}
}

func refuse(w http.ResponseWriter, r *http.Request, status int, code, detail, next string) {
	if strings.Contains(r.Header.Get("Accept"), "text/html") {
		http.Error(w, detail+"\n"+next, status)
	} else {
		route.WriteProblem(w, api.Refuse(status, code, next, "%s", detail))
	}
}

func unavailable(w http.ResponseWriter, r *http.Request, err error) {
	w.Header().Set("Retry-After", "2")
	refuse(w, r, http.StatusServiceUnavailable, "unavailable", err.Error(), "try again in a moment")
}

func (f *Farm) forward(w http.ResponseWriter, r *http.Request, s Settings) {
	p, err := f.acquire(r.Context(), s)
	if err != nil {
		unavailable(w, r, err)
		return
	}
	release := sync.OnceFunc(func() { f.release(p) })
	defer release()
	traffic, conn := &f.biller.meterOf(s.Host).traffic, http.NewResponseController(w)
	proxy := httputil.ReverseProxy{
		Transport: f.transport, ErrorLog: slog.NewLogLogger(f.cfg.Logger.Handler(), slog.LevelDebug),
		Rewrite: func(r *httputil.ProxyRequest) {
			f.tellFunding(r.Out, s)
			if f.address(r, p); r.Out.Body != nil {
				r.Out.Body = counted{r.Out.Body, traffic}
			}
		},
		ModifyResponse: func(response *http.Response) error {
			if strings.HasPrefix(response.Header.Get("Content-Type"), "text/event-stream") {
				release() // an open tab must not keep other wikis from starting
			}
			response.Body = paced{counted{response.Body, traffic}, conn}
			return nil
		},
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, _ error) {
			refuse(w, r, http.StatusBadGateway, "no_response", "the wiki has not responded", "check whether a change was saved")
		},
	}
	proxy.ServeHTTP(w, r)
}

// address directs a request to a wiki, with forwarding headers that the visitor has no say in.
func (f *Farm) address(r *httputil.ProxyRequest, p *process) {
	r.Out.URL.Scheme, r.Out.URL.Host, r.Out.URL.RawQuery = "http", p.address, r.In.URL.RawQuery
	r.SetXForwarded()
	r.Out.Header.Del("X-Real-Ip")
	r.Out.Header.Set(api.FarmHeader, p.Secret)
	if from, _ := netip.ParseAddrPort(r.In.RemoteAddr); !slices.Contains(f.cfg.Proxies, from.Addr().Unmap()) {
		return
	}
	hops := strings.Split(strings.Join(r.In.Header.Values("X-Forwarded-For"), ","), ",")
	if client, err := netip.ParseAddr(strings.TrimSpace(hops[len(hops)-1])); err == nil {
		r.Out.Header.Set("X-Forwarded-For", client.String())
	}
	if r.In.Header.Get("X-Forwarded-Proto") == "https" {
		r.Out.Header.Set("X-Forwarded-Proto", "https")
	}
}

// counted is a body that counts as traffic.
type counted struct {
	io.ReadCloser
	bytes *atomic.Int64
}

func (c counted) Read(p []byte) (int, error) {
	n, err := c.ReadCloser.Read(p)
	c.bytes.Add(int64(n))
	return n, err
}

// paced is a response body whose client must take each part in time.
type paced struct {
	io.ReadCloser
	client *http.ResponseController
}

func (b paced) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.client.SetWriteDeadline(time.Now().Add(stallTime))
	return n, err
}
