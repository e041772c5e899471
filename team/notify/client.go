package notify

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"syscall"
	"time"
)

// proxyFunc returns the proxy for a request, or nil.
type proxyFunc func(*http.Request) (*url.URL, error)

// webhookClient obeys the proxy settings, but itself calls a receiver on a private network that the proxy cannot
// reach. Such receivers are often missing from NO_PROXY.
type webhookClient struct {
	proxy           proxyFunc
	regular, direct *http.Client
}

func newWebhookClient(proxy proxyFunc) *webhookClient {
	return &webhookClient{proxy: proxy, regular: newHTTPClient(proxy, checkAddress), direct: newHTTPClient(nil, checkPrivate)}
}

func newHTTPClient(proxy proxyFunc, check func(address string) error) *http.Client {
	dialer := &net.Dialer{Control: func(_, address string, _ syscall.RawConn) error { return check(address) }}
	return &http.Client{
		Timeout: sendTimeout,
		Transport: &http.Transport{
			Proxy: proxy, OnProxyConnectResponse: checkTunnel, DialContext: dialer.DialContext, IdleConnTimeout: time.Minute,
			MaxResponseHeaderBytes: 64 << 10,
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// do sends a request that has GetBody. If both ways fail, it returns the result of the proxy.
func (c *webhookClient) do(request *http.Request) (*http.Response, error) {
	response, err := c.regular.Do(request)
	if errors.Is(err, errProxyRefuses) || err == nil && !isUnreached(response) {
		return response, err
	}
	if proxy, _ := c.proxy(request); proxy == nil { // an error of the settings is in err
		return response, err
	}
	second, directErr := c.doDirectly(request)
	if directErr != nil {
		return response, err
	}
	if err == nil {
		response.Body.Close()
	}
	return second, nil
}

func (c *webhookClient) doDirectly(request *http.Request) (_ *http.Response, err error) {
	again := request.Clone(request.Context())
	if again.Body, err = request.GetBody(); err != nil {
		return nil, err
	}
	return c.direct.Do(again)
}

func (c *webhookClient) close() {
	c.regular.CloseIdleConnections()
	c.direct.CloseIdleConnections()
}

// errProxyRefuses is a decision of the proxy's operator, which stands.
var errProxyRefuses = errors.New("the proxy refuses")

func checkTunnel(_ context.Context, _ *url.URL, _ *http.Request, response *http.Response) error {
	if response.StatusCode == http.StatusOK || isUnreached(response) {
		return nil
	}
	return fmt.Errorf("%w: %s", errProxyRefuses, response.Status)
}

// isUnreached reports whether a response may be that of a proxy which has not reached the receiver.
func isUnreached(response *http.Response) bool {
	switch response.StatusCode {
	case http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return response.Header.Get("Retry-After") == ""
	}
	return false
}

// checkPrivate allows only loopback and private addresses, and so no link-local ones.
func checkPrivate(address string) error {
	to, err := netip.ParseAddrPort(address)
	if err != nil || !to.Addr().IsPrivate() && !to.Addr().IsLoopback() {
		return fmt.Errorf("%s is no private address", address)
	}
	return nil
}
