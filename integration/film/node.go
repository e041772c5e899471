package main

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// node is a running erwik.
type node struct {
	erwik, dir, name string
	join, address    string
	process          *exec.Cmd
}

// start runs the node, at the same address as before, and waits until it is ready.
func (n *node) start() error {
	listen := n.address
	if listen == "" {
		listen = "127.0.0.1:0"
	}
	args := []string{"serve", "--listen", listen, "--data", filepath.Join(n.dir, n.name), "--name", n.name, "--site", "Bike shop", "--log-level", "error"}
	args = append(args, "--runtime", "js")
	if n.join != "" {
		args = append(args, "--join", n.join)
	}
	n.process = exec.Command(n.erwik, args...)
	n.process.Env = append(os.Environ(), "ERWIK_SECRET=a secret for the film only")
	lines, err := n.process.StdoutPipe()
	if err != nil {
		return err
	}
	if err := n.process.Start(); err != nil {
		return err
	}
	for read := bufio.NewScanner(lines); read.Scan(); {
		if address, ok := strings.CutPrefix(read.Text(), "listening on http://"); ok {
			n.address = address
		}
		if strings.HasPrefix(read.Text(), "ready ") {
			return nil
		}
	}
	return fmt.Errorf("node %s ended", n.name)
}

func (n *node) kill() {
	_ = n.process.Process.Kill() // it may have ended
	_ = n.process.Wait()
}

func (n *node) stop() {
	if n.process != nil && n.process.ProcessState == nil {
		n.kill()
	}
}

// operate runs a command as the operator of the node.
func (n *node) operate(args ...string) error {
	command := exec.Command(n.erwik, append(args, "--node", "http://"+n.address, "--data", filepath.Join(n.dir, n.name))...)
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("erwik %s: %w: %s", strings.Join(args, " "), err, strings.TrimSpace(string(output)))
	}
	return nil
}
