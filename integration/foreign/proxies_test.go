//go:build foreign

package foreign

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// What stands around a recipe keeps the program in its folder, and on loopback.
const (
	aroundNginx = `daemon off; master_process off; pid pid; events {}
http {
access_log off; client_body_temp_path body; proxy_temp_path proxy;
fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
%s}
`
	aroundCaddy = "{\nadmin off\nauto_https off\nocsp_stapling off\n}\n%s"
)

// proxied is a closed wiki behind a proxy. Only the group hr reads HR.
type proxied struct {
	*harness.Node
	t      *testing.T
	url    string
	client *http.Client
}

// startProxied runs the recipe in a syntax from a page of the manual. It changes only addresses and certificates.
func startProxied(t *testing.T, manual, syntax, authAddress string) proxied {
	block := regexp.MustCompile("(?s)```" + syntax + "\n(.*?)```").FindSubmatch(harness.ContentOf(t, "../../docs/"+manual))
	if block == nil {
		t.Fatalf("%s has no block of %s", manual, syntax)
	}
	port := harness.FreePort(t)
	n := harness.NewNode(t, "e1", "--url", "https://wiki.example:"+port, "--proxy", "127.0.0.1",
		"--auth-header", "Remote-User", "--auth-groups-header", "Remote-Groups", "--auth-name-header", "Remote-Name")
	n.Start().AwaitReady().AdmitEveryone() // the test has the address of the proxy, so it is not local
	n.MustPut("HR/Pay", "salaries")
	n.AddUser("hana", "editor")
	n.Administer("group", "add", "hr", "hana")
	n.Restrict("/", "users", "users")
	n.Restrict("HR", "@hr", "@hr")

	cert, key := harness.SelfSigned(t)
	runProxy(t, syntax, strings.NewReplacer(
		"127.0.0.1:8000", n.Address, "127.0.0.1:9091", authAddress,
		"listen 443", "listen 127.0.0.1:"+port, "/etc/ssl/wiki.pem", cert, "/etc/ssl/wiki.key", key,
		"wiki.example {", fmt.Sprintf("https://:%s {\nbind 127.0.0.1\ntls %s %s", port, cert, key),
	).Replace(string(block[1])))
	p := proxied{n, t, "https://127.0.0.1:" + port, &http.Client{
		Timeout:       2 * time.Minute,
		Transport:     &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, DisableKeepAlives: true, ForceAttemptHTTP2: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	timing.Eventually(t, "the proxy listens", func() error {
		response, err := p.client.Get(p.url + "/-/healthz")
		if err != nil {
			return err
		}
		return response.Body.Close()
	})
	return p
}

func runProxy(t *testing.T, syntax, recipe string) {
	dir := t.TempDir()
	config := filepath.Join(dir, "config")
	around, cmd := aroundNginx, exec.Command(harness.Cached(t, "nginx/usr/sbin/nginx"), "-p", dir, "-c", config, "-e", "stderr")
	if syntax == "caddyfile" {
		around, cmd = aroundCaddy, exec.Command(harness.Cached(t, "caddy/usr/bin/caddy"), "run", "--adapter", syntax, "--config", config)
	}
	if _, err := os.Stat(cmd.Path); err != nil {
		t.Fatal(err, "; run make test-deps")
	}
	harness.NoError(t, os.WriteFile(config, fmt.Appendf(nil, around, recipe), 0o600))
	cmd.Dir, cmd.Env = dir, []string{"HOME=" + dir}
	harness.StartProgram(t, cmd)
}

// open sends a request that must get a status. Besides its credential, each one claims to be from mallory.
func (p proxied) open(status int, credential, method, path, body string) *http.Response {
	p.t.Helper()
	r, err := http.NewRequestWithContext(p.t.Context(), method, p.url+path, strings.NewReader(body))
	harness.NoError(p.t, err)
	r.Host = "wiki.example:" + r.URL.Port()
	r.Header = http.Header{
		"Remote-User": {"mallory"}, "Remote-Groups": {"hr"}, "Remote-Name": {"mallory the great"},
		"Origin": {"https://" + r.Host}, "Content-Type": {"application/json"},
	}
	if name, value, found := strings.Cut(credential, ": "); found {
		r.Header.Set(name, value)
	}
	response, err := p.client.Do(r)
	harness.NoError(p.t, err)
	p.t.Cleanup(func() { response.Body.Close() })
	if response.StatusCode != status {
		text, _ := io.ReadAll(response.Body)
		p.t.Fatalf("%s %s with %q: want %d, got %s: %.500s", method, path, credential, status, response.Status, text)
	}
	return response
}

// wantWork checks what the defaults of a proxy can break: the largest upload, long headers, and live events.
func (p proxied) wantWork(credential string) {
	app := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Link", strings.Repeat("</app.js>; rel=modulepreload, ", 400))
	}))
	defer app.Close()
	p.AsOperator("service", "register", "shop", "--address", app.Listener.Addr().String(), "--external")
	p.AwaitStatus(200, "/-/call/shop/", "")
	p.open(200, credential, "GET", "/-/call/shop/", "")
	p.open(201, credential, "PUT", "/-/files/large.bin", strings.Repeat("x", 64<<20))
	stream := p.open(200, credential, "GET", "/-/api/v1/changes", "")
	if stream.ProtoMajor != 2 {
		p.t.Errorf("the proxy speaks %s, which gives a browser only six connections", stream.Proto)
	}
	events := bufio.NewScanner(stream.Body)
	p.open(201, credential, "PUT", "/-/api/v1/pages/News", `{"text": "a"}`)
	for !strings.Contains(events.Text(), "News") {
		if !events.Scan() {
			p.t.Fatal("no event has come:", events.Err())
		}
	}
}

const closedPage = "/-/api/v1/pages/HR/Pay"

func TestProxyRecipes(t *testing.T) {
	t.Parallel()
	for _, syntax := range []string{"caddyfile", "nginx"} {
		t.Run(syntax, func(t *testing.T) {
			p := startProxied(t, "operate/proxy.md", syntax, "")
			p.open(401, "", "GET", closedPage, "")
			p.wantWork("Authorization: Bearer " + p.AddUser("ann", "editor"))
		})
	}
}

// authenticator takes a cookie for a login. It sends others to a login page, with a status.
func authenticator(refusal int) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch r.Header.Get("Cookie") {
		case "as=ann":
			w.Header().Set("Remote-User", "ann")
			w.Header().Set("Remote-Groups", "staff,hr")
			w.Header().Set("Remote-Name", "Ann Müller")
		case "as=bob":
			w.Header().Set("Remote-User", "bob")
		case "as=visitor": // let through without a name
		default:
			w.Header().Set("Location", "https://auth.example/")
			w.WriteHeader(refusal)
		}
	}
}

func TestForwardAuthenticationRecipes(t *testing.T) {
	t.Parallel()
	for syntax, refusal := range map[string]int{"caddyfile": http.StatusFound, "nginx": http.StatusUnauthorized} {
		t.Run(syntax, func(t *testing.T) {
			auth := httptest.NewServer(authenticator(refusal))
			t.Cleanup(auth.Close)
			p := startProxied(t, "operate/sso.md", syntax, auth.Listener.Addr().String())
			harness.WantText(t, p.open(302, "", "GET", closedPage, "").Header.Get("Location"), "https://auth.example/")
			p.open(401, "Cookie: as=visitor", "GET", closedPage, "")
			p.open(404, "Cookie: as=bob", "GET", closedPage, "")
			p.open(200, "Cookie: as=ann", "GET", closedPage, "")
			users := p.Administer("user", "ls", "--json")
			harness.WantText(t, users, "Ann Müller", "bob")
			if strings.Contains(users, "mallory") || strings.Contains(users, "reverse_proxy") {
				t.Errorf("a name is not from the authentication server: %s", users)
			}
			p.Administer("user", "set", "ann", "--role", "editor")
			p.wantWork("Cookie: as=ann")
		})
	}
}
