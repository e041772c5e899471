//go:build compat

package compat

import (
	"context"
	"errors"
	"net/http/cookiejar"
	"net/url"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// checkLoginsShutOut: logins and links pass between the releases, and an old node holds restrictions back. Once
// there are some, the old release can neither join, nor open a data directory, nor restore a backup.
func checkLoginsShutOut(t *testing.T, old release) {
	a := harness.NewNode(t, "a").Start().AwaitReady()
	b := harness.NewNode(t, "b", "--join", a.Address)
	b.Binary = old.binary
	a.MustPut("Pay", "salaries")
	a.Administer("user", "add", "ann", "--role", "editor", "--password-file", harness.SecretFile(t, harness.Password))
	linkTo := func(name string, flags ...string) string {
		link := a.Administer(append([]string{"user", "invite", name}, flags...)...)
		return link[strings.Index(link, "/-/"):]
	}
	replaced, link := linkTo("bob", "--role", "reader"), linkTo("bob")
	b.Start().AwaitReady()
	a.Restrict("Pay", "ann", "ann")
	harness.AwaitEqual(t, a, b)
	b.AwaitStatus(410, replaced, "")
	b.AwaitStatus(200, link, "")
	form := url.Values{"name": {"ann"}, "password": {harness.Password}}.Encode()
	for _, signer := range []*harness.Node{a, b} {
		jar, _ := cookiejar.New(nil)
		a.Client.Jar, b.Client.Jar = jar, jar
		_, _, err := signer.Do("POST", "/-/login/password", nil, strings.NewReader(form))
		harness.NoError(t, err)
		a.AwaitStatus(200, "/Pay", "")
		b.AwaitStatus(200, "/Pay", "")
	}
	for want, args := range map[string][]string{
		"restrictions of logins: b": {"user", "suspend", "ann", "--yes"}, "no response from b": {"user", "logins", "ann"},
		"held back by b": {"logins", "show"}, `"logins"`: {"doctor"},
	} {
		if out, _ := harness.Run(append(args, "--data", a.Dir)...); !strings.Contains(out, want) {
			t.Errorf("%v: want %q: %s", args, want, out)
		}
	}

	b.Stop()
	b.Binary = ""
	b.Start()
	a.RestrictLogins()
	b.AwaitStatus(200, "/Pay", "") // with the login that the old release has signed
	a.Administer("user", "suspend", "ann")
	b.AwaitStatus(404, "/Pay", "")

	late := harness.NewNode(t, "late", "--join", a.Address)
	late.Binary = old.binary
	late.Start()
	timing.Eventually(t, "the old node is refused", func() error {
		if !strings.Contains(late.Log.String(), "does not support; upgrade it") {
			return errors.New(late.Log.String())
		}
		return nil
	})
	backup, restored := filepath.Join(t.TempDir(), "backup"), harness.NewNode(t, "restored")
	a.Administer("backup", backup)
	restored.Administer("restore", backup, "--as-new")
	b.Stop()
	for _, args := range [][]string{
		{"serve", "--listen", "127.0.0.1:0", "--data", b.Dir}, {"serve", "--listen", "127.0.0.1:0", "--data", restored.Dir},
		{"restore", backup, "--data", t.TempDir()},
	} {
		ctx, cancel := context.WithTimeout(t.Context(), timing.Patience)
		out, _ := exec.CommandContext(ctx, old.binary, args...).CombinedOutput()
		cancel()
		if !strings.Contains(string(out), "Use a newer erwik") {
			t.Errorf("the old release, %v: %s", args, out)
		}
	}
	if users := restored.Start().AwaitReady().Administer("user", "ls"); !strings.Contains(users, "suspended") {
		t.Errorf("the backup has lost the suspension: %s", users)
	}
}
