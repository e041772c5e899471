package node

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/lib/timing"
)

// BenchmarkSave measures the time of a save on one of three nodes, at 50 saves a second: while the three agree on the
// branch main, and after that has stopped.
func BenchmarkSave(b *testing.B) {
	nodes, url := openThree(b)
	b.Run("quorum", func(b *testing.B) { savePages(b, url) })
	for _, n := range nodes {
		if err := n.closeGit(); err != nil {
			b.Error(err)
		}
	}
	b.Run("none", func(b *testing.B) { savePages(b, url) })
}

// openThree opens three nodes and waits until all of them vote. It returns the URL of the leader.
func openThree(b *testing.B) (nodes []*Node, leader string) {
	urls := map[string]string{}
	secret, join := cluster.NewSecret(), []string(nil)
	for i := range 3 {
		n := start(b, Config{Name: fmt.Sprint("e", i+1), Secret: secret, Join: join})
		nodes, join, urls[n.cfg.Name] = append(nodes, n), []string{n.Addr().String()}, "http://"+n.Addr().String()
	}
	timing.Until(b, "all three nodes vote", func() bool {
		s := nodes[0].gitStatus()
		leader = urls[s.Leader]
		return len(s.Voters) == 3 && s.Leader != ""
	})
	return nodes, leader
}

func savePages(b *testing.B, url string) {
	body := `{"text":"` + strings.Repeat(`a line of a page that a user edits\n`, 110) + `"}`
	next := time.NewTicker(20 * time.Millisecond)
	defer next.Stop()
	var times []time.Duration
	for b.Loop() {
		<-next.C
		begin := time.Now()
		r, err := http.NewRequest(http.MethodPut, fmt.Sprintf("%s/-/api/v1/pages/%s-%d", url, b.Name(), begin.UnixNano()), strings.NewReader(body))
		if err != nil {
			b.Fatal(err)
		}
		r.Header.Set("Content-Type", "application/json")
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			b.Fatal(err)
		}
		io.Copy(io.Discard, answer.Body)
		answer.Body.Close()
		if answer.StatusCode != http.StatusCreated {
			b.Fatal(answer.Status)
		}
		times = append(times, time.Since(begin))
	}
	slices.Sort(times)
	b.ReportMetric(0, "ns/op") // it would contain the pauses
	b.ReportMetric(float64(times[len(times)/2].Microseconds())/1000, "ms-median")
	b.ReportMetric(float64(times[len(times)*99/100].Microseconds())/1000, "ms-p99")
}
