package integration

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
	"syscall"
	"testing"
)

// daemon runs a program on a host until the test ends or stop is called.
func (w *network) daemon(host string, command ...string) (stop func()) {
	w.t.Helper()
	cmd, log := exec.Command("ip", append([]string{"netns", "exec", w.space(host)}, command...)...), &tail{}
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = log, log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	noError(w.t, cmd.Start())
	stop = func() {
		cmd.Process.Kill()
		cmd.Wait()
	}
	w.t.Cleanup(func() {
		if stop(); w.t.Failed() {
			text := log.String()
			w.t.Logf("%s:\n%s", command[0], text[max(0, len(text)-2000):])
		}
	})
	return stop
}

// secureRequest sends a request over a new connection to a host's loopback, and trusts only the root in PEM.
func (w *network) secureRequest(host string, root []byte, method, url, body string) (*http.Response, []byte, error) {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(root)
	request, err := http.NewRequest(method, url, strings.NewReader(body))
	noError(w.t, err)
	client := &http.Client{Timeout: patience, Transport: &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: roots}, ForceAttemptHTTP2: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return dialIn(ctx, w.space(host), "127.0.0.1:"+request.URL.Port())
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

func contentOf(t testing.TB, file string) []byte {
	t.Helper()
	content, err := os.ReadFile(file)
	noError(t, err)
	return content
}

// pebble starts an ACME authority, for which all names lead to port 8000 of the host's loopback.
// It returns the variables that make a node use it, and its root certificate.
func (w *network) pebble(t *testing.T, host string, validSeconds int) (env []string, root []byte, stop func()) {
	cert, key := selfSigned(t)
	config := plainFile(t, fmt.Sprintf(`{"pebble": {"listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000",
		"certificate": %q, "privateKey": %q, "tlsPort": 8000, "certificateValidityPeriod": %d}}`, cert, key, validSeconds))
	w.daemon(host, "pebble-challtestsrv", "-defaultIPv6=", "-http01=", "-https01=", "-tlsalpn01=")
	stop = w.daemon(host, "env", "PEBBLE_VA_NOSLEEP=1", "pebble", "-config", config, "-dnsserver", "127.0.0.1:8053")
	eventually(t, "the authority responds", func() (err error) {
		_, root, err = w.secureRequest(host, contentOf(t, cert), "GET", "https://localhost:15000/roots/0", "")
		_, _, directory := w.secureRequest(host, contentOf(t, cert), "GET", "https://localhost:14000/dir", "")
		return errors.Join(err, directory, holds(w.sh("ip netns exec %s ss -lun", w.space(host)), ":8053"))
	})
	return []string{"SSL_CERT_FILE=" + cert, "ERWIK_ACME_DIRECTORY=https://localhost:14000/dir"}, root, stop
}

func TestACME(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, "e1")
	n := w.node("e1", "--acme", "--url", "https://wiki.test:8000", "--url", "https://docs.test:8000", "--acme-email", "a@wiki.test")
	env, root, stopAuthority := w.pebble(t, "e1", 3600)
	n.env, n.address = append(n.env, env...), ":8001"
	n.start()
	eventually(t, "doctor names the cause", func() error {
		out, _ := n.here(erwik, "doctor", "--node", "http://127.0.0.1:8001")
		return errors.Join(holds(out, "ACT   certificate"), holds(out, "Failed to connect to 127.0.0.1:8000"))
	})
	for range 2 { // the second start must use the stored certificate
		n.stop()
		n.address = ":8000"
		n.start()
		for _, host := range []string{"wiki.test", "docs.test"} {
			eventually(t, "HTTPS at "+host, func() error {
				response, _, err := w.secureRequest("e1", root, "GET", "https://"+host+":8000/-/recent", "")
				if err != nil {
					return err
				}
				return holds(response.Proto+" "+response.Status, "HTTP/2.0 200")
			})
		}
		stopAuthority()
	}
}

// TestACMEForServices: a service's name gets its own certificate, and one that fails harms no other.
func TestACMEForServices(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, "e1")
	n := w.node("e1", "--acme", "--url", "https://wiki.test:8000", "--runtime", "js")
	env, root, stopAuthority := w.pebble(t, "e1", 3600)
	n.env = append(n.env, env...)
	n.start().awaitReady()
	out := n.mustOperate("run", sourceDir(t, "a.js", returning("the shop")), "--name", "shop", "--external",
		"--host", "shop.test", "--host", "wiki.test", "--host", "late.test")
	noError(t, holds(out, "wiki.test is a name of the node"))
	await := func(host, want string) {
		eventually(t, "HTTPS at "+host, func() error {
			response, body, err := w.secureRequest("e1", root, "GET", "https://"+host+":8000/", "")
			if err != nil {
				return err
			}
			return errors.Join(holds(string(body), want), holds(response.TLS.PeerCertificates[0].DNSNames, "["+host+"]"))
		})
	}
	await("shop.test", "the shop")
	await("wiki.test", "<html")
	stopAuthority()
	if _, _, err := w.secureRequest("e1", root, "GET", "https://late.test:8000/", ""); err == nil {
		t.Error("late.test has a certificate without an authority")
	}
	n.awaitOutput("late.test: there is no HTTPS certificate yet;", "doctor")
	n.stop()
	n.start()
	await("wiki.test", "<html")
	await("shop.test", "the shop")
}

func TestACMERenews(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, "e1")
	n := w.node("e1", "--acme", "--url", "https://wiki.test:8000")
	env, root, _ := w.pebble(t, "e1", 20)
	n.env = append(n.env, env...)
	n.start()
	serials := make(map[string]bool)
	eventually(t, "two valid certificates", func() error {
		response, _, err := w.secureRequest("e1", root, "GET", "https://wiki.test:8000/-/healthz", "")
		if err != nil {
			return err
		}
		serials[response.TLS.PeerCertificates[0].SerialNumber.String()] = true
		return holds(len(serials), "2")
	})
}

func TestCertificateReload(t *testing.T) {
	t.Parallel()
	const url = "https://localhost:8000/-/files/notes.txt"
	w := newNetwork(t, "e1")
	cert, key := selfSigned(t)
	newCert, newKey := selfSigned(t)
	oldRoot, newRoot, upload := contentOf(t, cert), contentOf(t, newCert), strings.Repeat("a line\n", 300_000)
	n := w.node("e1", "--tls-cert", cert, "--tls-key", key).start().awaitReady()

	noError(t, os.WriteFile(cert, []byte("\ufeff"+strings.ReplaceAll(string(newRoot), "\n", "\r\n")), 0o600))
	n.awaitBody("doctor", "private key does not match")
	_, _, err := w.secureRequest("e1", oldRoot, "PUT", url, upload)
	noError(t, err, os.Rename(newKey, key))
	eventually(t, "the new certificate is served", func() error {
		response, body, err := w.secureRequest("e1", newRoot, "GET", url, "")
		if err == nil && (response.ProtoMajor != 2 || string(body) != upload) {
			err = fmt.Errorf("%s: %.200s", response.Proto, body)
		}
		return err
	})
}

func plainFile(t testing.TB, text string) string { return sourceDir(t, "file", text) + "/file" }
