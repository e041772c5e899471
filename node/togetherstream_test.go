package node

import (
	"fmt"
	"maps"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/erwik/erwik/internal/route"
)

// busyStream is the response of a stream that is held up in sending its first event.
type busyStream struct {
	*httptest.ResponseRecorder
	meanwhile func()
}

func (w busyStream) Flush() { w.meanwhile() }

// TestBusyStreamTellsRemovedWriter: a node cancels all streams of a removed user. One that was busy at that moment
// must still say why it ends, and must send no key from after the removal.
func TestBusyStreamTellsRemovedWriter(t *testing.T) {
	for title, remove := range map[string]func(operator caller){
		"by a rule":     func(operator caller) { operator.restrict("Team", "ann", "ann") },
		"by removal":    func(operator caller) { operator.want(204, "DELETE", "users/bob", "") },
		"by a new role": func(operator caller) { operator.want(200, "PATCH", "users/bob", `{"role": "reader"}`) },
	} {
		for place, at := range map[string]int{"at the host": 0, "at another node": 1} {
			t.Run(title+" "+place, func(t *testing.T) {
				inBubble(t, func(t *testing.T) {
					m := newMeeting(t, "one")
					bob := m.bobUser.at(m.nodes[at])
					tab := bob.join("Team/Notes")
					tab.Close()
					synctest.Wait()

					body := fmt.Sprintf(`{"ticket": %q}`, tab.State().Ticket)
					request := httptest.NewRequestWithContext(t.Context(), "POST", "http://localhost"+route.V1+"together/events", strings.NewReader(body))
					maps.Copy(request.Header, bob.header)
					request.Header.Set("Content-Type", "application/json")
					stream := busyStream{httptest.NewRecorder(), sync.OnceFunc(func() {
						remove(m.nodes[0])
						m.ann.write(-1, " secret")
						awaitSameLogs(m.nodes...)
						synctest.Wait() // the node has now drawn all conclusions
					})}
					bob.node.wiki.ServeHTTP(stream, request)

					const last = `data: {"end":"forbidden"}` + "\n\n"
					if got := stream.Body.String(); !strings.HasSuffix(got, last) || strings.Contains(got, "secret") {
						t.Errorf("the stream is %q, want it to end with %q, and without the secret", got, last)
					}
				})
			})
		}
	}
}
