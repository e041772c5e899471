package farm

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// Argument is the only argument of a wiki's process. Its [Job] arrives as JSON on standard input, whose end means
// "stop". It prints what erwik serve prints.
const Argument = "__wiki"

// Job tells a process which wiki it is.
type Job struct {
	Settings
	Data   string
	Secret string // that the farm sends in api.FarmHeader

	Common
}

const (
	startTime = time.Minute // that a request waits
	stopTime  = 20 * time.Second
)

// process is one run of a wiki.
type process struct {
	Job
	address string        // set when ready is closed
	ready   chan struct{} // never closed if the start fails
	done    chan struct{}
	stop    context.CancelFunc
	ctx     context.Context // done once it is stopping

	busy int // requests; Farm.mu guards this and used
	used time.Time
}

// start runs a wiki in the background. The caller holds mu.
func (f *Farm) start(s Settings) *process {
	p := &process{Job: Job{s, f.cfg.Dir.Data(s.Host), rand.Text(), f.cfg.Common}, ready: make(chan struct{}), done: make(chan struct{})}
	p.ctx, p.stop = context.WithCancel(f.running.Context())
	f.processes[s.Host], p.used = p, time.Now()
	started := f.running.Go(func(context.Context) {
		err := f.run(p)
		f.mu.Lock()
		defer f.mu.Unlock()
		if p.ctx.Err() == nil {
			f.cfg.Logger.Error("a wiki has ended", "host", s.Host, "err", err)
			f.failed[s.Host] = time.Now()
		}
		p.stop()
		delete(f.processes, s.Host)
		close(p.done)
	})
	if !started { // the farm is closing
		delete(f.processes, s.Host)
		close(p.done)
	}
	return p
}

func (f *Farm) run(p *process) error {
	cmd := exec.CommandContext(p.ctx, f.cfg.Program, Argument)
	stdin, stdinErr := cmd.StdinPipe()
	stdout, stdoutErr := cmd.StdoutPipe()
	if err := errors.Join(stdinErr, stdoutErr); err != nil {
		return err
	}
	cmd.Env, cmd.Stderr, cmd.Cancel, cmd.WaitDelay = []string{}, f.cfg.Log, stdin.Close, stopTime
	if err := cmd.Start(); err != nil {
		return err
	}
	pid := filepath.Join(f.cfg.Dir.folder(p.Host), pidFile)
	defer os.Remove(pid)
	err := errors.Join(json.NewEncoder(stdin).Encode(p.Job), os.WriteFile(pid, fmt.Append(nil, cmd.Process.Pid), 0o600))
	line, _ := bufio.NewReader(stdout).ReadString('\n') // without it, the process has ended
	if address, ok := strings.CutPrefix(strings.TrimSpace(line), "listening on http://"); ok {
		p.address = address
		close(p.ready)
	}
	io.Copy(io.Discard, stdout)
	return errors.Join(err, cmd.Wait())
}
