//go:build nightly

package integration

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestManyServices registers 200 services with 5 instances each on 10 nodes. A change must be everywhere soon, and
// cost little memory. ERWIK_SERVICES sets another number of services.
//
//suite:timing
//suite:nodes
func TestManyServices(t *testing.T) {
	const size, each = 10, 5
	services := testsize.Setting(t, "ERWIK_SERVICES", 200)
	program := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(program.Close)
	var nodes []*harness.Node
	for i := range size {
		n := harness.NewNode(t, fmt.Sprint("n", i))
		n.Level = "warn"
		if i > 0 {
			n.Args = []string{"--join", nodes[0].Address}
		}
		nodes = append(nodes, n.Start().AwaitReady())
	}
	for _, n := range nodes {
		n.AwaitNodes(size)
	}
	before := make([]int, size)
	for i, n := range nodes {
		for range 300 { // so that the heap of the new process has the size that it needs for any work
			if _, _, err := n.Do("GET", "/-/recent", nil, nil); err != nil {
				t.Fatal(err)
			}
		}
		before[i] = n.Memory()
	}
	body := `{"address":"` + strings.TrimPrefix(program.URL, "http://") + `"}`
	put := func(n *harness.Node, service string, id int) {
		if status, answer, err := n.Do("PUT", fmt.Sprintf("/-/api/v1/services/%s/%d", service, id), harness.JSONBody, strings.NewReader(body)); err != nil || status/100 != 2 {
			t.Errorf("register: %d %v %s", status, err, answer)
		}
	}
	var busy sync.WaitGroup
	for i, n := range nodes {
		busy.Go(func() {
			for j := i; j < services*each; j += size {
				put(n, fmt.Sprint("s", j/each), j%each)
			}
		})
	}
	busy.Wait()
	everywhere := func(count, instances int) func() error {
		return func() error {
			for _, n := range nodes {
				var list struct{ Items []struct{ Healthy int } }
				if err := n.Get("services", &list); err != nil {
					return err
				}
				healthy := 0
				for _, s := range list.Items {
					healthy += s.Healthy
				}
				if len(list.Items) != count || healthy != instances {
					return fmt.Errorf("%s has %d services with %d healthy instances", n.Name, len(list.Items), healthy)
				}
			}
			return nil
		}
	}
	t.Logf("all are healthy everywhere after %s", timing.Eventually(t, "all services", everywhere(services, services*each)))
	var times []time.Duration
	for i := range 10 {
		put(nodes[i], fmt.Sprint("new", i), 0)
		times = append(times, timing.Eventually(t, "a new service", everywhere(services+i+1, services*each+i+1)))
	}
	slices.Sort(times)
	timing.Target(t, "a new service is everywhere, median", times[len(times)/2], 1500*time.Millisecond)
	most := 0
	for i, n := range nodes {
		most = max(most, n.Memory()-before[i])
	}
	t.Logf("a node grew by at most %d MiB (bar 15)", most>>20)
	if most > 30<<20*max(1, services/200) {
		t.Error("that is more than twice the bar")
	}
}
