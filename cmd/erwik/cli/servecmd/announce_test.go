package servecmd

import (
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/apiclient"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/node"
)

// TestSummary: on a terminal, serve prints the URL, the data directory and who can edit.
func TestSummary(t *testing.T) {
	open, closed := summary(&settings{Config: node.Config{Data: "my wiki"}}, "127.0.0.1:8000", true), summary(&settings{Config: node.Config{Data: "wiki", EditToken: "secret"}}, "127.0.0.1:8000", false)
	for _, want := range []string{"http://127.0.0.1:8000\n", "everybody", "erwik token --data 'my wiki'\n"} {
		if !strings.Contains(open, want) {
			t.Errorf("no %q in:\n%s", want, open)
		}
	}
	if !strings.Contains(closed, "people with the edit token") || strings.Contains(closed, "secret") {
		t.Errorf("with an edit token:\n%s", closed)
	}
}

// TestServesOthers: an open wiki behind a proxy gets the warning, too.
func TestServesOthers(t *testing.T) {
	loopback := &net.TCPAddr{IP: net.IPv6loopback}
	if servesOthers(&settings{}, loopback) {
		t.Error("a node on loopback serves others")
	}
	if !servesOthers(&settings{}, &net.TCPAddr{IP: net.IPv6unspecified}) {
		t.Error("a node on all addresses serves no others")
	}
	var withProvider node.Config
	withProvider.Accounts.OIDC.Issuer = "https://id.example"
	for flag, cfg := range map[string]node.Config{
		"--proxy":       {Proxies: []string{"::1"}},
		"--url":         {URLs: []string{"https://wiki.example"}},
		"--oidc-issuer": withProvider,
	} {
		if !servesOthers(&settings{Config: cfg}, loopback) {
			t.Errorf("a node with %s serves no others", flag)
		}
	}
}

// TestJoinedLine: a node that has joined names its sponsor, and counts what it has copied. The founder says nothing.
func TestJoinedLine(t *testing.T) {
	secret := cluster.NewSecret()
	start := func(name string, join ...string) *node.Node {
		n, err := node.Start(node.Config{Listen: "127.0.0.1:0", Data: t.TempDir(), Name: name, Secret: secret, Join: join})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := n.Close(); err != nil {
				t.Error(err)
			}
		})
		return n
	}
	founder := start("elm")
	text := "Hello\n"
	client := &apiclient.Client{URL: "http://" + founder.Addr().String()}
	if _, _, err := apiclient.Send[api.Saved](t.Context(), client, http.MethodPut, "pages/Hello", api.SaveRequest{Text: &text}); err != nil {
		t.Fatal(err)
	}
	joined := start("oak", founder.Addr().String())
	line := ""
	timing.Until(t, "the join", func() bool {
		line = joinedLine(joined)
		return line != ""
	})
	if want := "Joined:      through elm, with a copy of 1 page and 0 files"; line != want {
		t.Errorf("got %q, want %q", line, want)
	}
	if line := joinedLine(founder); line != "" {
		t.Errorf("the founder says %q", line)
	}
}
