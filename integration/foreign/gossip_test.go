//go:build foreign

package foreign

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// gossiper starts a program that knows nothing of erwik but its gossip interface.
func gossiper(t *testing.T, port string, known ...string) (stop func()) {
	t.Helper()
	return harness.StartProgram(t, exec.Command("/usr/bin/python3", append([]string{"testdata/gossip.py", port}, known...)...))
}

// TestGossip: a mesh and a program outside of it end with the same list, also after restarts.
//
//suite:timing
func TestGossip(t *testing.T) {
	t.Parallel()
	port := harness.FreePort(t)
	address := "127.0.0.1:" + port
	first := harness.NewNode(t, "e1", "--registry-peer", address, "--gossip-interval", "1s").Start().AwaitReady()
	second := harness.NewNode(t, "e2", "--join", first.Address).Start().AwaitReady()
	program := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(program.Close)
	service := strings.TrimPrefix(program.URL, "http://")
	if status, answer, err := second.Do("PUT", "/-/api/v1/services/echo/one", harness.JSONBody, strings.NewReader(`{"address":"`+service+`"}`)); err != nil || status/100 != 2 {
		t.Fatalf("register: %d %v %s", status, err, answer)
	}
	stop := gossiper(t, port)
	same := func(want ...string) time.Duration {
		t.Helper()
		return timing.Eventually(t, "both have the same list", func() error {
			for _, from := range []string{first.Address, second.Address, address} {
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
				delete(list, first.Address) // it lists itself, too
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
	first.Stop()
	first.Start().AwaitReady()
	t.Logf("after a restart of the node: %s", same(both...))
	stop()
}
