//go:build network || compat

package compat

import (
	"errors"
	"strings"

	"github.com/erwik/erwik/integration/internal/harness"
)

// folderProcfile serves its mount, but only if that is a real folder.
const folderProcfile = `release: echo once >>data/note
web: test ! -L data && exec python3 -m http.server -b 127.0.0.1 $PORT
`

// greeter sends each caller the empty settings with which a server begins HTTP/2. So it is healthy only under h2c.
const greeter = `
import os, socketserver
class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        self.wfile.write(bytes([0, 0, 0, 4, 0, 0, 0, 0, 0]))
        self.rfile.read()
socketserver.ThreadingTCPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
`

// deployNewerServices deploys the two kinds of service that need data format 8.
func deployNewerServices(n *harness.Node) {
	run := []string{"run", "--driver", "process", "--prefer", "node=e1", "--yes"}
	n.AsOperator(append(run, harness.SourceDir(n.T, "Procfile", folderProcfile), "--name", "folder", "--mount", "data")...)
	n.AsOperator(append(run, harness.SourceDir(n.T, "app.py", greeter), "--name", "greeter", "--command", "python3 app.py", "--protocol", "h2c")...)
}

func (f *features) checkNewerServices(n *harness.Node) error {
	if !f.Options.NewerServices {
		return nil
	}
	instances := n.Exchange(f.Admin, "GET", "services/greeter", "")
	return errors.Join(
		harness.Same(n.Exchange(f.Ann, "GET", "/-/call/folder/data/note", ""), "200 once\n"),
		harness.Holds(instances, `"protocol":"h2c"`),
		harness.Holds(instances, `"state":"passing"`),
	)
}

// deployWithLayout deploys a service that runs only if its mount is a link. Nothing in its source asks for that.
func deployWithLayout(n *harness.Node) {
	source := harness.SourceDir(n.T, "Procfile", strings.Replace(folderProcfile, "! -L", "-L", 1))
	n.AsOperator("run", source, "--name", "linked", "--driver", "process", "--mount", "data", "--layout", "data-dir", "--prefer", "node=e1", "--yes")
}

func (f *features) checkLayout(n *harness.Node) error {
	if !f.Options.Layout {
		return nil
	}
	return harness.Same(n.Exchange(f.Ann, "GET", "/-/call/linked/data/note", ""), "200 once\n")
}
