//go:build foreign

package foreign

import (
	"bufio"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// streamer serves an endless response, and needs a moment to end.
const streamer = `
import http.server, os, signal, time
def finish(*_): time.sleep(0.2); print("saved", flush=True); os._exit(0)
signal.signal(signal.SIGTERM, finish)
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200); self.end_headers()
        while True: self.wfile.write(b"tick\n"); time.sleep(0.1)
http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
`

// TestRuntimeStop: ps lists what drains after a stop, and another node can end it.
func TestRuntimeStop(t *testing.T) {
	t.Parallel()
	e1 := harness.HostMesh(t, "", "process")[0]
	source := harness.SourceDir(t, "app.py", streamer)
	out := e1.MustOperate("run", source, "--name", "feed", "--driver", "process", "--command", "python3 app.py", "--grace", "1m")
	harness.NoError(t, harness.Holds(out, "saved")) // by the trial
	response, err := http.Get("http://" + e1.Address + "/-/call/feed/")
	harness.NoError(t, err)
	defer response.Body.Close()
	first, err := bufio.NewReader(response.Body).ReadString('\n')
	harness.NoError(t, err, harness.Holds(first, "tick"))

	e1.MustOperate("stop", "feed")
	e1.AwaitOutput("draining", "ps")
	e1.MustOperate("stop", "feed", "--now")
	io.Copy(io.Discard, response.Body)
	e1.AwaitOutput("nothing is deployed", "ps")
	if log := e1.MustOperate("logs", "feed"); strings.Count(log, "saved") != 2 {
		t.Errorf("the instance has not handled SIGTERM:\n%s", log)
	}
	e1.WantRefusal("no service", "stop", "feed", "--now")
}
