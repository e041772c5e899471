// Package child starts erwik's own binary as a child process that does one job. The child inherits no environment,
// and it ends, with all that it has started, when the node stops it or dies. Package guest is its main function.
package child

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"time"

	"github.com/erwik/erwik/internal/lib/ownprocess"
	"github.com/erwik/erwik/services/runtime/volume"
)

// Argument is the only argument of a child. Its job arrives as JSON on standard input, whose end means "stop".
// It reports its own failure on standard output, and writes everything else to standard error.
const Argument = "__guest"

// stopTime is how long a child may take to stop its commands, beyond their grace period.
const stopTime = 15 * time.Second

// MaxGrace bounds [Commands.Grace].
const MaxGrace = 5 * time.Minute

// Job has one of its fields set.
type Job struct {
	JS, Wasm *Sandbox
	Commands *Commands
	Confined *Commands // for the child of a child; see [Commands.Confine]
	Function *Function
}

// Function is one call into a script. Its result is the only output.
type Function struct {
	Script, Name string
	Arguments    []byte
	Timeout      time.Duration
	Memory       int64
}

// Sandbox is a script or module that the child itself serves over HTTP.
type Sandbox struct {
	File              string
	Cache             string // folder for machine code
	Source, SourceDir string // a module may read the second folder, which is relative to the first; empty: none
	Temp              string // folder behind a module's /tmp
	Socket            string // Unix socket to listen on; empty: only fill the cache
	Node              string // URL for the guest's calls
	Env               map[string]string
	Memory            int64
	Timeout           time.Duration
	CPUs              int
	AllowHosts        []string // that a script may fetch from
	Trial             bool     // the version is not deployed yet
}

// Commands are programs that the child supervises.
type Commands struct {
	Dir      string
	Env      []string
	Steps    [][]string    // run one after the other; each must succeed
	Daemons  [][]string    // then run together, until one ends; the first is stopped before the others
	Output   string        // file for the standard output of the steps; empty: the log
	FileSize int64         // limit of each written file; 0: none
	Lock     string        // a file that stays locked while any of the commands runs; empty: none
	Grace    time.Duration // between SIGTERM and SIGKILL
	// Containers run in place of steps and daemons, until one ends. The first is stopped before the others.
	Containers []Container
	// Links are written back while the commands run, and after their end, even if the node has died.
	Links     volume.Links
	LinksLock string // a file that whoever does that keeps locked
	// IsAttached is set by [Attach].
	IsAttached bool
	// Confine applies to the steps. They run below a second child, because a confined one cannot see its descendants.
	Confine *Confinement
}

// Container is one that the child starts, and removes in the end.
type Container struct {
	Name string
	Run  []string // the arguments of docker that start it in the background
}

// TotalGrace allows for the first daemon or container, and then for the others.
func (c *Commands) TotalGrace() time.Duration {
	if len(c.Daemons)+len(c.Containers) > 1 {
		return 2 * c.Grace
	}
	return c.Grace
}

// WriteBack does that for the links. Nobody else can until release, which must be called unless it is nil.
func (c *Commands) WriteBack(ctx context.Context) (release func() error, err error) {
	if len(c.Links) == 0 {
		return nil, nil
	}
	lock, err := Lock(ctx, c.LinksLock)
	if err != nil {
		return nil, err
	}
	return lock.Close, c.Links.WriteBack()
}

// Confinement lists all that confined commands may use.
type Confinement struct {
	Read, Write []string
	Ports       []uint16 // for outgoing TCP
}

// Process is a running child.
type Process struct {
	cmd     *exec.Cmd
	stdin   io.WriteCloser
	sandbox bool
	grace   time.Duration
	done    chan struct{}
	err     error
}

// Start starts a child whose output goes to log. The caller must Stop it.
func Start(job Job, log io.Writer) (*Process, error) { return start(job, nil, log) }

// Attach is Start for steps whose output and exit status are the child's own, as with a shell; see [StatusOf].
func Attach(c *Commands, stdout, stderr *os.File) (*Process, error) {
	c.IsAttached = true
	return start(Job{Commands: c}, stdout, stderr)
}

// StatusOf returns the exit status in the result of a process, unless that has failed in another way.
func StatusOf(err error) (status int, hasExited bool) {
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.Exited() {
		return exit.ExitCode(), true
	}
	return 0, err == nil
}

// start takes nil for stdout if the child reports its failure there.
func start(job Job, stdout, stderr io.Writer) (*Process, error) {
	self, err := ownprocess.Program()
	if err != nil {
		return nil, err
	}
	p := &Process{cmd: exec.Command(self, Argument), sandbox: job.Commands == nil, done: make(chan struct{})}
	if job.Commands != nil {
		p.grace = job.Commands.TotalGrace()
	}
	p.cmd.Args[0], p.cmd.Stdout, p.cmd.Stderr = "erwik", stdout, stderr
	p.cmd.Env = []string{"GOTRACEBACK=none", "GOGC=400"} // a collection would delay the start, and each call leaves a VM behind
	p.cmd.SysProcAttr, p.cmd.WaitDelay = attributes(p.sandbox), time.Second
	if p.stdin, err = p.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	started := make(chan error)
	go p.run(started)
	if err := <-started; err != nil {
		return nil, err
	}
	if err := json.NewEncoder(p.stdin).Encode(job); err != nil {
		p.Stop()
		return nil, err
	}
	return p, nil
}

func (p *Process) run(started chan<- error) {
	runtime.LockOSThread() // Linux sends the parent-death signal when the thread ends
	defer runtime.UnlockOSThread()
	defer close(p.done)
	var failure strings.Builder
	if p.cmd.Stdout == nil {
		p.cmd.Stdout = &failure
	}
	err := p.cmd.Start()
	if started <- err; err != nil {
		return
	}
	p.err = p.cmd.Wait()
	KillGroup(p.cmd.Process)
	if failure.Len() > 0 {
		p.err = errors.New(failure.String())
	}
	if p.cmd.ProcessState.ExitCode() == FaultStatus {
		p.err = Blame(p.err)
	}
}

// Done is closed when the child has ended.
func (p *Process) Done() <-chan struct{} { return p.done }

// Wait waits for the child's end, and returns its failure, which contains none of a guest's output.
func (p *Process) Wait() error {
	<-p.done
	return p.err
}

// Stop ends the child, and waits for that.
func (p *Process) Stop() {
	if p.stdin.Close(); p.sandbox { // it may be frozen, and has nothing to save
		p.cmd.Process.Kill()
	}
	select {
	case <-p.done:
	case <-time.After(p.grace + stopTime):
		p.cmd.Process.Kill()
		<-p.done
	}
}

// Run does a job, unless ctx ends first.
func Run(ctx context.Context, job Job, log io.Writer) error {
	p, err := Start(job, log)
	if err != nil {
		return err
	}
	defer p.Stop()
	select {
	case <-p.done:
		return p.err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// AwaitUnlocked returns when no command holds a [Commands.Lock], or fails after the time that any needs to end.
func AwaitUnlocked(ctx context.Context, path string) error {
	if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 2*MaxGrace+stopTime)
	defer cancel()
	file, err := Lock(ctx, path)
	if err != nil {
		return err
	}
	return file.Close()
}

// Inherit returns those of the node's variables that have the given names, for tools.
func Inherit(names ...string) (env []string) {
	for _, name := range names {
		if value, found := os.LookupEnv(name); found {
			env = append(env, name+"="+value)
		}
	}
	return env
}

// DockerEnv returns the variables with which the docker command finds the operator's engine.
func DockerEnv() []string {
	return Inherit("PATH", "HOME", "DOCKER_HOST", "DOCKER_CONFIG", "DOCKER_CONTEXT", "DOCKER_BUILDKIT")
}
