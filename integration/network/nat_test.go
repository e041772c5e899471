//go:build network

package network

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestNAT: two laptops behind different NATs exchange saves, files, pushes and calls with each other
// and with a public node, after an outage and after an address change.
func TestNAT(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "pub", "home", "cafe")
	pub := w.Node("pub").Start().AwaitReady()
	a := w.BehindNAT("home", "a", "--join", w.IP("pub")+":8000").Start().AwaitReady()
	b := w.BehindNAT("cafe", "b", "--join", w.IP("pub")+":8000").Start().AwaitReady()
	all := []*harness.Node{pub, a, b}
	for _, n := range all {
		n.AwaitNodes(3)
		n.StartEcho(n.Name)
		if out, err := n.Exec(harness.Binary(), "service", "register", "at-"+n.Name, "--address", "127.0.0.1:9000"); err != nil {
			t.Fatalf("register: %v: %s", err, out)
		}
	}
	harness.AwaitEqual(t, all...)

	texts, files := map[string]string{}, map[string][]byte{}
	work := func(n *harness.Node, round string) {
		name := round + "-" + n.Name
		texts[name], files[name+".bin"] = harness.Prose(8000), harness.RandomBytes(300_000+len(files)) // too long for a notice
		n.MustPut(name, texts[name])
		n.PutFile(name+".bin", files[name+".bin"])
	}
	check := func(round string) {
		harness.AwaitEqual(t, all...)
		for _, n := range all {
			for name, content := range files {
				n.AwaitFile(name, content)
			}
			for _, target := range all {
				n.AwaitCall("at-"+target.Name, target.Name+" GET /")
			}
			harness.AwaitSameMain(t, timing.Patience, texts, all...)
			name := "Pushed-" + round + "-" + n.Name
			texts[name] = "from git\n"
			n.PushPage(name, texts[name])
		}
		harness.AwaitSameMain(t, timing.Patience, texts, all...)
	}

	pub.Stop()
	work(a, "offline")
	work(b, "offline")
	pub.Address = ":8000"
	pub.Start().AwaitReady()
	check("offline")

	w.Readdress("a", "192.168.7.3")
	for _, n := range all {
		work(n, "moved")
	}
	check("moved")
	timing.Eventually(t, "the old address is gone", func() error {
		var rows []harness.NodeRow
		err := b.Get("network/nodes", &rows)
		if err == nil && !slices.Contains(rows, harness.NodeRow{Name: "a", State: "alive", Via: "pub", Address: "192.168.7.3:8000"}) {
			err = fmt.Errorf("%+v", rows)
		}
		return err
	})
}

// TestRentedServer follows "Two offices behind NAT" in docs/operate/mesh.md.
func TestRentedServer(t *testing.T) {
	t.Parallel()
	w := harness.NewNetwork(t, "hub", "home", "cafe")
	hub, north, south := w.Node("hub"), w.BehindNAT("home", "north"), w.BehindNAT("cafe", "south")
	hub.Env, north.Env, south.Env = nil, nil, nil // no shared secret
	address := w.IP("hub") + ":8000"
	north.Start().AwaitReady()
	north.MustPut("Plans", "not for strangers")
	north.MustOperate("user", "add", "ann", "--role", "admin")
	north.MustOperate("access", "set", "/", "--read", "users", "--write", "users", "--yes")

	parcel := t.TempDir()
	var report api.CarryReport
	harness.NoError(t, json.Unmarshal([]byte(north.MustOperate("carry", parcel, "--invite", "--json")), &report))

	// A stranger tries the server from before its first start on.
	ctx, stop := context.WithCancel(t.Context())
	var stranger sync.WaitGroup
	defer stranger.Wait()
	defer stop()
	visitor := w.Node("hub")
	stranger.Go(func() {
		for task.Sleep(ctx, 5*time.Millisecond) {
			if _, status, _ := visitor.Put("Spam", "by a stranger"); status/100 == 2 {
				t.Error("a stranger has saved a page")
			}
			if status, _, _ := visitor.Do("GET", "/Plans.md", nil, nil); status == http.StatusOK {
				t.Error("a stranger has read a page")
			}
		}
	})
	hub.Start("--advertise", address, "--join-carried", parcel, "--token-file", harness.PlainFile(t, report.Invitation.Code)).AwaitReady()
	hub.MustOperate("carry", parcel)
	north.MustOperate("carry", parcel)
	stop()

	north.Stop()
	north.Address = ":8000"
	north.Start("--join", address).AwaitReady()
	south.Start("--join", address, "--token", hub.Administer("token")).AwaitReady()
	south.AwaitOutput("not for strangers", "page", "get", "Plans")
	south.AwaitOperator("page", "mv", "Plans", "Aims")
	north.AwaitOutput("not for strangers", "page", "get", "Aims")
	for _, n := range []*harness.Node{hub, north, south} {
		n.AwaitWell()
	}
	north.MustOperate("network", "ban", "hub")
}
