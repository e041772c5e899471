package harness

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage/datadir"
)

// Password is strong enough for any account.
const Password = "gull tar rope oar"

// Administer runs a command with the node's operator key, and returns its standard output.
func (n *Node) Administer(args ...string) string {
	n.T.Helper()
	cmd, stderr := exec.Command(Binary(), append(args, "--data", n.Dir)...), &strings.Builder{}
	cmd.Stderr = stderr
	out, err := cmd.Output()
	if err != nil {
		n.T.Fatalf("erwik %v: %v: %s", args, err, stderr)
	}
	return strings.TrimSpace(string(out))
}

// Restrict sets a rule. It tries again while an old release has not heard from all nodes, and refuses.
func (n *Node) Restrict(folder, read, write string) {
	n.T.Helper()
	timing.Eventually(n.T, "the rule is set", func() error {
		if out, err := Run("access", "set", folder, "--read", read, "--write", write, "--yes", "--data", n.Dir); err != nil {
			return errors.New(out)
		}
		return nil
	})
}

// RestrictLogins changes the settings. It tries again as [Node.Restrict] does.
func (n *Node) RestrictLogins(flags ...string) {
	n.T.Helper()
	timing.Eventually(n.T, "the settings are changed", func() error {
		out, err := Run(append([]string{"logins", "set", "--yes", "--data", n.Dir}, flags...)...)
		if err != nil {
			return errors.New(out)
		}
		return nil
	})
}

// AdmitEveryone lets visitors read and edit, also once the wiki has accounts.
func (n *Node) AdmitEveryone() *Node {
	n.T.Helper()
	n.Restrict("/", "everyone", "everyone")
	return n
}

// KeepOpen keeps the first account from closing the wiki, so that a test can go on as a visitor until it sets a rule.
func (n *Node) KeepOpen() *Node {
	n.T.Helper()
	if n.Administer("user", "ls", "--json") == "[]" && !strings.Contains(n.Administer("access", "ls", "--json"), `"folder": "/"`) {
		n.AdmitEveryone()
	}
	return n
}

// AddUser returns the token of a new user, after [Node.KeepOpen].
func (n *Node) AddUser(name, role string) string {
	n.T.Helper()
	n.KeepOpen()
	n.Administer("user", "add", name, "--role", role)
	return n.Administer("user", "token", name)
}

// OperatorHeader returns the headers of a JSON request with the node's operator key.
func (n *Node) OperatorHeader() map[string]string {
	key, err := os.ReadFile(filepath.Join(n.Dir, datadir.OperatorKeyName))
	if err != nil {
		n.T.Fatal(err)
	}
	return map[string]string{"Authorization": "Bearer " + strings.TrimSpace(string(key)), "Content-Type": "application/json"}
}

// SetupLinkInLog matches the link by which the first admin signs up.
var SetupLinkInLog = regexp.MustCompile(`link="(http://[^"]+)"`)

// SetupLink waits for the link that a new wiki prints.
func (n *Node) SetupLink() (link string) {
	n.T.Helper()
	timing.Eventually(n.T, "the link for the first admin", func() error {
		found := SetupLinkInLog.FindAllStringSubmatch(n.Log.String(), -1)
		if found == nil {
			return errors.New("none in the log")
		}
		link = found[len(found)-1][1]
		return nil
	})
	return link
}
