package harness

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/lib/timing"
)

const sharedSecret = "erws1.tests7tests7tests7tests7" // as `erwik token secret` prints it

// Node is one erwik process and its data directory.
type Node struct {
	T         testing.TB
	Name      string
	Dir       string
	Namespace string // network namespace; "" = this one
	Args      []string
	Env       []string
	Cmd       *exec.Cmd
	Address   string // HOST:PORT that the node listens on
	Client    *http.Client
	ready     chan struct{} // closed by the ready line
	Ended     chan struct{} // closed when the process has
	Log       *Tail
	Level     string // of its log
	Binary    string // of an earlier release; "" = the one under test
}

// Executable returns the path of the binary that the node runs.
func (n *Node) Executable() string { return cmp.Or(n.Binary, Binary()) }

// NewNode describes a node; Start runs it.
func NewNode(t testing.TB, name string, args ...string) *Node {
	t.Helper()
	return &Node{T: t, Name: name, Dir: filepath.Join(t.TempDir(), name), Args: args,
		Env: []string{"ERWIK_SECRET=" + sharedSecret}, Log: &Tail{}, Level: "debug",
		Client: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}}
}

// Start runs the process and waits until it listens. A second start uses the
// same address.
func (n *Node) Start(args ...string) *Node {
	n.T.Helper()
	NoError(n.T, n.TryStart(args...))
	return n
}

// TryStart is Start for a node that may refuse.
func (n *Node) TryStart(args ...string) error {
	n.T.Helper()
	if n.Address == "" {
		n.Address = "127.0.0.1:" + FreePort(n.T)
	}
	serve := []string{n.Executable(), "serve", "--listen", n.Address, "--data", n.Dir, "--name", n.Name, "--log-level", n.Level}
	n.Cmd = n.program(context.Background(), slices.Concat(serve, n.Args, args)...)
	n.Cmd.Env = append(os.Environ(), n.Env...)
	n.Cmd.Stderr = n.Log
	n.Cmd.SysProcAttr = DieWithParent()
	out, err := n.Cmd.StdoutPipe()
	if err != nil {
		n.T.Fatal(err)
	}
	if err := n.Cmd.Start(); err != nil {
		n.T.Fatal(err)
	}
	n.ready, n.Ended = make(chan struct{}), make(chan struct{})
	listening := make(chan string, 1)
	go n.follow(out, listening, n.ready, n.Ended, n.Cmd)
	n.T.Cleanup(n.Kill)
	select {
	case a := <-listening:
		n.Address = a
	case <-n.Ended:
		return fmt.Errorf("%s ended: %s", n.Name, n.Log)
	case <-time.After(timing.Patience):
		n.T.Fatalf("%s does not listen: %s", n.Name, n.Log)
	}
	return nil
}

func (n *Node) follow(out io.Reader, listening chan<- string, ready, ended chan struct{}, cmd *exec.Cmd) {
	lines := bufio.NewScanner(out)
	for lines.Scan() {
		if a, found := strings.CutPrefix(lines.Text(), "listening on http://"); found {
			listening <- a
		}
		if strings.HasPrefix(lines.Text(), "ready node=") {
			close(ready)
		}
	}
	cmd.Wait()
	close(ended)
}

// AwaitReady waits for the ready line.
func (n *Node) AwaitReady() *Node {
	n.T.Helper()
	select {
	case <-n.ready:
	case <-n.Ended:
		n.T.Fatalf("%s ended: %s", n.Name, n.Log)
	case <-time.After(timing.Patience):
		n.T.Fatalf("%s is not ready: %s", n.Name, n.Log)
	}
	return n
}

// Kill is kill -9, and waits for the end.
func (n *Node) Kill() { n.signal(syscall.SIGKILL) }

// Stop is SIGTERM, and waits for the end.
func (n *Node) Stop() {
	n.T.Helper()
	n.signal(syscall.SIGTERM)
}

func (n *Node) signal(s syscall.Signal) {
	if n.Cmd == nil {
		return
	}
	n.Cmd.Process.Signal(s)
	select {
	case <-n.Ended:
	case <-time.After(timing.Patience):
		n.T.Errorf("%s does not end after %v: %s", n.Name, s, n.Log)
		n.Cmd.Process.Kill()
	}
	n.Client.CloseIdleConnections()
}

// LoseDisk stops a node, and gives it an empty data directory.
func (n *Node) LoseDisk() *Node {
	n.Stop()
	n.Dir += "-empty"
	return n
}

// Mesh starts nodes that form one mesh; each joins the one before it.
func Mesh(t testing.TB, names ...string) []*Node {
	t.Helper()
	var all []*Node
	for i, name := range names {
		n := NewNode(t, name)
		if i > 0 {
			n.Args = []string{"--join", all[i-1].Address}
		}
		all = append(all, n.Start().AwaitReady())
	}
	for _, n := range all {
		n.AwaitNodes(len(names))
	}
	return all
}
