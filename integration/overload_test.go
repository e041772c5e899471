package integration

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestOverload: more savers than there is room for. Each answer is a save that is
// kept or a refusal that says when to come again; views and health go on; when it
// is over everybody gets in.
func TestOverload(t *testing.T) {
	a := harness.NewNode(t, "e1", "--log-level", "warn").Start().AwaitReady()
	a.Put("Seen", "text")
	text := strings.Repeat("many words ", 100)
	var mu sync.Mutex
	kept, refused, wrong := 0, 0, ""
	var wg sync.WaitGroup
	deadline := time.Now().Add(timing.Patience)
	more := func() bool {
		mu.Lock()
		defer mu.Unlock()
		return (kept < 2000 || refused < 100) && wrong == "" && time.Now().Before(deadline)
	}
	for client := range 1600 {
		wg.Go(func() {
			conn, err := net.DialTimeout("tcp", a.Address, timing.Patience)
			if err != nil {
				mu.Lock()
				wrong = err.Error()
				mu.Unlock()
				return
			}
			defer conn.Close()
			in := bufio.NewReader(conn)
			for i := 0; more(); i++ {
				body, _ := json.Marshal(map[string]any{"text": fmt.Sprint(i, text), "author": "Ann", "base": []string{"current"}})
				fmt.Fprintf(conn, "PUT /-/api/v1/pages/P-%d-%d HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", client, i, len(body), body)
				answer, err := http.ReadResponse(in, nil)
				if err != nil {
					mu.Lock()
					wrong = err.Error()
					mu.Unlock()
					return
				}
				said, _ := io.ReadAll(answer.Body)
				answer.Body.Close()
				mu.Lock()
				switch {
				case answer.StatusCode == 201:
					kept++
				case (answer.StatusCode == 503 || answer.StatusCode == 429) && answer.Header.Get("Retry-After") != "" && bytes.Contains(said, []byte(`"code":"busy"`)):
					refused++
				default:
					wrong = fmt.Sprintf("status %d: %.200s", answer.StatusCode, said)
				}
				mu.Unlock()
			}
		})
	}
	for more() {
		for _, path := range []string{"/Seen", "/-/healthz", "/-/readyz", "/-/api/v1/status"} {
			if status, _, err := a.Do("GET", path, nil, nil); err != nil || status != 200 {
				t.Errorf("GET %s: %d, %v", path, status, err)
			}
		}
	}
	wg.Wait()
	t.Logf("%d saves kept, %d refused", kept, refused)
	if wrong != "" || kept == 0 || refused == 0 {
		t.Errorf("%d kept, %d refused, wrong: %s", kept, refused, wrong)
	}
	all, err := metricFamilies(a)
	if err != nil {
		t.Fatal(err)
	}
	if pages, _ := value(all, "erwik_pages"); int(pages) != kept+1 {
		t.Errorf("%d saves were acknowledged, %v pages are here", kept, pages-1)
	}
	if counted, _ := value(all, "erwik_refused_total", "class", "saves", "reason", "full"); int(counted) != refused {
		t.Errorf("%d refusals were seen, %v counted", refused, counted)
	}
	if _, _, err := a.Put("After", "text"); err != nil {
		t.Error(err)
	}
}

// TestMemoryOfLargeConflicts has many people edit the largest page on an old revision,
// half of them on the same line. Each gets a save, a conflict with all texts, or a time
// to retry, and the node stays within its memory.
func TestMemoryOfLargeConflicts(t *testing.T) {
	const most = 512 << 20
	const queueTime = 4 * timing.Patience // the last saver waits for the merges of all others
	savers := testsize.Pick(t, 20, 160)
	a := harness.NewNode(t, "e1", "--log-level", "warn").Start().AwaitReady()
	lines := make([]string, 16_000)
	for i := range lines {
		lines[i] = fmt.Sprintf("line %05d %s", i, strings.Repeat("x", 50))
	}
	edited := func(i int) string {
		mine := slices.Clone(lines)
		if mine[100*i] = fmt.Sprintf("saver %d", i); i%2 == 1 {
			mine[50] = mine[100*i]
		}
		return strings.Join(mine, "\n")
	}
	base := a.MustPut("Large", strings.Join(lines, "\n"))
	a.MustPut("Large", edited(1), base.Commit)

	var mu sync.Mutex
	var kept []int
	conflicts, refused, cutOff, wrong := 0, 0, 0, ""
	var wg sync.WaitGroup
	for i := 2; i < savers; i++ {
		wg.Go(func() {
			body, _ := json.Marshal(map[string]any{"text": edited(i), "author": "Ann", "base": []string{base.Commit}})
			status, said, err := a.DoWithin(queueTime, "PUT", "/-/api/v1/pages/Large", harness.JSONBody, bytes.NewReader(body))
			mu.Lock()
			defer mu.Unlock()
			switch {
			case err == nil && status == 200:
				kept = append(kept, i)
			case err == nil && status == 409 && i%2 == 1 && bytes.Contains(said, []byte(`"code":"conflict"`)) && len(said) > 3<<20:
				conflicts++
			case err == nil && (status == 503 || status == 409) && bytes.Contains(said, []byte(`"code":"busy"`)):
				refused++
			case isWriteError(err) && cutOff < savers/10: // a starved client can miss the deadlines for its header and its rest
				cutOff++
			default:
				wrong = fmt.Sprintf("saver %d: status %d, %v, %d bytes: %.200s", i, status, err, len(said), said)
			}
		})
	}
	done := make(chan struct{})
	go func() { wg.Wait(); close(done) }()
	highest, look := 0, time.NewTicker(20*time.Millisecond)
	defer look.Stop()
	for waiting := true; waiting; {
		select {
		case <-done:
			waiting = false
		case <-look.C:
			highest = max(highest, a.Memory())
		}
	}
	t.Logf("%d merged, %d conflicted, %d refused, %d cut off; %d MiB", len(kept), conflicts, refused, cutOff, highest>>20)
	if wrong != "" || len(kept) == 0 || conflicts == 0 {
		t.Errorf("%d merged, %d conflicted, %d refused; wrong: %s", len(kept), conflicts, refused, wrong)
	}
	if highest > most {
		t.Errorf("%d MiB of memory, at most %d", highest>>20, most>>20)
	}
	now, err := a.Page("Large")
	if err != nil {
		t.Fatal(err)
	}
	for _, i := range kept {
		if !strings.Contains(now.Text, fmt.Sprintf("saver %d\n", i)) {
			t.Errorf("the save of %d was acknowledged and is not there", i)
		}
	}
	if _, _, err := a.Put("After", "text"); err != nil {
		t.Error(err)
	}
}

// isWriteError reports whether a connection was closed before the whole request was sent.
func isWriteError(err error) bool {
	op, found := errors.AsType[*net.OpError](err)
	return found && op.Op == "write"
}
