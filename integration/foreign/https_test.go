//go:build foreign

package foreign

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// startDaemon runs a program on a host until the test ends or stop is called.
func startDaemon(w *harness.Network, host string, command ...string) (stop func()) {
	w.T.Helper()
	cmd, log := exec.Command("ip", append([]string{"netns", "exec", w.Namespace(host)}, command...)...), &harness.Tail{}
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = log, log, harness.DieWithParent()
	harness.NoError(w.T, cmd.Start())
	stop = func() {
		cmd.Process.Kill()
		cmd.Wait()
	}
	w.T.Cleanup(func() {
		if stop(); w.T.Failed() {
			text := log.String()
			w.T.Logf("%s:\n%s", command[0], text[max(0, len(text)-2000):])
		}
	})
	return stop
}

// secureRequest sends a request over a new connection to a host's loopback, and trusts only the root in PEM.
func secureRequest(w *harness.Network, host string, root []byte, method, url, body string) (*http.Response, []byte, error) {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(root)
	request, err := http.NewRequest(method, url, strings.NewReader(body))
	harness.NoError(w.T, err)
	client := &http.Client{Timeout: timing.Patience, Transport: &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: roots}, ForceAttemptHTTP2: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return harness.DialIn(ctx, w.Namespace(host), "127.0.0.1:"+request.URL.Port())
		},
	}}
	defer client.CloseIdleConnections()
	response, err := client.Do(request)
	if err != nil {
		return nil, nil, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	return response, text, err
}

// startPebble starts an ACME authority, for which all names lead to port 8000 of the host's loopback.
// It returns the variables that make a node use it, and its root certificate.
func startPebble(w *harness.Network, t *testing.T, host string, validSeconds int) (env []string, root []byte, stop func()) {
	cert, key := harness.SelfSigned(t)
	config := harness.PlainFile(t, fmt.Sprintf(`{"pebble": {"listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000",
		"certificate": %q, "privateKey": %q, "tlsPort": 8000, "certificateValidityPeriod": %d}}`, cert, key, validSeconds))
	startDaemon(w, host, "pebble-challtestsrv", "-defaultIPv6=", "-http01=", "-https01=", "-tlsalpn01=")
	// Pebble can hang if it completes an order during a poll of it. With one processor the two hardly ever overlap.
	stop = startDaemon(w, host, "env", "GOMAXPROCS=1", "PEBBLE_VA_NOSLEEP=1", "pebble", "-config", config, "-dnsserver", "127.0.0.1:8053")
	timing.Eventually(t, "the authority responds", func() (err error) {
		_, root, err = secureRequest(w, host, harness.ContentOf(t, cert), "GET", "https://localhost:15000/roots/0", "")
		_, _, directory := secureRequest(w, host, harness.ContentOf(t, cert), "GET", "https://localhost:14000/dir", "")
		return errors.Join(err, directory, harness.Holds(w.Sh("ip netns exec %s ss -lun", w.Namespace(host)), ":8053"))
	})
	return []string{"SSL_CERT_FILE=" + cert, "ERWIK_ACME_DIRECTORY=https://localhost:14000/dir"}, root, stop
}

func TestACME(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1")
	n := w.Node("e1", "--acme", "--url", "https://wiki.test:8000", "--url", "https://docs.test:8000", "--acme-email", "a@wiki.test")
	env, root, stopAuthority := startPebble(w, t, "e1", 3600)
	n.Env, n.Address = append(n.Env, env...), ":8001"
	n.Start()
	timing.Eventually(t, "doctor names the cause", func() error {
		out, _ := n.Exec(harness.Binary(), "doctor", "--node", "http://127.0.0.1:8001")
		return errors.Join(harness.Holds(out, "ACT   certificate"), harness.Holds(out, "Failed to connect to 127.0.0.1:8000"))
	})
	for range 2 { // the second start must use the stored certificate
		n.Stop()
		n.Address = ":8000"
		n.Start()
		for _, host := range []string{"wiki.test", "docs.test"} {
			timing.Eventually(t, "HTTPS at "+host, func() error {
				response, _, err := secureRequest(w, "e1", root, "GET", "https://"+host+":8000/-/recent", "")
				if err != nil {
					return err
				}
				return harness.Holds(response.Proto+" "+response.Status, "HTTP/2.0 200")
			})
		}
		stopAuthority()
	}
}

// TestACMEForServices: a service's name gets its own certificate, and one that fails harms no other.
func TestACMEForServices(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1")
	n := w.Node("e1", "--acme", "--url", "https://wiki.test:8000", "--runtime", "js")
	env, root, stopAuthority := startPebble(w, t, "e1", 3600)
	n.Env = append(n.Env, env...)
	n.Start().AwaitReady()
	out := n.MustOperate("run", harness.SourceDir(t, "a.js", harness.Returning("the shop")), "--name", "shop", "--external",
		"--host", "shop.test", "--host", "wiki.test", "--host", "late.test")
	harness.NoError(t, harness.Holds(out, "wiki.test is a name of the node"))
	await := func(host, want string) {
		timing.Eventually(t, "HTTPS at "+host, func() error {
			response, body, err := secureRequest(w, "e1", root, "GET", "https://"+host+":8000/", "")
			if err != nil {
				return err
			}
			return errors.Join(harness.Holds(string(body), want), harness.Holds(response.TLS.PeerCertificates[0].DNSNames, "["+host+"]"))
		})
	}
	await("shop.test", "the shop")
	await("wiki.test", "<html")
	stopAuthority()
	if _, _, err := secureRequest(w, "e1", root, "GET", "https://late.test:8000/", ""); err == nil {
		t.Error("late.test has a certificate without an authority")
	}
	n.AwaitOutput("late.test: there is no HTTPS certificate yet;", "doctor")
	n.Stop()
	n.Start()
	await("wiki.test", "<html")
	await("shop.test", "the shop")
}

func TestACMERenews(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "e1")
	n := w.Node("e1", "--acme", "--url", "https://wiki.test:8000")
	env, root, _ := startPebble(w, t, "e1", 20)
	n.Env = append(n.Env, env...)
	n.Start()
	serials := make(map[string]bool)
	timing.Eventually(t, "two valid certificates", func() error {
		response, _, err := secureRequest(w, "e1", root, "GET", "https://wiki.test:8000/-/healthz", "")
		if err != nil {
			return err
		}
		serials[response.TLS.PeerCertificates[0].SerialNumber.String()] = true
		return harness.Holds(len(serials), "2")
	})
}

func TestCertificateReload(t *testing.T) {
	t.Parallel()
	const url = "https://localhost:8000/-/files/notes.txt"
	w := harness.NewNetwork(t, "e1")
	cert, key := harness.SelfSigned(t)
	newCert, newKey := harness.SelfSigned(t)
	oldRoot, newRoot, upload := harness.ContentOf(t, cert), harness.ContentOf(t, newCert), strings.Repeat("a line\n", 300_000)
	n := w.Node("e1", "--tls-cert", cert, "--tls-key", key).Start().AwaitReady()

	harness.NoError(t, os.WriteFile(cert, []byte("\ufeff"+strings.ReplaceAll(string(newRoot), "\n", "\r\n")), 0o600))
	n.AwaitBody("doctor", "private key does not match")
	_, _, err := secureRequest(w, "e1", oldRoot, "PUT", url, upload)
	harness.NoError(t, err, os.Rename(newKey, key))
	timing.Eventually(t, "the new certificate is served", func() error {
		response, body, err := secureRequest(w, "e1", newRoot, "GET", url, "")
		if err == nil && (response.ProtoMajor != 2 || string(body) != upload) {
			err = fmt.Errorf("%s: %.200s", response.Proto, body)
		}
		return err
	})
}
