package harness

import (
	"bufio"
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"time"
)

// Watch follows the node's events; each "commit" is sent to the channel.
func (n *Node) Watch() <-chan CommitEvent {
	n.T.Helper()
	arrivals, stop := n.WatchUntil()
	n.T.Cleanup(stop)
	return arrivals
}

// WatchUntil is Watch until stop is called.
func (n *Node) WatchUntil() (events <-chan CommitEvent, stop func()) {
	n.T.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	r, err := http.NewRequestWithContext(ctx, "GET", "http://"+n.Address+"/-/api/v1/events", nil)
	if err != nil {
		n.T.Fatal(err)
	}
	response, err := n.Client.Do(r)
	if err != nil {
		n.T.Fatal(err)
	}
	arrivals := make(chan CommitEvent, 65536)
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer response.Body.Close()
		lines := bufio.NewScanner(response.Body)
		lines.Buffer(nil, 1<<20)
		for lines.Scan() {
			at := time.Now()
			data, found := strings.CutPrefix(lines.Text(), "data: ")
			var e CommitEvent
			if found && json.Unmarshal([]byte(data), &e) == nil && e.Type == "commit" {
				e.At = at
				arrivals <- e
			}
		}
	}()
	return arrivals, func() { cancel(); <-done }
}

// CommitEvent is a commit as the stream of events tells of it.
type CommitEvent struct {
	Type string
	Args struct {
		Log, Checksum, Page string
		Sequence            uint64
	}
	Exclude []string
	At      time.Time
}
