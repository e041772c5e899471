//go:build network

package network

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// This file has the part of TestChaos that writes to services with volumes. One volume is on e3, whose restore takes
// it back to the backup. The other is on e4, behind NAT, and may lose nothing.

// ledger appends the body of each POST to a file in its volume, and syncs that before it responds. It notes if
// another program has the volume too.
const ledger = `
import fcntl, http.server, json, os
os.chdir(os.environ["DATA_DIR"])
entries = open("entries", "ab", buffering=0)
try: fcntl.flock(entries, fcntl.LOCK_EX | fcntl.LOCK_NB)
except BlockingIOError: entries.write(b"second-program\n")
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        with open("entries") as stored: self.respond(stored.read().split())
    def do_POST(self):
        length = int(self.headers["Content-Length"])
        entry = self.rfile.read(length)
        if len(entry) < length: return
        entries.write(entry + b"\n")
        os.fsync(entries.fileno())
        self.respond([])
    def respond(self, stored):
        body = json.dumps({"dir": os.environ["DATA_DIR"], "version": os.environ["V"], "entries": stored}).encode()
        self.send_response(200)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)
    def log_message(*_): pass
http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
`

// ledgerState is the response of a ledger.
type ledgerState struct {
	Dir, Version string
	Entries      []string
}

const firstVersion = "first"

func (c *chaos) volumeHosts() []*harness.Node { return []*harness.Node{c.nodes[2], c.nodes[3]} }

func ledgerOn(host *harness.Node) string { return "ledger-" + host.Name }

// deployVolumes starts the ledgers, and gives each an entry for the backup.
func (c *chaos) deployVolumes() {
	source := harness.SourceDir(c.T, "app.py", ledger)
	for i, host := range c.volumeHosts() {
		timing.Eventually(c.T, host.Name+" gets the volume", func() error {
			out, err := c.command(host, harness.Binary(), "run", source, "--name", ledgerOn(host), "--driver=process", "--command=exec python3 app.py",
				"--volume", "--prefer=node="+host.Name, "--env=V="+firstVersion, "--owner=bob", "--yes")
			return errors.Join(err, harness.Holds(out, "is ready"))
		})
		o := operation{kind: "write", number: -1 - i, node: host, volume: host, backedUp: true}
		timing.Eventually(c.T, "the ledger responds", func() error {
			_, err := c.callLedger(host, host, "GET", "")
			return err
		})
		_, err := c.callLedger(host, host, "POST", o.name())
		harness.NoError(c.T, err)
		c.record(o)
	}
}

var errOtherVolume = errors.New("the response comes from another directory than the volume")

// callLedger asks a node for the ledger whose volume is on a host.
func (c *chaos) callLedger(n, host *harness.Node, method, entry string) (state ledgerState, err error) {
	_, body, err := c.request(n, c.token, method, "/-/call/"+ledgerOn(host)+"/", entry)
	if err != nil {
		return state, err
	}
	if err := json.Unmarshal([]byte(body), &state); err != nil {
		return state, err
	}
	if state.Dir != host.Dir+"/volumes/"+ledgerOn(host) {
		return state, fmt.Errorf("%w: %s", errOtherVolume, state.Dir)
	}
	return state, nil
}

func (c *chaos) write(o *operation) error {
	o.volume = c.volumeHosts()[o.number%2]
	_, err := c.callLedger(o.node, o.volume, "POST", o.name())
	if errors.Is(err, errOtherVolume) {
		o.broken = err
	}
	return err
}

// upgrade makes a ledger hand its volume to a new version.
func (c *chaos) upgrade(o *operation) error {
	_, err := c.command(o.node, harness.Binary(), "redeploy", ledgerOn(c.volumeHosts()[o.number%2]), "--env=V="+o.name())
	return err
}

// volumesKeepWrites checks that each ledger has its acknowledged writes, in their order. It may have other writes
// that were sent to it, but none twice.
func (c *chaos) volumesKeepWrites(n *harness.Node, all []operation) error {
	for _, host := range c.volumeHosts() {
		state, err := c.callLedger(n, host, "GET", "")
		if err != nil {
			return err
		}
		sent := slices.DeleteFunc(slices.Clone(all), func(o operation) bool { return o.volume != host })
		if err := checkEntries(state.Entries, sent); err != nil {
			return fmt.Errorf("the volume on %s: %w", host.Name, err)
		}
	}
	return nil
}

func checkEntries(entries []string, sent []operation) error {
	places := make(map[string]int)
	for at, entry := range entries {
		if _, repeated := places[entry]; repeated {
			return fmt.Errorf("it has %s twice", entry)
		}
		places[entry] = at
	}
	last := -1
	for _, o := range sent {
		at, found := places[o.name()]
		delete(places, o.name())
		switch {
		case o.broken != nil:
			return fmt.Errorf("%v: %w", o, o.broken)
		case !o.promised():
		case !found:
			return fmt.Errorf("%v is lost", o)
		case at < last:
			return fmt.Errorf("%v is before an earlier write", o)
		default:
			last = at
		}
	}
	if len(places) > 0 {
		return fmt.Errorf("it has entries that nobody has sent: %v", places)
	}
	return nil
}

// upgradesHaveArrived checks that a ledger no longer runs its first version after an acknowledged upgrade. Any
// upgrade may have won, because their nodes need not have known of one another.
func (c *chaos) upgradesHaveArrived(n *harness.Node, all []operation) error {
	for i, host := range c.volumeHosts() {
		state, err := c.callLedger(n, host, "GET", "")
		if err != nil {
			return err
		}
		upgraded := slices.ContainsFunc(all, func(o operation) bool { return o.number%2 == i && o.promised() })
		if upgraded && !strings.HasPrefix(state.Version, "upgrade") {
			return fmt.Errorf("%s still runs the version %q", ledgerOn(host), state.Version)
		}
	}
	return nil
}
