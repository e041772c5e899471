package runtime

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/record"
	"github.com/erwik/erwik/services/runtime/build"
	"github.com/erwik/erwik/services/runtime/driver"
)

// This file runs a command once, beside an instance. The command ends with that instance, and with its caller.

const (
	// commandTime bounds a command. Backups of its volume wait for it.
	commandTime = 15 * time.Minute
	// maxCommands run beside one instance at a time.
	maxCommands = 8
	// maxCommand bounds the words of a command, in bytes of JSON.
	maxCommand = 64 << 10
	// outputPart is the most that one event has, in bytes.
	outputPart = 32 << 10
)

const commandRecordType = "service-command"

// CommandRecordPrefix begins the paths of the commits whose notes put commands into the audit log.
const CommandRecordPrefix = ".erwik/records/" + commandRecordType + "/"

// commandRecord is the last command of a service, whose name is its key. It exists for its note.
type commandRecord struct {
	Version string `json:"version"`
}

// output takes what a command prints. It is not called concurrently, and must not keep the bytes.
type output func(api.ExecEvent)

func checkCommand(words []string) error {
	if len(words) == 0 || words[0] == "" || strings.ContainsRune(strings.Join(words, ""), 0) || !fits(words, maxCommand) {
		return api.BadRequest("command", "want %s", fmt.Sprintf("a program and its arguments, without NUL, in at most %d KiB", maxCommand>>10))
	}
	return nil
}

func (r *Runtime) postExec(c route.Call) error {
	var asked api.ExecRequest
	if err := c.Host.ReadJSON(c.W, c.R, &asked); err != nil {
		return err
	}
	if err := checkCommand(asked.Command); err != nil {
		return err
	}
	d, err := r.deployment(c.Var("service"))
	if err != nil {
		return err
	}
	if driver.Sandboxed(d.Current.Plan.Driver) {
		return api.Refuse(http.StatusConflict, "sandboxed", "", "a command needs --driver process or container")
	}
	c.NoStore()
	c.W.Header().Set("Content-Type", eventsType)
	send := func(e api.ExecEvent) { // a client that has left ends the context
		json.NewEncoder(c.W).Encode(e)
		http.NewResponseController(c.W).Flush()
	}
	if status, err := r.exec(c.Context(), d.Current, asked.Command, c.Principal().Actor(), send); err != nil {
		send(api.ExecEvent{Error: err.Error()})
	} else {
		send(api.ExecEvent{Status: &status})
	}
	return nil
}

// exec is the part of the node that is asked. It starts an instance if there is none.
func (r *Runtime) exec(ctx context.Context, v *version, command []string, actor string, send output) (status int, err error) {
	service := v.Spec.Name
	node, _, err := r.wake(ctx, service)
	if err != nil {
		return 0, fmt.Errorf("a command needs a running instance: %w", err)
	}
	// Arguments may be passwords, and all nodes keep the note for ever.
	action := i18n.Format("ran %s in %s of the service %s", clip(command[0], maxReason), v.ID, service)
	if err := r.commands.PutNoted(ctx, service, commandRecord{Version: v.ID}, record.Note{Author: actor, Message: action}); err != nil {
		return 0, fmt.Errorf("write the audit log: %w", err)
	}
	host := r.cfg.Mesh.NameOf(node)
	send(api.ExecEvent{Node: host, Version: v.ID})
	q := request{Op: opExec, Service: service, Exec: &execOrder{Version: v.ID, Command: command}, output: send}
	a, err := askWhileReachable(ctx, r, node, q, nil)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", host, err)
	}
	return a.Status, nil
}

// execOrder says what a host is to run, and beside which version.
type execOrder struct {
	Version string   `json:"version"`
	Command []string `json:"command"`
}

var errReplaced = errors.New("the command has not run, because the service is being replaced or stopped; try again")

// execReply is the host's part.
func (h *host) execReply(ctx context.Context, q request) (a reply, err error) {
	if err := checkCommand(q.Exec.Command); err != nil {
		return a, err
	}
	i := h.serving(q.Service)
	if i == nil || i.Version != q.Exec.Version {
		return a, errReplaced
	}
	printed := &outputPipes{send: q.output}
	defer printed.close(ctx)
	c := driver.Command{Args: q.Exec.Command, Memory: max(build.LeastMemory, i.v.Spec.memory())}
	if c.Stdout, err = printed.open(func(part []byte) api.ExecEvent { return api.ExecEvent{Stdout: part} }); err != nil {
		return a, err
	}
	if c.Stderr, err = printed.open(func(part []byte) api.ExecEvent { return api.ExecEvent{Stderr: part} }); err != nil {
		return a, err
	}
	a.Status, err = i.exec(ctx, c)
	return a, err
}

// exec counts as an open call that is no load. So it keeps the instance from idling out, and a drain waits for it.
func (i *instance) exec(ctx context.Context, c driver.Command) (status int, err error) {
	if !i.traffic.add(1, 1) {
		return 0, errReplaced
	}
	defer i.traffic.add(-1, -1)
	if err := i.admitCommand(); err != nil {
		return 0, err
	}
	defer i.commandCount.Add(-1)
	ctx, cancel := context.WithTimeoutCause(ctx, commandTime, fmt.Errorf("the command took longer than %s", commandTime))
	defer cancel()
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	defer context.AfterFunc(i.ctx, func() { end(fmt.Errorf("the command has ended with its instance: %v", context.Cause(i.ctx))) })()
	ended := make(chan struct{})
	isStarted := i.commands.Go(func(context.Context) {
		defer close(ended)
		status, err = i.guest.Exec(ctx, c)
	})
	if !isStarted {
		return 0, errReplaced
	}
	<-ended
	return status, err
}

// admitCommand counts one, when no backup holds the volume.
func (i *instance) admitCommand() error {
	if i.hasVolume() {
		use := i.r.useOf(i.v.Spec.Name)
		use.Lock()
		defer use.Unlock()
	}
	if i.commandCount.Add(1) > maxCommands {
		i.commandCount.Add(-1)
		return fmt.Errorf("%d commands run beside the instance, which is the limit", maxCommands)
	}
	return nil
}

// outputPipes passes on what a command prints. A slow reader delays only the command, and never the end of its instance.
type outputPipes struct {
	send             output
	sending          sync.Mutex
	readers, writers []*os.File
	copying          sync.WaitGroup
}

// open returns a file for the command.
func (o *outputPipes) open(event func(part []byte) api.ExecEvent) (*os.File, error) {
	reader, writer, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	o.readers, o.writers = append(o.readers, reader), append(o.writers, writer)
	o.copying.Go(func() {
		for buffer := make([]byte, outputPart); ; {
			n, err := reader.Read(buffer)
			if err != nil {
				return
			}
			o.sending.Lock()
			o.send(event(buffer[:n]))
			o.sending.Unlock()
		}
	})
	return writer, nil
}

// close follows the end of the command, and returns when all is sent, or ctx has ended.
func (o *outputPipes) close(ctx context.Context) {
	closeAll := func() {
		for _, file := range slices.Concat(o.writers, o.readers) {
			file.Close()
		}
	}
	defer closeAll()
	defer context.AfterFunc(ctx, closeAll)()
	for _, writer := range o.writers {
		writer.Close()
	}
	o.copying.Wait()
}
