// Package coedittest plays the tab of somebody who writes together, for tests and benchmarks. It keeps only the
// confirmed text, and leaves the mapping of its changes to the host.
package coedittest

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf16"

	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/route"
)

// Browser is how somebody reaches a node.
type Browser struct {
	Client *http.Client
	URL    string
	Header http.Header // may be nil
	Name   string      // counts without a login
}

// Post sends a request below together/, and decodes its response.
func Post[Response any](ctx context.Context, b Browser, path string, request map[string]any) (response Response, err error) {
	body, err := b.open(ctx, path, request)
	if err != nil {
		return response, err
	}
	defer body.Close()
	text, err := io.ReadAll(body)
	if err == nil {
		err = json.Unmarshal(text, &response)
	}
	return response, err
}

func (b Browser) open(ctx context.Context, path string, request map[string]any) (io.ReadCloser, error) {
	text, err := json.Marshal(request)
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, b.URL+route.V1+"together/"+path, bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	maps.Copy(r.Header, b.Header)
	r.Header.Set("Content-Type", "application/json")
	response, err := b.Client.Do(r)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusOK {
		defer response.Body.Close()
		problem, _ := io.ReadAll(response.Body)
		return nil, fmt.Errorf("%s: status %d: %s", path, response.StatusCode, problem)
	}
	return response.Body, nil
}

// Seat is the place of a tab in a session.
type Seat struct{ Ticket, Text string }

// Begin starts a session on the heads of a page, as "Write together" does.
func (b Browser) Begin(ctx context.Context, page string, heads ...string) (*Tab, error) {
	seat, err := Post[Seat](ctx, b, "sessions", map[string]any{"page": page, "name": b.Name, "base": heads})
	return b.Sit(ctx, seat, err)
}

// Join fails until the node has heard of a session with writers.
func (b Browser) Join(ctx context.Context, page string) (*Tab, error) {
	seat, err := Post[Seat](ctx, b, "tabs", map[string]any{"page": page, "name": b.Name})
	return b.Sit(ctx, seat, err)
}

// Sit returns a tab that listens to its node, unless err is set. The caller must close it.
func (b Browser) Sit(ctx context.Context, seat Seat, err error) (*Tab, error) {
	if err != nil {
		return nil, err
	}
	t := &Tab{browser: b, running: task.NewGroup(ctx), state: State{Ticket: seat.Ticket}, text: utf16.Encode([]rune(seat.Text))}
	t.running.Go(t.listen)
	return t, nil
}

// State is what a tab has last heard.
type State struct {
	Ticket, Page, Problem, End string
	Writers                    []struct {
		Name string
		Own  bool
		Head int
	}
	Pause   int // between two changes, in milliseconds
	Entries int `json:"-"` // how many it has heard
}

// Tab is safe for concurrent use.
type Tab struct {
	browser Browser
	running *task.Group
	changed task.Signal

	mu          sync.Mutex
	state       State
	text        []uint16
	broken      error  // why its last stream has ended, or could not be opened
	sent, heard uint64 // the sequence numbers of its last change, and of the last that is confirmed
}

// Close ends the stream, as a closed tab does.
func (t *Tab) Close() { t.running.Close() }

// listen connects again until the node ends the tab's part.
func (t *Tab) listen(ctx context.Context) {
	for ctx.Err() == nil && t.State().End == "" {
		body, err := t.browser.open(ctx, "events", map[string]any{"ticket": t.State().Ticket})
		if err == nil {
			t.read(body)
			body.Close()
		}
		t.mu.Lock()
		t.broken = cmp.Or(err, io.EOF)
		t.mu.Unlock()
		task.Sleep(ctx, time.Second)
	}
}

func (t *Tab) read(body io.Reader) {
	for lines := bufio.NewReader(body); ; {
		line, err := lines.ReadString('\n')
		if err != nil {
			return
		}
		if event, isEvent := strings.CutPrefix(line, "data: "); isEvent && t.hear([]byte(event)) != nil {
			return
		}
	}
}

func (t *Tab) hear(text []byte) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	var event struct {
		State
		Heard []struct {
			Seq     uint64
			Changes [][3]any
		} `json:"entries"`
	}
	event.State = State{Ticket: t.state.Ticket, Entries: t.state.Entries}
	if err := json.Unmarshal(text, &event); err != nil {
		return err
	}
	for _, entry := range event.Heard {
		event.Entries++
		t.heard = max(t.heard, entry.Seq)
		for _, c := range slices.Backward(entry.Changes) {
			t.text = slices.Replace(t.text, int(c[0].(float64)), int(c[1].(float64)), utf16.Encode([]rune(c[2].(string)))...)
		}
	}
	t.state = event.State
	t.changed.Notify()
	return nil
}

// State returns what the tab has last heard.
func (t *Tab) State() State {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.state
}

// Text returns the confirmed text.
func (t *Tab) Text() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(utf16.Decode(t.text))
}

// Await returns when a condition holds. It asks after each event.
func (t *Tab) Await(ctx context.Context, holds func() bool) error {
	for changed := t.changed.Changed(); !holds(); changed = t.changed.Changed() {
		select {
		case <-changed:
		case <-ctx.Done():
			s := t.State()
			t.mu.Lock()
			broken := t.broken
			t.mu.Unlock()
			return fmt.Errorf("%w; the tab has the problem %q, the end %q and the text %.300q; its last stream: %v", ctx.Err(), s.Problem, s.End, t.Text(), broken)
		}
	}
	return nil
}

// repeatAfter is when a change is sent again.
const repeatAfter = 3 * time.Second

// Type inserts words at a place of the confirmed text, or at its end if that is negative. It returns when they are confirmed.
func (t *Tab) Type(ctx context.Context, at int, words string) error {
	return t.Replace(ctx, at, 0, words)
}

// Replace is [Tab.Type] over so many UTF-16 units.
func (t *Tab) Replace(ctx context.Context, at, length int, words string) error {
	if err := t.Await(ctx, func() bool { return len(t.State().Writers) > 0 }); err != nil {
		return err
	}
	t.mu.Lock()
	if at < 0 {
		at = len(t.text)
	}
	t.sent++
	seq := t.sent
	request := map[string]any{"ticket": t.state.Ticket, "seq": seq, "changes": [][3]any{{at, at + length, words}}}
	t.mu.Unlock()
	isConfirmed := func() bool {
		t.mu.Lock()
		defer t.mu.Unlock()
		return t.heard >= seq
	}
	for {
		if _, err := Post[struct{}](ctx, t.browser, "changes", request); err != nil {
			return err
		}
		waiting, cancel := context.WithTimeout(ctx, repeatAfter)
		err := t.Await(waiting, isConfirmed)
		cancel()
		if err == nil || ctx.Err() != nil || t.State().End != "" {
			return err
		}
	}
}

// Command returns the problem of a command, such as "save", or "".
func (t *Tab) Command(ctx context.Context, name string) (string, error) {
	outcome, err := Post[struct{ Problem string }](ctx, t.browser, "commands", map[string]any{"ticket": t.State().Ticket, "command": name})
	return outcome.Problem, err
}

// Rescue has the node save the confirmed text with some unconfirmed words at its end. The seat is nil without a session.
func (t *Tab) Rescue(ctx context.Context, unconfirmed string) (*Seat, error) {
	request := map[string]any{"ticket": t.State().Ticket, "text": t.Text() + unconfirmed}
	t.mu.Lock()
	if unconfirmed != "" {
		request["seq"] = t.sent + 1
	}
	t.mu.Unlock()
	rescued, err := Post[struct{ Seat *Seat }](ctx, t.browser, "drafts", request)
	return rescued.Seat, err
}
