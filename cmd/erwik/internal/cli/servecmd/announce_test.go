package servecmd

import (
	"net"
	"strings"
	"testing"

	"github.com/erwik/erwik/cmd/erwik/internal/node"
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
