package server

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/wiki/limit"
)

// front checks the host names, origins and proxies of requests.
//
// A web page can point its own name to this node (DNS rebinding). Browsers then take
// both for one site, but they still send that name as Host.
type front struct {
	names   []string // lower case; nil: all
	proxies []netip.Addr
	origins *http.CrossOriginProtection
}

func newFront(cfg *Config) (*front, error) {
	f := &front{origins: http.NewCrossOriginProtection()}
	for _, name := range cfg.Names {
		f.names = append(f.names, strings.ToLower(name))
	}
	for _, public := range cfg.URLs {
		u, err := url.Parse(public)
		if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			return nil, fmt.Errorf("address of the wiki %q: want http:// or https:// and a name", public)
		}
		if f.names != nil {
			f.names = append(f.names, strings.ToLower(u.Hostname()))
		}
		if err := f.origins.AddTrustedOrigin(u.Scheme + "://" + u.Host); err != nil {
			return nil, fmt.Errorf("address of the wiki: %w", err)
		}
	}
	for _, proxy := range cfg.Proxies {
		address, err := netip.ParseAddr(proxy)
		if err != nil {
			return nil, fmt.Errorf("address of a proxy: %w", err)
		}
		f.proxies = append(f.proxies, address.Unmap())
	}
	return f, nil
}

// errHost returns the error for a host name that this node does not serve. It names those that arrived, and those that
// are served.
func (f *front) errHost(r *http.Request) error {
	also := ""
	if forwarded := r.Header.Get("X-Forwarded-Host"); forwarded != "" {
		also = fmt.Sprintf(" (X-Forwarded-Host: %.100q)", forwarded)
	}
	served := strings.Join(f.names, ", ")
	return &api.Error{
		Status: http.StatusMisdirectedRequest, Code: "wrong_host",
		Detail: i18n.Format("this node does not serve the host %.100q%s, only addresses and the names localhost, %s", r.Host, also, served),
		Next: i18n.Format("if this is a name of the wiki, start the node with --url, such as --url http://%s; "+
			"see erwik help proxy.md", r.Host),
	}
}

// checkHost refuses requests for host names of others.
func (f *front) checkHost(r *http.Request) error {
	if f.names == nil || r.Host == "" { // HTTP/1.0 has no Host; browsers never use it
		return nil
	}
	if r.URL.Path == "/-/healthz" || r.URL.Path == "/-/readyz" { // load balancers probe under any name
		return nil
	}
	name := strings.ToLower(strings.TrimSuffix(limit.HostName(r.Host), "."))
	if name == "localhost" || slices.Contains(f.names, name) {
		return nil
	}
	if _, err := netip.ParseAddr(name); err == nil {
		return nil
	}
	return f.errHost(r)
}

// isProxy reports whether --proxy names an address.
func (f *front) isProxy(remote string) bool {
	if len(f.proxies) == 0 {
		return false
	}
	address, err := netip.ParseAddr(limit.HostName(remote))
	return err == nil && slices.Contains(f.proxies, address.Unmap())
}

// viaProxy marks the context of a request that a trusted proxy has sent. Its value is whether the proxy has named the client.
type viaProxy struct{}

// withClientAddress returns a request with the client and host that a trusted proxy
// forwarded.
func (f *front) withClientAddress(r *http.Request) *http.Request {
	if !f.isProxy(r.RemoteAddr) {
		return r
	}
	client, isNamed := f.forwardedClient(r)
	plain := r.WithContext(context.WithValue(r.Context(), viaProxy{}, isNamed))
	if isNamed {
		plain.RemoteAddr = client
	}
	if host := r.Header.Get("X-Forwarded-Host"); host != "" {
		plain.Host = host
	}
	if r.Header.Get("X-Forwarded-Proto") == "https" {
		address := *r.URL
		address.Scheme = "https"
		plain.URL = &address
	}
	return plain
}

// forwardedClient returns the last address in X-Forwarded-For that is no proxy, with a port.
func (f *front) forwardedClient(r *http.Request) (client string, isNamed bool) {
	hops := strings.Split(strings.Join(r.Header.Values("X-Forwarded-For"), ","), ",")
	for _, hop := range slices.Backward(hops) {
		address, err := netip.ParseAddr(strings.TrimSpace(hop))
		if err != nil {
			break
		}
		client = net.JoinHostPort(address.Unmap().String(), "0")
		if !f.isProxy(client) {
			break
		}
	}
	return client, client != ""
}

// Secure reports whether the client uses HTTPS, to this node or to the proxy.
func Secure(r *http.Request) bool { return r.TLS != nil || r.URL.Scheme == "https" }

// checkOrigin refuses changes that pages of other sites ask for.
func (f *front) checkOrigin(r *http.Request) error {
	if f.origins.Check(r) == nil {
		return nil
	}
	return api.Refuse(http.StatusForbidden, "cross_origin",
		"send the request from a page of this wiki; a proxy in front must pass the Host header on, or be named by --proxy",
		"the request comes from a page of %.100q, but it arrived for the host %.100q", r.Header.Get("Origin"), r.Host)
}
