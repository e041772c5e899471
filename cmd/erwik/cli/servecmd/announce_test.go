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
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/node"
)

// TestSummary: on a terminal, serve prints the URL, the data directory and whom the node admits.
func TestSummary(t *testing.T) {
	for _, c := range []struct {
		cfg       node.Config
		lacksRule bool
		want      string
	}{
		{node.Config{}, true, "http://127.0.0.1:8000\n"},
		{node.Config{Data: "my wiki"}, true, "erwik token --data 'my wiki'\n"},
		{node.Config{}, true, "Open to:     this machine, and users; to admit everybody, add --open\n"},
		{node.Config{Open: true}, true, "Open to:     everybody who reaches it (--open)\n"},
		{node.Config{Open: true}, false, "Open to:     whom the rules admit"},
		{node.Config{EditToken: "secret"}, true, "people with the edit token"},
	} {
		got := summary(&settings{Config: c.cfg}, "127.0.0.1:8000", c.lacksRule)
		if !strings.Contains(got, c.want) || strings.Contains(got, "secret") {
			t.Errorf("got:\n%s\nwant %q in it, and no secret", got, c.want)
		}
	}
}

// TestOutsideAddress: the first admin's link is also offered for other machines, if they can reach the node.
func TestOutsideAddress(t *testing.T) {
	for _, c := range []struct {
		listens net.IP
		machine string
		want    route.Outside
	}{
		{net.IPv6unspecified, "192.0.2.1", "192.0.2.1:8000"},
		{net.IPv6unspecified, "", ""},
		{net.IPv6loopback, "192.0.2.1", ""},
	} {
		if got := outsideAddress(&net.TCPAddr{IP: c.listens, Port: 8000}, c.machine); got != c.want {
			t.Errorf("on %s, at the machine %q: got %q, want %q", c.listens, c.machine, got, c.want)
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
