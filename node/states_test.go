package node

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/lib/memnet"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/storage"
)

func TestObjectOnItsWayIsNotInSync(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newThinMesh(t)
		old := m.start(Config{Name: "old"})
		old.want(200, "PUT", "kv/films/intro", noise(1, 2<<20)) // 8 s on the line
		timing.Pause(2 * time.Second)
		fresh := m.start(Config{Name: "new"}, old)
		for _, c := range []caller{old, fresh} {
			c.await(headerPath, "Pages on 2 nodes, files on 1")
			c.want(200, "GET", "status", "", `"fetching":["new"]`)
		}
		timing.Pause(time.Minute)
		third := m.start(Config{Name: "third"}, old) // two copies are enough
		for _, c := range []caller{old, fresh, third} {
			c.await(headerPath, "3 of 3 nodes in sync")
		}
	})
}

// startBehindServer starts two offices that have links only to a server. That of the first crosses a line.
func startBehindServer(t *testing.T, line *memnet.Line) (server, first, second caller) {
	secret := cluster.NewSecret()
	refuse := func(context.Context, string) (net.Conn, error) { return nil, net.ErrClosed }
	server = startAsOperator(t, Config{Name: "server", Secret: secret, Dial: refuse})
	address := server.node.Addr().String()
	startOffice := func(name string, line *memnet.Line) caller {
		dial := func(ctx context.Context, to string) (net.Conn, error) {
			if to != address {
				return refuse(ctx, to)
			}
			conn, err := bubbleNetwork.Dial(ctx, to)
			if err == nil {
				line.Carry(conn)
			}
			return conn, err
		}
		return startAsOperator(t, Config{Name: name, Secret: secret, Join: []string{address}, Dial: dial})
	}
	return server, startOffice("first", line), startOffice("second", memnet.NewLine(time.Millisecond, 100<<20))
}

func TestStateIsNeverOlderThanTheLastUpload(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		line := memnet.NewLine(10*time.Millisecond, 250_000)
		_, first, second := startBehindServer(t, line)
		second.await(headerPath, "3 of 3 nodes in sync")
		timing.Pause(time.Minute)

		line.Stall(6 * time.Second)
		second.putRevisions("scan.pdf", noise(1, storage.MaxChunk))
		timing.Pause(3 * time.Second)
		second.want(200, "GET", "status", "", `"copies":{"pages":3,"files":2,"unknown":["first"]}`)
		second.await(headerPath, "3 of 3 nodes in sync")
		if missing := first.node.store.Stats().Incomplete; missing > 0 {
			t.Errorf("got in sync while the first office lacks %d files, want none", missing)
		}
	})
}

func TestBannedNodeTellsItsUsers(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newThinMesh(t)
		server := m.start(Config{Name: "server"})
		laptop := m.start(Config{Name: "laptop"}, server)
		laptop.await(headerPath, "2 of 2 nodes in sync")
		node := fmt.Sprintf(`{"node": "%s"}`, laptop.node.store.Node())

		server.want(200, "POST", "network/ban", node)
		laptop.await(headerPath, "Other nodes refuse this one")
		for range 100 { // whatever way it dials
			laptop.want(200, "GET", "/-/nodes", "", "This node is refused by server", "Refuses this node")
			laptop.wantWithout("/-/nodes", "safe here")
			timing.Pause(7 * time.Second)
		}
		server.want(200, "GET", "access/audit", "", `"banned the node laptop"`)

		server.want(200, "POST", "network/unban", node)
		timing.Pause(2 * time.Minute)
		laptop.await(headerPath, "2 of 2 nodes in sync")
		log := laptop.want(200, "GET", "/-/admin/audit", "", "banned the node laptop", "lifted the ban of the node laptop")
		if strings.Index(log, "lifted the ban") > strings.Index(log, "banned the node") {
			t.Errorf("got %s, want the newest entry first", log)
		}
	})
}

func TestOverviewCountsOnlyCurrentCopies(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newThinMesh(t)
		server := m.start(Config{Name: "server"})
		laptop := m.start(Config{Name: "laptop"}, server)
		server.await("/-/admin", "On 2 nodes")
		m.setCut(laptop, true)
		server.create("News", "text")
		server.await("/-/admin", "The newest edits are on at least 1 of 2 nodes")
		m.setCut(laptop, false)
		server.await("/-/admin", "On 2 nodes")
	})
}

func TestNodeWithoutALinkIsNotCountedAsLacking(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		server, _, second := startBehindServer(t, memnet.NewLine(time.Millisecond, 100<<20))
		second.await(headerPath, "3 of 3 nodes in sync")
		server.create("Hours", "Closed on Mondays.")
		server.await("/Hours", "on all 3 nodes")
		second.await("/Hours", `data-spread="whole">on at least 2 of 3 nodes`)
		second.want(200, "GET", "pages/Hours", "", `"nodes":{"have":2,"of":3,"unknown":1}`)
		second.wantWithout("/-/admin", "catching up")
	})
}
