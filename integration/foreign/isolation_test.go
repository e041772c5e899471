//go:build foreign

package foreign

import (
	"regexp"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestNoContainerReachesAnApp: by the address of its container, another could go round the login, and name any user.
func TestNoContainerReachesAnApp(t *testing.T) {
	t.Parallel()
	e := newEngine(t)
	buildImages(t, e)
	n := e.host("8001")
	n.MustOperate("user", "add", "ann", "--role", "editor")
	ann := regexp.MustCompile(`erwu_\w+`).FindString(n.MustOperate("user", "token", "ann"))
	n.MustOperate("run", "image:web", "--name", "plain")
	for _, app := range []string{"paste", "board"} {
		n.MustOperate("run", "image:web", "--name", app, "--host", app+"."+harness.Domain)
	}
	n.WantCall("paste/", 200, "hello", "Authorization", "Bearer "+ann)
	addressOf := func(service string) string {
		container := strings.TrimSpace(e.must("docker", "ps", "--quiet", "--filter", "label=erwik.service="+service))
		return strings.TrimSpace(e.must("docker", "inspect", "--format", "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", container))
	}
	for _, c := range []struct{ from, script, want string }{
		{"paste", "wget -qO- " + addressOf("paste"), "hello"},
		{"plain", "timeout 2 wget -qO- " + addressOf("paste"), "refused"},
		{"board", "timeout 2 wget -qO- " + addressOf("paste"), "refused"},
		{"board", "wget -qO- $ERWIK_NODE/-/call/plain/", "hello"},
		{"board", "wget -qO- --header 'Authorization: Bearer " + ann + "' $ERWIK_NODE/-/call/paste/", "hello"},
	} {
		got, err := n.Exec(harness.Binary(), "service", "exec", c.from, "--data", n.Dir, "--", "sh", "-c", c.script+" || echo refused")
		if err != nil || !strings.Contains(got, c.want) {
			t.Errorf("%s runs %s: got %q, %v, want %q", c.from, c.script, got, err, c.want)
		}
	}
}
