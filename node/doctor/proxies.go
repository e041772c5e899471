package doctor

import (
	"maps"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/limit"
)

const (
	// maxProxies is how many proxies doctor names; it forgets the one that was silent for the longest time.
	maxProxies = 4
	// proxyMemory is how long after its last request it names one.
	proxyMemory = 24 * time.Hour
)

// Proxies notices proxies that hide their clients from the node, so that all share the limits of one address.
// Anybody can send a proxy's headers, so the findings are only notes. It is safe for concurrent use.
type Proxies struct {
	named []netip.Addr

	mu   sync.Mutex
	seen map[netip.Addr]time.Time
}

// NewProxies takes the addresses that --proxy names.
func NewProxies(named []string) *Proxies {
	p := &Proxies{seen: map[netip.Addr]time.Time{}}
	for _, text := range named {
		if address, err := netip.ParseAddr(text); err == nil { // the wiki refuses the others
			p.named = append(p.named, address.Unmap())
		}
	}
	return p
}

// Watch returns a handler that looks at each request before next does.
func (p *Proxies) Watch(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if limit.Proxied(r) {
			p.note(r)
		}
		next.ServeHTTP(w, r)
	})
}

func (p *Proxies) note(r *http.Request) {
	remote, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return
	}
	address := remote.Addr().Unmap()
	if slices.Contains(p.named, address) && r.Header.Get("X-Forwarded-For") != "" {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.seen[address] = time.Now()
	if len(p.seen) > maxProxies {
		byTime := func(a, b netip.Addr) int { return p.seen[a].Compare(p.seen[b]) }
		delete(p.seen, slices.MinFunc(slices.Collect(maps.Keys(p.seen)), byTime))
	}
}

// Findings names the proxies of the last day.
func (p *Proxies) Findings() (all []api.Finding) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, address := range slices.SortedFunc(maps.Keys(p.seen), netip.Addr.Compare) {
		if time.Since(p.seen[address]) > proxyMemory {
			continue
		}
		cause := "which --proxy does not name"
		remedy := "if it is yours, start the node with --proxy " + address.String() + ", and let it send X-Forwarded-For"
		if slices.Contains(p.named, address) {
			cause = "which sends no X-Forwarded-For"
			remedy = "let it send that header"
		}
		text := "requests come through a proxy at " + address.String() + ", " + cause +
			"; its clients share the limits of one address, also for wrong passwords"
		all = append(all, api.Finding{Level: api.LevelNote, About: "proxy", Text: text, Do: remedy})
	}
	return all
}

// URLFindings notes each of urls, the values of --url, that has a path. Links and cookies all begin at the root.
func URLFindings(urls []string) (all []api.Finding) {
	for _, public := range urls {
		u, err := url.Parse(public)
		if err == nil && strings.Trim(u.Path, "/") != "" {
			all = append(all, advise(api.LevelNote, "url",
				"--url "+public+" has a path, but the wiki's links leave it out, so the wiki does not work below a path",
				"give the wiki a host name or a port of its own, such as https://wiki.example, in the proxy and in --url"))
		}
	}
	return all
}
