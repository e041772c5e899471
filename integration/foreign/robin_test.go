//go:build foreign

package foreign

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

const knotConfig = `server:
    listen: 127.0.0.1@%[1]s
    rundir: %[2]s
database:
    storage: %[2]s
log:
  - target: stderr
    any: warning
key:
  - id: robin
    algorithm: hmac-sha256
    secret: c2VjcmV0IG9mIHRoZSB0ZXN0
acl:
  - id: update
    key: robin
    action: update
zone:
  - domain: example.org
    storage: %[2]s
    file: zone
    acl: update
`

// TestRobin rotates the records of a zone that Knot keeps.
func TestRobin(t *testing.T) {
	t.Parallel()
	dir, port := t.TempDir(), harness.FreePort(t)
	for name, text := range map[string]string{
		"conf": fmt.Sprintf(knotConfig, port, dir),
		"zone": "@ 60 SOA ns admin 1 60 60 60 60\n@ 60 NS ns\nns 60 A 127.0.0.1\necho 60 TXT stays\nalias 60 CNAME ns\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	n := harness.NewNode(t, "e1", "--service-net", "10.0.0.0/24").Start().AwaitReady()
	for _, host := range []string{"10.0.0.1", "10.0.0.2", "10.0.0.3"} {
		body := `{"address":"` + host + `:80","check":{"ttl":"1h"}}`
		if status, answer, err := n.Do("PUT", "/-/api/v1/services/echo/"+host, harness.JSONBody, strings.NewReader(body)); err != nil || status/100 != 2 {
			t.Fatalf("register: %d %v %s", status, err, answer)
		}
	}
	run := func(name string, args ...string) {
		cmd := exec.Command(name, args...)
		cmd.Env = append(os.Environ(), "ERWIK_ZONE_KEY=robin:c2VjcmV0IG9mIHRoZSB0ZXN0")
		harness.StartProgram(t, cmd)
	}
	run("knotd", "-c", filepath.Join(dir, "conf"))
	record := func(kind string) string {
		out, err := exec.Command("dig", "+short", "+time=1", "+tries=1", "-p", port, "@127.0.0.1", "echo.example.org", kind).CombinedOutput()
		if err != nil {
			return err.Error()
		}
		return strings.TrimSpace(string(out))
	}
	timing.Eventually(t, "Knot answers", func() error {
		if got := record("TXT"); got != `"stays"` {
			return errors.New(got)
		}
		return nil
	})
	timing.Eventually(t, "all instances pass", func() error {
		var round struct{ Instances []struct{} }
		if err := n.Get("round/echo", &round); err != nil || len(round.Instances) != 3 {
			return fmt.Errorf("%d do: %v", len(round.Instances), err)
		}
		return nil
	})
	robin := []string{"robin", "example.org", "--service", "echo", "--server", "127.0.0.1:" + port, "--node", "http://" + n.Address}
	for name, want := range map[string]string{"all.example.org": "10.0.0.1 10.0.0.2 10.0.0.3", "alias.example.org": "is a CNAME"} {
		cmd := exec.Command(harness.Binary(), append(robin, "--once", "--name", name)...)
		cmd.Env = append(os.Environ(), "ERWIK_ZONE_KEY=HMAC-SHA256:Robin:c2VjcmV0IG9mIHRoZSB0ZXN0") // case does not matter
		if out, err := cmd.CombinedOutput(); !strings.Contains(string(out), want) {
			t.Errorf("%s: %v: %s", name, err, out)
		}
	}
	resolves := func(want string) {
		timing.Eventually(t, "the name resolves to "+want, func() error {
			if got := record("A"); got != want {
				return errors.New(got)
			}
			return nil
		})
	}
	run(harness.Binary(), append(robin, "--every", "5", "--records", "1")...)
	resolves("10.0.0.1")
	for range 5 {
		if err := n.Get("round/echo", &struct{}{}); err != nil {
			t.Fatal(err)
		}
	}
	resolves("10.0.0.2")
	if _, _, err := n.Do("DELETE", "/-/api/v1/services/echo/10.0.0.2", nil, nil); err != nil {
		t.Fatal(err)
	}
	resolves("10.0.0.3")
	if got := record("TXT"); got != `"stays"` {
		t.Errorf("the other record is %s", got)
	}
}
