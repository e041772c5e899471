package integration

import (
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

// portsTaken counts the ports that freePort has tried.
var portsTaken atomic.Int64

// freePort returns a port for a program that cannot bind port 0, or must keep its port over a restart.
// It lies below the kernel's ephemeral range, and no other test of this run gets it.
func freePort(t testing.TB) string {
	t.Helper()
	for range 100 {
		port := strconv.Itoa(20_000 + (100*os.Getpid()+int(portsTaken.Add(1)))%10_000)
		listener, err := net.Listen("tcp", "127.0.0.1:"+port)
		if err != nil {
			continue
		}
		listener.Close()
		if packets, err := net.ListenPacket("udp", "127.0.0.1:"+port); err == nil {
			packets.Close()
			return port
		}
	}
	t.Fatal("no port is free")
	return ""
}

// gossiper starts a program that knows nothing of erwik but its gossip interface.
func gossiper(t *testing.T, port string, known ...string) (stop func()) {
	t.Helper()
	return startProgram(t, exec.Command("/usr/bin/python3", append([]string{"testdata/gossip.py", port}, known...)...))
}

// TestGossip: a mesh and a program outside of it end with the same list, also after restarts.
//
//suite:timing
func TestGossip(t *testing.T) {
	t.Parallel()
	port := freePort(t)
	address := "127.0.0.1:" + port
	first := newNode(t, "e1", "--registry-peer", address, "--gossip-interval", "1s").start().awaitReady()
	second := newNode(t, "e2", "--join", first.address).start().awaitReady()
	program := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(program.Close)
	service := strings.TrimPrefix(program.URL, "http://")
	if status, answer, err := second.do("PUT", "/-/api/v1/services/echo/one", jsonBody, strings.NewReader(`{"address":"`+service+`"}`)); err != nil || status/100 != 2 {
		t.Fatalf("register: %d %v %s", status, err, answer)
	}
	stop := gossiper(t, port)
	same := func(want ...string) time.Duration {
		t.Helper()
		return eventually(t, "both have the same list", func() error {
			for _, from := range []string{first.address, second.address, address} {
				var list map[string]struct {
					App string `json:"app_name"`
				}
				answer, err := http.Get("http://" + from + "/registry/list")
				if err != nil {
					return err
				}
				err = json.NewDecoder(answer.Body).Decode(&list)
				answer.Body.Close()
				if err != nil {
					return err
				}
				delete(list, first.address) // it lists itself, too
				if got := slices.Sorted(maps.Keys(list)); !slices.Equal(got, want) {
					return fmt.Errorf("%s has %v, want %v", from, got, want)
				}
			}
			return nil
		})
	}
	both := []string{service, address}
	slices.Sort(both)
	timing.Target(t, "a new program is listed, in rounds of 1 s", same(both...), 3*time.Second)
	stop()
	stop = gossiper(t, port)
	t.Logf("after its restart: %s", same(both...))
	first.stop()
	first.start().awaitReady()
	t.Logf("after a restart of the node: %s", same(both...))
	stop()
}
