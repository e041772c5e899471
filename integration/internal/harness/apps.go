package harness

import (
	"fmt"
	"net"
	"testing"
)

// reporter is an app that responds with the method and the headers of a request, notes in /seen who has called which path,
// lets other origins read everything, and keeps WebSockets open. /slow never responds.
const reporter = `
import base64, hashlib, http.server, os, time
seen = []
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        seen.append("%s:%s" % (self.headers["Remote-User"], self.path))
        if self.path == "/slow": time.sleep(3600)
        if self.headers["Upgrade"]: return self.hold_socket()
        text = " ".join(seen) if self.path == "/seen" else "%s %s\n%s" % (self.command, self.path, self.headers)
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.send_header("Set-Cookie", "own=1")
        self.send_header("Set-Cookie", "erwik_app=planted")
        self.send_header("Set-Cookie", "__Host-erwik_app=planted; Secure; Path=/")
        self.send_header("Referrer-Policy", "no-referrer")
        self.send_header("Access-Control-Allow-Origin", self.headers.get("Origin", "*"))
        self.send_header("Access-Control-Allow-Credentials", "true")
        self.end_headers()
        self.wfile.write(("<pre>" + text).encode())
    do_POST = do_GET
    def hold_socket(self):
        key = self.headers.get("Sec-WebSocket-Key", "") + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
        accept = base64.b64encode(hashlib.sha1(key.encode()).digest())
        self.wfile.write(b"HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: %s\r\n\r\n" % accept)
        self.rfile.read()
    def log_message(*_): pass
http.server.ThreadingHTTPServer((os.environ.get("BIND", "127.0.0.1"), int(os.environ["PORT"])), Handler).serve_forever()
`

// RunReporter returns the arguments that deploy reporter under a name.
func RunReporter(t testing.TB, name string, flags ...string) []string {
	source := SourceDir(t, "app.py", reporter)
	return append([]string{"run", source, "--name", name, "--driver", "process", "--command", "python3 app.py", "--max", "1"}, flags...)
}

// Domain has the wiki and the apps of a test as sibling names. Browsers resolve them to loopback themselves.
const Domain = "team.localhost"

// AppHosts starts the nodes e1 and e2, which host processes and scripts, and have the wiki at the name wiki in a domain.
func AppHosts(t testing.TB, domain string) (e1, e2 *Node) {
	t.Helper()
	start := func(name string, args ...string) *Node {
		n := NewNode(t, name, append(args, "--runtime", "process,js", "--runtime-cache", Cached(t, "runtime"))...)
		n.Address = "127.0.0.1:" + FreePort(t)
		return n.Start("--url", "http://"+n.HostIn(domain, "wiki")).AwaitReady()
	}
	e1 = start("e1")
	e2 = start("e2", "--join", e1.Address)
	e1.AwaitNodes(2)
	e2.AwaitNodes(2)
	return e1, e2
}

// Host returns a name in [Domain], with the node's port.
func (n *Node) Host(name string) string { return n.HostIn(Domain, name) }

// HostIn is [Node.Host] for any domain.
func (n *Node) HostIn(domain, name string) string {
	_, port, _ := net.SplitHostPort(n.Address) // Start has listened there
	return fmt.Sprintf("%s.%s:%s", name, domain, port)
}
