package integration

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestFounderLeaves follows "When the first node must go" in docs/operate/mesh.md.
func TestFounderLeaves(t *testing.T) {
	t.Parallel()
	laptop, server, office := harness.NewNode(t, "laptop"), harness.NewNode(t, "server"), harness.NewNode(t, "office")
	laptop.Env, server.Env, office.Env = nil, nil, nil // no shared secret
	join := func(n, through *harness.Node) {
		n.Start("--join", through.Address, "--token", through.Administer("token")).AwaitReady()
	}
	laptop.Start().AwaitReady()
	founder, bob := laptop.AddUser("founder", "admin"), laptop.AddUser("bob", "admin")
	laptop.Restrict("/", "users", "users")
	laptop.Send(founder, "PUT", "pages/History", `{"text": "written on the laptop"}`)
	join(server, laptop)
	join(office, server)
	office.AwaitStatus(http.StatusOK, "/History.md", bob)

	laptop.Stop()
	office.WantRefusal("erwik network ban .* on laptop", "network", "ban", "server")
	server.WantRefusal("erwik backup FILE.*--as-new --end-logins.*When the first node must go", "network", "ban", "laptop")
	server.MustOperate("network", "forget", "laptop")
	laptop.Start().AwaitReady()
	if remedy := server.AwaitFinding("note +members.*laptop was forgotten, and has returned"); !strings.Contains(remedy, "--as-new") {
		t.Errorf("the remedy is %q, want new keys", remedy)
	}

	server.Stop()
	office.Send(bob, "PUT", "pages/Last", `{"text": "only at the office"}`)
	office.Stop()
	for _, n := range []*harness.Node{server, office} {
		file := filepath.Join(t.TempDir(), "wiki.backup")
		n.Administer("backup", file)
		n.Dir += "-new"
		n.Administer("restore", file, "--as-new", "--end-logins")
	}
	server.Start().AwaitReady()
	join(office, server)
	server.AwaitOperator("user", "rm", "founder")

	office.AwaitStatus(http.StatusUnauthorized, "/-/api/v1/pages/History", bob)
	bob = office.Administer("user", "token", "bob")
	office.Send(bob, "PUT", "pages/Plans", `{"text": "written after she left"}`)
	intruder := laptop.AddUser("intruder", "admin")
	laptop.Stop()
	laptop.Start("--join", server.Address)
	laptop.AwaitOutput("another key answers", "doctor")
	for _, n := range []*harness.Node{server, office} {
		for _, name := range []string{"History", "Last", "Plans"} {
			n.AwaitStatus(http.StatusOK, "/"+name+".md", bob)
		}
		for _, token := range []string{founder, intruder} {
			n.AwaitStatus(http.StatusUnauthorized, "/-/api/v1/pages/Plans", token)
		}
		n.AwaitWell()
	}
	laptop.AwaitStatus(http.StatusNotFound, "/Plans.md", founder)
}

func TestJoinAtAProxy(t *testing.T) {
	t.Parallel()
	proxy := httptest.NewTLSServer(http.NotFoundHandler())
	defer proxy.Close()
	n := harness.NewNode(t, "e2", "--join", proxy.Listener.Addr().String()).Start()
	n.AwaitOutput("nodes cannot talk through a web proxy", "doctor")
}
