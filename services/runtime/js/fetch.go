package js

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dop251/goja"
)

const (
	serviceSuffix  = ".service.erwik"
	maxRedirects   = 10
	maxConnections = 32 // to one host
)

// newOutside returns the transport to the allowed hosts. It uses no proxy.
func newOutside() *http.Transport {
	return &http.Transport{MaxConnsPerHost: maxConnections, IdleConnTimeout: time.Minute, ForceAttemptHTTP2: true}
}

// serviceOf returns the service that an address names.
func serviceOf(address *url.URL) (name string, ok bool) {
	return strings.CutSuffix(strings.ToLower(address.Hostname()), serviceSuffix)
}

// allows reports whether an address has an allowed host. One without a port stands for that of the scheme.
func allows(hosts []string, address *url.URL) bool {
	host, usual := strings.ToLower(address.Hostname()), map[string]string{"http": "80", "https": "443"}[address.Scheme]
	port := cmp.Or(address.Port(), usual)
	return slices.Contains(hosts, net.JoinHostPort(host, port)) || port == usual && slices.Contains(hosts, host)
}

// RoundTrip sends each request of a fetch, also those after a redirect, to a service or to an allowed host.
func (in *invocation) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Scheme != "http" && r.URL.Scheme != "https" {
		return nil, errors.New("want an address that begins with http:// or https://")
	}
	service, isService := serviceOf(r.URL)
	if !isService {
		if !allows(in.AllowHosts, r.URL) {
			return nil, fmt.Errorf("it reaches only NAME%s and allowed hosts; deploy with --allow-host %s", serviceSuffix, r.URL.Host)
		}
		return in.outside.RoundTrip(r)
	}
	if service == "" || service == "-" {
		return nil, fmt.Errorf("%s names no service", r.URL.Host)
	}
	inner, err := http.NewRequest(r.Method, "/"+url.PathEscape(service)+r.URL.RequestURI(), r.Body)
	if err != nil {
		return nil, err
	}
	inner.Header, inner.ContentLength = r.Header.Clone(), r.ContentLength
	response, err := in.Call(in.request.WithContext(r.Context()), inner)
	if err != nil {
		return nil, err
	}
	response.Request = r
	if location, ok := strings.CutPrefix(response.Header.Get("Location"), "/-/call/"+service+"/"); ok {
		response.Header.Set("Location", "/"+location)
	}
	return response, nil
}

// checkRedirect keeps other hosts from calling services with the rights of this one.
func checkRedirect(mode string) func(*http.Request, []*http.Request) error {
	return func(next *http.Request, earlier []*http.Request) error {
		_, toService := serviceOf(next.URL)
		_, fromService := serviceOf(earlier[len(earlier)-1].URL)
		switch {
		case mode == "manual":
			return http.ErrUseLastResponse
		case mode == "error":
			return errors.New(`the response is a redirect, and redirect is "error"`)
		case toService && !fromService:
			return errors.New("an outside host may not redirect to a service")
		case len(earlier) > maxRedirects:
			return fmt.Errorf("more than %d redirects", maxRedirects)
		}
		return nil
	}
}

// send is the native part of fetch in web.js. It resolves to {status, statusText, headers, body, url, redirected}.
func (in *invocation) send(method, address string, headers [][2]string, body []byte, redirect string) *goja.Promise {
	promise, resolve, reject := in.vm.NewPromise()
	body = bytes.Clone(body) // the script may change its buffer meanwhile
	in.fetching++
	in.loop.start(func(ctx context.Context) func() error {
		response, content, err := in.exchange(ctx, method, address, headers, body, redirect)
		return func() error {
			in.fetching--
			if err != nil {
				return reject(in.vm.NewTypeError("fetch: %s", err.Error()))
			}
			result := in.vm.NewObject()
			result.Set("status", response.StatusCode)
			result.Set("statusText", http.StatusText(response.StatusCode))
			result.Set("headers", in.headerPairs(response.Header))
			result.Set("body", in.vm.NewArrayBuffer(content))
			result.Set("url", response.Request.URL.String())
			result.Set("redirected", response.Request.Response != nil)
			return resolve(result)
		}
	})
	return promise
}

// literalInPath matches an escape, or a character that browsers leave in a path, but package url does not.
var literalInPath = regexp.MustCompile(`%[[:xdigit:]]{2}|[%|^]`)

// forNetURL escapes those characters, which servers read the same, and drops the fragment.
func forNetURL(address string) string {
	address, _, _ = strings.Cut(address, "#")
	front, _, _ := strings.Cut(address, "?")
	return escapeSingles(literalInPath, front) + address[len(front):]
}

func (in *invocation) exchange(ctx context.Context, method, address string, headers [][2]string, body []byte, redirect string) (*http.Response, []byte, error) {
	r, err := http.NewRequestWithContext(ctx, method, forNetURL(address), bytes.NewReader(body))
	if err != nil {
		return nil, nil, err
	}
	for _, pair := range headers {
		r.Header.Add(pair[0], pair[1])
	}
	r.Header.Del("Accept-Encoding") // then the transport asks for gzip, and unpacks it
	response, err := (&http.Client{Transport: in, CheckRedirect: checkRedirect(redirect)}).Do(r)
	if failure := (*url.Error)(nil); errors.As(err, &failure) {
		return nil, nil, failure.Err // without the address, whose query may have a secret
	} else if err != nil {
		return nil, nil, err
	}
	defer response.Body.Close()
	content, err := readBody(response.Body)
	return response, content, err
}

// headerPairs returns [[name, value], ...].
func (in *invocation) headerPairs(header http.Header) *goja.Object {
	var pairs []any
	for name, values := range header {
		for _, value := range values {
			pairs = append(pairs, in.vm.NewArray(name, value))
		}
	}
	return in.vm.NewArray(pairs...)
}
