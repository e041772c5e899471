//go:build foreign

package foreign

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// eximConfig has no router, and delivers nothing: mails stay in the spool. It offers PLAIN but cannot check it.
const eximConfig = `primary_hostname = mail.example
local_interfaces = 127.0.0.1
daemon_smtp_ports = %[2]s : %[3]s
tls_on_connect_ports = %[3]s
tls_certificate = %[1]s/tls.pem
spool_directory = %[1]s/spool
log_file_path = %[1]s/spool/%%slog
pid_file_path = %[1]s/spool/pid
keep_environment =
queue_only
auth_advertise_hosts = ${if def:tls_in_cipher {*}}
acl_smtp_rcpt = recipient
begin acl
recipient:
  deny !authenticated = *
  accept recipients = ann@club.example
  deny message = no such user
begin authenticators
PLAIN:
  driver = plaintext
  server_prompts = :
  server_condition = false
LOGIN:
  driver = plaintext
  server_prompts = Username:: : Password::
  server_condition = ${if and {{eq{$auth1}{wiki}} {eq{$auth2}{right password}}}}
`

type exim struct{ dir, port, tlsPort string }

// startExim runs Debian's Exim on loopback. Its user exists only in its own mount namespace.
func startExim(t *testing.T) exim {
	dir, err := os.MkdirTemp("", "exim") // Exim's user cannot enter the folder of the test
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	e := exim{dir, harness.FreePort(t), harness.FreePort(t)}
	source := httptest.NewTLSServer(nil) // for its certificate, which names 127.0.0.1
	source.Close()
	key, err := x509.MarshalPKCS8PrivateKey(source.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	certificate := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: source.Certificate().Raw}))
	for name, text := range map[string]string{
		"exim.conf": fmt.Sprintf(eximConfig, dir, e.port, e.tlsPort),
		"passwd":    "root:x:0:0::/:/bin/false\nDebian-exim:x:65534:65534::/:/bin/false\n",
		"group":     "root:x:0:\nDebian-exim:x:65534:\n",
		"ca.pem":    certificate,
		"tls.pem":   certificate + string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	const script = `cd "$1" && chmod a+rX . ./* && install -d -o 65534 spool &&
		mount --bind passwd /etc/passwd && mount --bind group /etc/group && exec "$2" -C "$1/exim.conf" -bdf`
	program := harness.Cached(t, "exim/usr/sbin/exim4")
	if _, err := os.Stat(program); err != nil {
		t.Fatal(err, "; run make test-deps")
	}
	harness.StartProgram(t, exec.Command("unshare", "--mount", "sh", "-c", script, "sh", dir, program))
	timing.Eventually(t, "Exim listens", func() error {
		conn, err := net.Dial("tcp", "127.0.0.1:"+e.port)
		if err != nil {
			return err
		}
		return conn.Close()
	})
	return e
}

// spool returns the envelopes and headers of all mails.
func (e exim) spool() (all string) {
	paths, _ := filepath.Glob(filepath.Join(e.dir, "spool", "input", "*-H"))
	for _, path := range paths {
		text, _ := os.ReadFile(path)
		all += string(text)
	}
	return all
}

func TestMailThroughExim(t *testing.T) {
	t.Parallel()
	e := startExim(t)
	n := harness.NewNode(t, "e1", "--url", "https://wiki.example", "--mail-from", "wiki@club.example")
	n.Start("--smtp", "smtp://wiki@127.0.0.1:"+e.port, "--smtp-password-file", harness.SecretFile(t, "wrong password")).AwaitReady()
	n.KeepOpen().Administer("user", "add", "ann", "--role", "editor", "--email", "ann@club.example")
	n.MustPut("Boat", "text")
	header := map[string]string{"Content-Type": "application/json"}
	status, body, err := n.Do("POST", "/-/api/v1/comments/Boat", header, strings.NewReader(`{"text": "@ann 你好", "author": "bob"}`))
	if status != http.StatusOK {
		t.Fatal(status, string(body), err)
	}
	n.AwaitOutput("all mail is paused: status 535", "doctor")
	n.WantOutput(1, "status 535: Incorrect authentication data", "mail", "test", "ann@club.example")
	n.Stop()

	password := harness.SecretFile(t, "right password")
	n.Start("--smtp", "smtps://wiki@127.0.0.1:"+e.tlsPort, "--smtp-password-file", password).AwaitReady()
	n.WantOutput(1, "unknown authority", "mail", "test", "ann@club.example")
	n.Stop()

	n.Env = append(n.Env, "SSL_CERT_FILE="+filepath.Join(e.dir, "ca.pem"))
	n.Start("--smtp", "smtps://wiki@127.0.0.1:"+e.tlsPort, "--smtp-password-file", password).AwaitReady()
	timing.Eventually(t, "the mail arrives", func() error {
		if !strings.Contains(e.spool(), "bob mentioned you on Boat") {
			return fmt.Errorf("spool: %s", e.spool())
		}
		return nil
	})
	n.WantOutput(0, `status 250: OK id=\S+`, "mail", "test", "ann@club.example")
	n.WantOutput(1, "status 550: no such user", "mail", "test", "zoe@club.example")
	for _, part := range []string{"helo_name wiki.example", "host_auth LOGIN", "@wiki.example>"} {
		if spool := e.spool(); strings.Count(spool, part) != 2 {
			t.Errorf("want two mails with %q: %s", part, spool)
		}
	}
}
