//go:build browser && linux

// Package engines runs one scenario in Chromium, Firefox and WebKitGTK. It needs the build tag browser, Linux with
// user namespaces or root, and what `make test LANES=engines` installs. The browsers reach only the nodes of the test.
package engines

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// plainHost is a name at which plain HTTP is no secure context, unlike localhost.
const plainHost = "wiki.test"

func TestMain(m *testing.M) { os.Exit(harness.MainInNamespaces(m, 1)) }

func TestScenario(t *testing.T) {
	resolvePlainHost(t)
	for _, engine := range []string{"chromium", "firefox", "webkit"} {
		for _, host := range []string{"localhost", plainHost} {
			t.Run(engine+"/"+host, func(t *testing.T) { runScenario(t, engine, host) })
		}
	}
}

// resolvePlainHost makes the name lead to loopback, in the namespaces of this process.
func resolvePlainHost(t *testing.T) {
	hosts := filepath.Join(t.TempDir(), "hosts")
	harness.NoError(t, os.WriteFile(hosts, []byte("127.0.0.1 localhost "+plainHost+"\n"), 0o644))
	harness.NoError(t, syscall.Mount(hosts, "/etc/hosts", "", syscall.MS_BIND, ""))
	t.Cleanup(func() { harness.NoError(t, syscall.Unmount("/etc/hosts", syscall.MNT_DETACH)) })
	// WebKit resolves no name on a machine whose only address is 127.0.0.1.
	out, err := exec.Command("ip", "addr", "replace", "127.0.0.2/8", "dev", "lo").CombinedOutput()
	if err != nil {
		t.Fatalf("ip: %v\n%s", err, out)
	}
}

func runScenario(t *testing.T, engine, host string) {
	elm := harness.NewNode(t, "elm", "--url", "http://"+host).Start().AwaitReady()
	oak := harness.NewNode(t, "oak", "--url", "http://"+host, "--join", elm.Address).Start().AwaitReady()
	harness.AwaitEqual(t, elm, oak)

	ctx, cancel := context.WithTimeout(t.Context(), 15*time.Minute)
	defer cancel()
	// The end of a process namespace takes all browsers and displays with it, however the script ends.
	cmd := exec.CommandContext(ctx, "unshare", "--pid", "--kill-child", "--mount-proc",
		"node", "--test-reporter=spec", "scenario.mjs", engine, host, "http://"+elm.Address, "http://"+oak.Address)
	cmd.Env = append(os.Environ(), "HOME="+t.TempDir(), "SCREENSHOTS="+t.ArtifactDir())
	cmd.SysProcAttr = harness.DieWithParent()
	cmd.WaitDelay = timing.Patience
	cmd.Stdout = t.Output()
	cmd.Stderr = cmd.Stdout
	harness.NoError(t, cmd.Run())
}
