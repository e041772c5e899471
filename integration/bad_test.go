package integration

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestBadRequests: each gets its clear error, and the node goes on serving.
func TestBadRequests(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	long := strings.Repeat("x", 201)
	for _, c := range []struct {
		what, method, path, body string
		want                     int
		code                     string
	}{
		{"page of 2 MiB", "PUT", "pages/Big", `{"text":"` + strings.Repeat("x", 2<<20) + `"}`, 413, "too_large"},
		{"invalid UTF-8", "PUT", "pages/Bytes", "{\"text\":\"\xff\xfe\"}", 400, ""},
		{"no JSON", "PUT", "pages/A", "hello", 400, "bad_request"},
		{"unknown field", "PUT", "pages/A", `{"text":"x","txet":"y"}`, 400, "bad_request"},
		{"base that is no hash", "PUT", "pages/A", `{"text":"x","base":["zz"]}`, 400, "bad_request"},
		{"unknown base", "PUT", "pages/A", `{"text":"x","base":["` + strings.Repeat("ab", 20) + `"]}`, 409, "unknown_base"},
		{"name out of the wiki", "PUT", "pages/..%2f..%2fx", `{"text":"x"}`, 400, "bad_name"},
		{"hidden name", "PUT", "pages/.git/config", `{"text":"x"}`, 400, "bad_name"},
		{"reserved name", "PUT", "pages/-/x", `{"text":"x"}`, 400, "bad_name"},
		{"control character", "PUT", "pages/a%00b", `{"text":"x"}`, 400, "bad_name"},
		{"long name", "PUT", "pages/" + long, `{"text":"x"}`, 400, "bad_name"},
		{"name that is no UTF-8", "PUT", "pages/%ff", `{"text":"x"}`, 400, "bad_name"},
		{"author with brackets", "PUT", "pages/A", `{"text":"x","author":"<b>"}`, 400, ""},
		{"missing page", "GET", "pages/Nothing", "", 404, ""},
		{"method", "POST", "pages/A", "{}", 405, ""},
		{"no such address", "GET", "nothing", "", 404, ""},
		{"foreign operator", "POST", "import", "{}", 401, "not_operator"},
		{"foreign operator", "POST", "network/forget", `{"node":"e1"}`, 401, "not_operator"},
	} {
		status, answer, err := n.Do(c.method, "/-/api/v1/"+c.path, harness.JSONBody, strings.NewReader(c.body))
		var p struct {
			Status              int
			Title, Detail, Code string
			RequestID           string `json:"request_id"`
		}
		if err != nil || status != c.want || json.Unmarshal(answer, &p) != nil || p.Detail == "" || p.RequestID == "" || c.code != "" && p.Code != c.code {
			t.Errorf("%s: status %d, want %d; %v; %.300s", c.what, status, c.want, err, answer)
		}
	}
	if status, _, err := n.Do("PUT", "/-/api/v1/pages/A", map[string]string{"Content-Type": "text/plain"}, strings.NewReader(`{"text":"x"}`)); err != nil || status != http.StatusUnsupportedMediaType {
		t.Errorf("a write that is not declared as JSON: %d, %v", status, err)
	}
	if status, _, err := n.Do("POST", "/A", map[string]string{"Content-Type": "application/x-www-form-urlencoded", "Origin": "http://evil.example", "Sec-Fetch-Site": "cross-site"}, strings.NewReader("text=x")); err != nil || status != 403 {
		t.Errorf("a form of another site: %d, %v", status, err)
	}
	if s := n.MustStatus(); s.Commits != 0 {
		t.Errorf("%d commits were made", s.Commits)
	}
	n.MustPut("A", "goes on")
}

// TestGarbageOnThePort sends bytes that are neither HTTP nor a node's handshake.
func TestGarbageOnThePort(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	n := all[0]
	_, foreign, _ := ed25519.GenerateKey(rand.Reader)
	before := n.Memory()
	for range 20 {
		for _, garbage := range [][]byte{
			{0, 1, 2, 3, 255, 254}, []byte("CONNECT {}\r\nPUB e.x 4294967295\r\n"), {0x16, 3, 1, 255, 255, 1, 2, 3},
			bytes.Repeat([]byte("A"), 1<<20), []byte("GET / HTTP/1.1\r\nContent-Length: 4294967295\r\n\r\n"),
		} {
			c, err := net.Dial("tcp", n.Address)
			if err != nil {
				t.Fatal(err)
			}
			c.SetDeadline(time.Now().Add(200 * time.Millisecond))
			c.Write(garbage)
			io.Copy(io.Discard, c)
			c.Close()
		}
	}
	for _, proto := range []string{"erwik-link", "erwik-pull"} {
		c := dialMesh(t, n, proto, foreign)
		if _, err := c.Read(make([]byte, 1)); err == nil {
			t.Errorf("%s: a foreign key is served", proto)
		}
		c.Close()
	}
	// A join message that says it has 4 GiB.
	c := dialMesh(t, n, "erwik-join", foreign)
	c.Write([]byte{255, 255, 255, 255})
	if _, err := c.Read(make([]byte, 1)); err == nil {
		t.Error("a join of 4 GiB is answered")
	}
	c.Close()
	if after := n.Memory(); after > before+64<<20 {
		t.Errorf("anonymous memory rose from %d to %d KiB", before>>10, after>>10)
	}
	n.MustPut("Still", "here")
	harness.AwaitEqual(t, all...)
}

// dialMesh connects with any key.
func dialMesh(t *testing.T, n *harness.Node, proto string, key ed25519.PrivateKey) *tls.Conn {
	t.Helper()
	template := x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, &template, &template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	c, err := tls.Dial("tcp", n.Address, &tls.Config{InsecureSkipVerify: true, NextProtos: []string{proto}, MinVersion: tls.VersionTLS13,
		Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}})
	if err != nil {
		t.Fatal(err)
	}
	c.SetDeadline(time.Now().Add(timing.Patience))
	return c
}

// TestJoinIsRefused joins with a wrong secret, an expired token and a token of another
// node. Each gets its own error, and both nodes keep running.
func TestJoinIsRefused(t *testing.T) {
	t.Parallel()
	e1 := harness.NewNode(t, "e1").Start().AwaitReady()
	other := harness.NewNode(t, "other").Start().AwaitReady()
	foreign, err := exec.Command(harness.Binary(), "token", "--data", other.Dir).Output()
	if err != nil {
		t.Fatal(err)
	}
	expired, err := exec.Command(harness.Binary(), "token", "--data", e1.Dir, "--ttl", "1ms").Output()
	if err != nil {
		t.Fatal(err)
	}
	for want, args := range map[string][]string{
		"secret is wrong": nil,
		"made the token":  {"--token", strings.TrimSpace(string(foreign))},
		"expired":         {"--token", strings.TrimSpace(string(expired))},
	} {
		n := harness.NewNode(t, "e2", append(args, "--join", e1.Address)...)
		n.Env = []string{"ERWIK_SECRET=a secret of quite another mesh"}
		n.Start()
		timing.Eventually(t, "the reason: "+want, func() error {
			status, text, err := n.Do("GET", "/-/readyz", nil, nil)
			if err == nil && (status != 503 || !strings.Contains(string(text), want)) {
				err = fmt.Errorf("status %d: %s", status, text)
			}
			return err
		})
		if _, status, err := n.Put("Alone", "nobody knows the rules"); status != http.StatusServiceUnavailable {
			t.Errorf("a visitor's save before the join: status %d, %v", status, err)
		}
		if out, err := harness.Run("status", "--node", "http://"+n.Address); harness.ExitStatus(err) != 1 {
			t.Errorf("status of a node that is not ready exits %d: %s", harness.ExitStatus(err), out)
		}
		n.Kill()
	}
	if s := e1.MustStatus(); s.Pages != 0 || len(s.Neighbors) != 0 {
		t.Errorf("something of the refused got in: %+v", s)
	}
	// A good token lets in, and needs no shared secret.
	good, err := exec.Command(harness.Binary(), "token", "--data", e1.Dir).Output()
	if err != nil {
		t.Fatal(err)
	}
	n := harness.NewNode(t, "e2", "--join", e1.Address, "--token", strings.TrimSpace(string(good)))
	n.Env = nil
	n.Start().AwaitReady()
	e1.AwaitNodes(2)
}
