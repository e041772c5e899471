package main

import (
	"bufio"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/erwik/erwik/cmd/erwik/cli"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestMain lets the test binary act as the command in scripts.
func TestMain(m *testing.M) {
	if err := timing.Overlap(4); err != nil { // scripts wait for their nodes
		log.Fatal(err)
	}
	testscript.Main(m, map[string]func(){"erwik": main, "guest": serveAsGuest})
}

// TestScripts runs the scripts that scriptFiles matches. "node NAME [args]" starts a node
// with the data directory NAME. It sets $NAME to the URL, and $NAME_address to
// HOST:PORT. "stopnode NAME" ends it; "stop" is testscript's own, and ends the script as passed.
// "hash NAME" sets $NAME to the last printed short hash. "await TEXT COMMAND"
// repeats a command until it prints the text.
func TestScripts(t *testing.T) { testscript.Run(t, scriptParams(t, scriptFiles)) }

func scriptParams(t *testing.T, pattern string) testscript.Params {
	files, err := filepath.Glob(pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("no scripts in %s: %v", pattern, err)
	}
	return testscript.Params{
		Files: files,
		Setup: func(e *testscript.Env) error {
			e.Setenv("ERWIK_SECRET", "a secret for the tests")
			e.Setenv("ERWIK_AUTHOR", "Ann")
			e.Setenv("GOGC", "800") // collections during the start take a fifth of the time of a short command
			e.Setenv("HOME", e.WorkDir)
			e.Values["stop"] = make(map[string]func())
			e.Values["test"] = e.T()
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"node": startNode, "stopnode": stopNode, "hash": readHash, "await": awaitOutput, "zip": writeZip, "keepcode": keepCode, "awaitmatch": awaitMatch,
		},
	}
}

func readHash(ts *testscript.TestScript, neg bool, args []string) {
	hash := regexp.MustCompile(`\b[0-9a-f]{10}\b`).FindString(ts.ReadFile("stdout"))
	if neg || len(args) != 1 || hash == "" {
		ts.Fatalf("usage: hash NAME, after a command that prints one")
	}
	ts.Setenv(args[0], hash)
}

// keepCode writes the code of an invitation to a file.
func keepCode(ts *testscript.TestScript, neg bool, args []string) {
	found := regexp.MustCompile(`(?m)^Code: +(\S+)`).FindStringSubmatch(ts.ReadFile("stdout"))
	if neg || len(args) != 1 || found == nil {
		ts.Fatalf("usage: keepcode FILE, after a command that prints one")
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(found[1]), 0o600))
}

func awaitOutput(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: await TEXT COMMAND")
	}
	awaitMatch(ts, neg, append([]string{regexp.QuoteMeta(args[0])}, args[1:]...))
}

func awaitMatch(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: awaitmatch PATTERN COMMAND")
	}
	timing.Eventually(ts.Value("test").(testing.TB), strings.Join(args[1:], " "), func() error {
		if err := ts.Exec(args[1], args[2:]...); err != nil {
			return err
		}
		if output := ts.ReadFile("stdout"); !regexp.MustCompile(args[0]).MatchString(output) {
			return fmt.Errorf("no %q in %q", args[0], output)
		}
		return nil
	})
}

func startNode(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: node NAME [args]")
	}
	self, err := os.Executable()
	ts.Check(err)
	all := append([]string{"serve", "--listen", "127.0.0.1:0", "--data", ts.MkAbs(args[0]), "--name", args[0], "--log-level", "error"}, args[1:]...)
	cmd := exec.Command(self, all...)
	cmd.Dir = ts.MkAbs(".")
	cmd.Args[0] = "erwik" // this name makes the test binary act as the command
	cmd.Env = append(os.Environ(), "ERWIK_SECRET="+ts.Getenv("ERWIK_SECRET"), "TESTSCRIPT_COMMAND=erwik")
	out, err := cmd.StdoutPipe()
	ts.Check(err)
	ts.Check(cmd.Start())
	ready := make(chan string, 1)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		address := ""
		for lines := bufio.NewScanner(out); lines.Scan(); {
			if a, found := strings.CutPrefix(lines.Text(), "listening on "); found {
				address = a
			}
			if strings.HasPrefix(lines.Text(), "ready node=") {
				ready <- address
			}
		}
		cmd.Wait()
	}()
	stop := func() {
		cmd.Process.Signal(syscall.SIGTERM)
		<-ended
	}
	ts.Value("stop").(map[string]func())[args[0]] = stop
	ts.Defer(stop)
	select {
	case address := <-ready:
		ts.Setenv(args[0], address)
		ts.Setenv(args[0]+"_address", strings.TrimPrefix(address, "http://"))
	case <-ended:
		ts.Fatalf("node %s ended", args[0])
	case <-time.After(timing.Patience):
		ts.Fatalf("node %s is not ready", args[0])
	}
}

func stopNode(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: stopnode NAME")
	}
	ts.Value("stop").(map[string]func())[args[0]]()
}

// TestOperatorKeyStaysOnThisMachine: the key of the default data directory is never
// sent to another machine.
func TestOperatorKeyStaysOnThisMachine(t *testing.T) {
	home := t.TempDir()
	getenv := func(name string) string { return map[string]string{"HOME": home}[name] }
	dir := cli.DefaultData(getenv)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "operator.key"), []byte(strings.Repeat("k", 52)), 0o600); err != nil {
		t.Fatal(err)
	}
	for node, want := range map[string]string{"http://wiki.invalid:8000": "on another machine", "http://127.0.0.1:1": "connection refused"} {
		var out, errs strings.Builder
		args := []string{"network", "forget", "e9", "--node", node}
		if status := run(t.Context(), args, getenv, strings.NewReader(""), &out, &errs); status != cli.ExitFailed || !strings.Contains(errs.String(), want) {
			t.Errorf("%s: status %d, %s", node, status, errs.String())
		}
	}
}

// TestUntrustedCertificate: the error names the certificate. It does not suggest that
// the node is down.
func TestUntrustedCertificate(t *testing.T) {
	node := httptest.NewTLSServer(http.NotFoundHandler())
	node.Config.ErrorLog = log.New(io.Discard, "", 0)
	defer node.Close()
	var out, errs strings.Builder
	status := run(t.Context(), []string{"status", "--node", node.URL}, func(string) string { return "" }, strings.NewReader(""), &out, &errs)
	if status != cli.ExitFailed || !strings.Contains(errs.String(), "not trusted") || strings.Contains(errs.String(), "running?") {
		t.Errorf("status %d: %s", status, errs.String())
	}
}

// TestWrongUse: a wrong command line ends with status 2 and an error that names the
// mistake.
func TestWrongUse(t *testing.T) {
	data := filepath.Join(t.TempDir(), "data")
	serve := func(args ...string) []string { return append([]string{"serve", "--data", data}, args...) }
	for want, args := range map[string][]string{
		`--listen "bogus"`:                serve("--listen", "bogus"),
		`--listen "127.0.0.1"`:            serve("--listen", "127.0.0.1"),
		`--listen ":99999"`:               serve("--listen", ":99999"),
		`--advertise "e1:0"`:              serve("--advertise", "e1:0"),
		`--join "http://127.0.0.1:19001"`: serve("--join", "http://127.0.0.1:19001"),
		`--join "8000"`:                   serve("--join", "8000"),
		`--join ""`:                       serve("--join", ""),
		"--tls-cert needs --tls-key":      serve("--tls-cert", "cert.pem"),
		"--acme needs --url":              serve("--acme", "--url", "http://wiki.test"),
		"has no domain name":              serve("--acme", "--url", "https://127.0.0.1", "--acme-directory", "https://127.0.0.1:9"),
		"need --acme":                     serve("--acme-email", "a@wiki.test"),
		"needs --backup-dir":              serve("--backup-every", "1h"),
		"--backup-keep 0":                 serve("--backup-dir", "backups", "--backup-keep", "0"),
		"--tls-key needs --tls-cert":      serve("--tls-key", "key.pem"),
		"--token: not a join token":       serve("--join", "e1:8000", "--token", "a secret of many bytes"),
		`help "nosuch"`:                   {"help", "nosuch"},
		"--drain -1s":                     serve("--drain", "-1s"),
	} {
		var out, errs strings.Builder
		status := run(t.Context(), args, func(string) string { return "" }, strings.NewReader(""), &out, &errs)
		if status != cli.ExitUsage || !strings.Contains(errs.String(), want) {
			t.Errorf("%q: status %d, want %d and %q: %s", args, status, cli.ExitUsage, want, errs.String())
		}
	}
	if _, err := os.Stat(data); err == nil {
		t.Error("a data directory was made")
	}
}

// TestShortVersion: other nodes refuse longer versions.
func TestShortVersion(t *testing.T) {
	for long, want := range map[string]string{
		"v1.2.3": "v1.2.3",
		"v0.0.0-20261221153534-1a1bee305ccd+dirty": "1a1bee305ccd+dirty",
		strings.Repeat("x", 100):                   strings.Repeat("x", 32),
	} {
		if got := shortVersion(long); got != want {
			t.Errorf("%s: %q, want %q", long, got, want)
		}
	}
}
