//go:build unix

package integration

import (
	"context"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// visitor keeps trying to read closed pages at all addresses of a drill, without a login.
type visitor struct {
	t        *testing.T
	visiting sync.WaitGroup
	stops    map[string]context.CancelFunc // by address
	refusals atomic.Int64
}

const visitEvery = 150 * time.Millisecond

func newVisitor(t *testing.T) *visitor {
	v := &visitor{t: t, stops: map[string]context.CancelFunc{}}
	t.Cleanup(v.visiting.Wait)
	return v
}

// visit polls an address until leave, or the end of the test.
func (v *visitor) visit(address string) {
	if v.stops[address] != nil {
		return
	}
	ctx, stop := context.WithCancel(v.t.Context())
	v.stops[address] = stop
	v.visiting.Go(func() { v.poll(ctx, address) })
}

func (v *visitor) leave(address string) { v.stops[address]() }

func (v *visitor) poll(ctx context.Context, address string) {
	paths := []string{"/" + firstPage + ".md", "/-/api/v1/pages/" + firstPage, "/" + firstPage, "/-/api/v1/search?q=week"}
	client := &http.Client{Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	tick := time.NewTicker(visitEvery)
	defer tick.Stop()
	for i := 0; ; i++ {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		url := "http://" + address + paths[i%len(paths)]
		body, answered := v.read(ctx, client, url)
		if strings.Contains(body, closedWord) {
			v.t.Errorf("%s: a visitor has read %s: %.300s", time.Now().Format("15:04:05.000"), url, body)
			return
		}
		if answered {
			v.refusals.Add(1)
		}
	}
}

func (v *visitor) read(ctx context.Context, client *http.Client, url string) (body string, answered bool) {
	request, err := http.NewRequestWithContext(ctx, "GET", url, nil)
	if err != nil {
		v.t.Error(err)
		return "", false
	}
	response, err := client.Do(request)
	if err != nil {
		return "", false
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body) // a part counts, too
	return string(text), true
}
