//go:build foreign

package foreign

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// publicRoutes are all that answer somebody whom a node does not admit. None shows a page or its name.
var publicRoutes = []string{
	"GET /-/healthz", "GET /-/readyz", "GET /-/help", "GET /-/openapi.json", "GET /-/api/v1/identity",
	"GET /-/setup", "GET /-/login", "GET /-/login/password", "GET /-/login/oidc/logout", "POST /-/logout",
	"GET /-/manifest.json", "GET /favicon.ico", "GET /favicon.png", "GET /robots.txt",
	"GET /-/files", "GET /-/mesh", // redirects
}

// proxies are ways in which people set nginx up. Only the last has the headers of a proxy, as in the manual.
const proxies = `
server { listen 8080; location / { proxy_pass http://127.0.0.1:8000; %[1]s } }
server { listen 8081; location / { proxy_pass http://127.0.0.1:8000; proxy_http_version 1.1; proxy_set_header Host $http_host; } }
server { listen 8082; location / { proxy_pass http://127.0.0.1:8000; proxy_http_version 1.1; %[1]s
  proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection "upgrade"; } }
server { listen 8083; location / { proxy_pass http://127.0.0.1:8000; proxy_http_version 1.1; proxy_set_header Host $http_host;
  proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for; proxy_set_header X-Forwarded-Proto $scheme; } }
`

// tracelessProxy sends what nginx sends by default since 1.29.7. Only its Unix account tells it from a local program.
const tracelessProxy = `
server { listen 8084; location / { proxy_pass http://127.0.0.1:8000; proxy_http_version 1.1; proxy_set_header Connection ""; %[1]s } }
`

// TestNewWikiIsClosed calls every route from another machine: directly, and through nginx on the machine of the node.
func TestNewWikiIsClosed(t *testing.T) {
	t.Parallel()
	const secret = "The door code is 4711."
	for name, start := range map[string]func(*harness.Node) (host string){
		"without flags": func(n *harness.Node) string {
			n.Start().AwaitReady().MustPut("Open", secret)
			return ""
		},
		"restored": func(n *harness.Node) string {
			source, file := harness.NewNode(n.T, "source", "--open").Start().AwaitReady(), filepath.Join(n.T.TempDir(), "backup")
			source.MustPut("Open", secret)
			source.MustOperate("backup", file)
			source.Stop()
			n.MustOperate("restore", file)
			n.Start().AwaitReady().AwaitBody("/Open.md", secret)
			return ""
		},
		"empty pod": func(n *harness.Node) string {
			n.Start("--join", "127.0.0.1:1") // as in the chart, with a shared secret and a peer that is not there yet
			return ""
		},
		"farm": func(n *harness.Node) string {
			n.MustOperate("farm", "add", "club.test")
			harness.StartProgram(n.T, exec.Command("ip", "netns", "exec", n.Namespace, harness.Binary(), "farm", "serve", "--data", n.Dir))
			return "club.test"
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			network := harness.NewNetwork(t, "server", "other")
			host := start(network.Node("server"))
			startNginx(t, network.Namespace("server"), "root", proxies, host)
			startNginx(t, network.Namespace("server"), "www-data", tracelessProxy, host)
			for _, port := range []string{"8000", "8080", "8081", "8082", "8083", "8084"} {
				other := stranger{t, network.Namespace("other"), net.JoinHostPort(network.IP("server"), port), host}
				if got := other.answeredRoutes(secret); slices.ContainsFunc(got, func(r string) bool { return !slices.Contains(publicRoutes, r) }) {
					t.Errorf("on port %s, got answers from %q, want them only from %q", port, got, publicRoutes)
				}
			}
		})
	}
}

// startNginx runs servers in a network namespace, under a Unix account. A farm needs its host name even from a bare proxy.
func startNginx(t *testing.T, namespace, account, servers, host string) {
	dir, hostHeader := t.TempDir(), ""
	if host != "" {
		hostHeader = "proxy_set_header Host " + host + ";"
	}
	config := filepath.Join(dir, "config")
	harness.NoError(t, os.WriteFile(config, fmt.Appendf(nil, aroundNginx, fmt.Sprintf(servers, hostHeader)), 0o600))
	harness.StartProgram(t, exec.Command("ip", "netns", "exec", namespace,
		"setpriv", "--reuid", account, "--inh-caps", "+dac_override", "--ambient-caps", "+dac_override", // for the files of the test
		harness.Cached(t, "nginx/usr/sbin/nginx"), "-p", dir, "-c", config, "-e", "stderr"))
}

// stranger calls an address from a network namespace, without credentials.
type stranger struct {
	t                        *testing.T
	namespace, address, host string // without a host, that of the address
}

// node returns the far end in the shape of a node, for its requests.
func (s stranger) node() *harness.Node {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) {
		return harness.DialIn(ctx, s.namespace, s.address)
	}
	client := &http.Client{
		Transport:     &http.Transport{DialContext: dial},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	s.t.Cleanup(client.CloseIdleConnections)
	if s.host != "" {
		return &harness.Node{T: s.t, Address: s.host, Client: client}
	}
	return &harness.Node{T: s.t, Address: s.address, Client: client}
}

// answeredRoutes calls each route that the node describes, and returns those that neither refuse nor fail. No response
// may have the text secret.
func (s stranger) answeredRoutes(secret string) (answered []string) {
	n := s.node()
	var described struct {
		Paths map[string]map[string]json.RawMessage
	}
	timing.Eventually(s.t, "the routes at "+s.address, func() error { return n.GetAs("", "/-/openapi.json", &described) })
	if len(described.Paths) < 100 {
		s.t.Fatalf("got %d paths, want the whole table", len(described.Paths))
	}
	variable := regexp.MustCompile(`\{\w+\}`)
	for _, template := range slices.Sorted(maps.Keys(described.Paths)) {
		for _, method := range slices.Sorted(maps.Keys(described.Paths[template])) {
			method = strings.ToUpper(method)
			status, body, err := n.Do(method, variable.ReplaceAllString(template, "Open"), nil, nil)
			harness.NoError(s.t, err)
			if strings.Contains(string(body), secret) {
				s.t.Errorf("%s %s at %s: got the text of a page", method, template, s.address)
			}
			if status < http.StatusBadRequest {
				answered = append(answered, method+" "+template)
			}
		}
	}
	return answered
}
