package node

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

// slowConn receives 50 KB a second, on the fake clock.
type slowConn struct{ net.Conn }

func (c slowConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p[:min(len(p), 1000)])
	timing.Pause(time.Duration(n) * time.Second / 50_000)
	return n, err
}

type slowListener struct{ net.Listener }

func (l slowListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return slowConn{conn}, err
}

// startBehindLine starts a node in a bubble. The caller closes it.
func startBehindLine(t *testing.T, cfg Config) *Node {
	network := bubbleNetwork
	cfg.Listen, cfg.Drain = "127.0.0.1:0", time.Minute
	cfg.OpenListener = func(address string) (net.Listener, error) {
		listener, err := network.Listen(address)
		return slowListener{listener}, err
	}
	cfg.Dial = func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := network.Dial(ctx, address)
		if err != nil {
			return nil, err
		}
		return slowConn{conn}, nil
	}
	n, err := Start(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func TestLostRightsAtAnAbsentNode(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret := cluster.NewSecret()
		o := newOffice(t, Config{Secret: secret})
		o.hana.create("HR/Case", "gull")
		o.hana.create("Plan", "gull")
		o.operator.addUser("leo", api.RoleEditor)
		cfg := Config{Name: "far", Data: t.TempDir(), Secret: secret, Join: []string{o.root.node.Addr().String()}}
		far := startBehindLine(t, cfg)
		defer func() { far.Close() }()
		caller{t, far, o.rita.header}.await("/Plan.md", "gull")
		awaitAnnouncements(t, o.root.node)
		warningsOf := func(method, path, body string) string {
			return strings.Join(api.Warnings(o.root.send(method, path, body).Header()), "\n")
		}
		if got := warningsOf("PATCH", "groups/crew", `{"add": ["leo"]}`); got != "" {
			t.Errorf("with all nodes there: %s", got)
		}

		if err := far.Close(); err != nil {
			t.Fatal(err)
		}
		noise := make([]byte, 100_000)
		for i := range 20 {
			rand.Read(noise)
			o.root.create(fmt.Sprint("Bulk", i), fmt.Sprintf("%x", noise))
		}
		for _, request := range [][3]string{
			{"PUT", "users/hana/suspension?confirm=1"}, {"DELETE", "groups/crew"}, {"PATCH", "users/leo", `{"role": "reader"}`},
			{"PUT", "access/rules", `{"folder": "Plan", "read": ["admins"], "write": ["admins"]}`},
			{"PUT", "access/rules", `{"folder": "HR", "read": ["users"], "write": ["admins"]}`},
		} {
			if got := warningsOf(request[0], request[1], request[2]); !strings.HasSuffix(got, ": far") {
				t.Errorf("%s: got the warnings %q", request, got)
			}
		}
		o.root.want(201, "POST", "move", `{"from": "Bulk0", "to": "Plan/0", "confirm": true}`, "have it: far")
		o.root.want(200, "POST", "/Bulk1", "action=move&to=Plan/1&confirm=Plan/1", "have it: far", `href="/Plan/1?from=Bulk1`)
		leo := decoded[api.User](t, o.root.want(200, "GET", "users/leo", ""))
		o.root.want(200, "POST", "/-/admin/users/"+leo.ID, "action=remove", "have it: far", `href="/-/admin/users"`)

		far = startBehindLine(t, cfg)
		hana, rita := caller{t, far, o.hana.header}, caller{t, far, o.rita.header}
		timing.Until(t, "the suspension holds", func() bool { return hana.send("GET", "/HR/Case.md", "").Code != 200 })
		if far.wiki.Pages.Exists("Bulk19") {
			t.Error("the suspension has waited for the pages")
		}
		rita.lacks("pages", "Plan", "HR/Case") // a new right waits for its commit
		rita.await("/HR/Case.md", "gull")
		rita.lacks("pages", "Plan")
	})
}
