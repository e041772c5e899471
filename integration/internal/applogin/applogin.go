// Package applogin logs in to apps, for tests and benchmarks. It takes only the steps that a browser takes, and dials only
// the node that it is given, so it needs no DNS.
package applogin

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
)

// Cookie logs in to an app as a browser does, but with all names at the address of one node. It returns the header
// Cookie for the app.
func Cookie(app, node, user, password string) (string, error) {
	jar, err := cookiejar.New(nil)
	if err != nil {
		return "", err
	}
	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, node)
	}
	client := &http.Client{Jar: jar, Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}
	open := func() (*http.Request, error) {
		r, err := http.NewRequest(http.MethodGet, app, nil)
		if err != nil {
			return nil, err
		}
		r.Header.Set("Accept", "text/html")
		response, err := client.Do(r)
		if err != nil {
			return nil, err
		}
		return response.Request, response.Body.Close()
	}
	login, err := open()
	if err != nil {
		return "", err
	}
	response, err := client.PostForm("http://"+login.URL.Host+"/-/login/password", url.Values{"name": {user}, "password": {password}})
	if err != nil {
		return "", err
	}
	response.Body.Close()
	page, err := open()
	if err != nil {
		return "", err
	}
	if page.URL.String() != app {
		return "", fmt.Errorf("the login has ended at %s, want %s", page.URL, app)
	}
	return page.Header.Get("Cookie"), nil
}
