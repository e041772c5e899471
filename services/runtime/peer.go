package runtime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/services/runtime/volume"
	"github.com/erwik/erwik/storage"
)

// Stream names the protocol between runtimes: one request as JSON, then replies until one is final.
// The asking node cancels by closing the stream.
const Stream = "erwik-runtime"

// The operations.
const (
	opBuild        = "build" // build a version, and start it on trial
	opWake         = "wake"  // name a healthy instance, after starting one if necessary
	opCreateVolume = "create-volume"
	opRemoveVolume = "remove-volume" // once its service does not use it there
	opLogs         = "logs"
	opEnd          = "end"     // end the instances of a stopped service
	opRelease      = "release" // run the release step of a version without a volume
	opExec         = "exec"    // run a command beside an instance
	opStray        = "stray"   // say which files the instances of a service lose when a version replaces them
	opPorts        = "ports"   // name those of live sidecars that a version would use
	opLayout       = "layout"  // say with which one a version starts there

	opMeasureVolume = "measure-volume"
	opSendVolume    = "send-volume"
	opGiveVolume    = "give-volume" // move it to a host
	opTakeVolume    = "take-volume" // fetch it from a host that gives it
	opStartMoved    = "start-moved" // or bind it back to a host, and say so by Faulty
	opFreeVolume    = "free-volume" // remove the containers that are left on it; without Found, 0.8.0 ignores a failure

	// Release 0.8.0 asks the founder these before its first use of some settings. Found lets it go ahead without --yes.
	opBorn           = "born"
	opBornWithMounts = "born-with-mounts"
)

const (
	maxRequest  = 1 << 20
	maxReply    = 64 << 20 // bytes
	requestTime = 5 * time.Minute
)

type request struct {
	Op      string   `json:"op"`
	Service string   `json:"service,omitempty"`
	After   int64    `json:"after,omitempty"`
	Version *version `json:"version,omitempty"`
	Lenient bool     `json:"lenient,omitempty"` // a failed trial is only a warning
	NoTrial bool     `json:"no_trial,omitempty"`
	Ports   []int    `json:"ports,omitempty"` // a trial needs them to be free
	// SparesImage refuses a version whose volume would hide files of its image.
	SparesImage bool       `json:"spares_image,omitempty"`
	Exec        *execOrder `json:"exec,omitempty"`

	// These belong to a move.
	Binding   int    `json:"binding,omitempty"` // that the request presumes
	Host      *home  `json:"host,omitempty"`    // the other one
	Actor     string `json:"actor,omitempty"`
	Bytes     int64  `json:"bytes,omitempty"`
	Departing bool   `json:"departing,omitempty"` // the volume is wanted for one

	content io.Writer // takes the parts that follow replies
	output  output    // takes what a command prints
}

type reply struct {
	Progress string `json:"progress,omitempty"`
	Final    bool   `json:"final,omitempty"`
	Error    string `json:"error,omitempty"`
	// Faulty says that the error is the version's, so that other nodes need not try.
	Faulty   bool          `json:"faulty,omitempty"`
	Product  product       `json:"product,omitzero"`
	Found    bool          `json:"found,omitempty"` // the answer to a question
	Instance string        `json:"instance,omitempty"`
	Lines    []api.LogLine `json:"lines,omitempty"`
	Untried  bool          `json:"untried,omitempty"` // a version with a release step has failed its trial
	Probes   bool          `json:"probes,omitempty"`  // see [version.Probes]
	Exposed  bool          `json:"exposed,omitempty"` // see [version.Exposed]
	Stray    driver.Fate   `json:"stray,omitzero"`
	Ports    []int         `json:"ports,omitempty"`
	Layout   driver.Layout `json:"layout,omitempty"`
	Occupied bool          `json:"occupied,omitempty"` // there was no trial, because live sidecars have its ports
	Binding  int           `json:"binding,omitempty"`  // the last one that a host knows which cannot wake a service

	Output *api.ExecEvent `json:"output,omitempty"` // of a command
	Status int            `json:"status,omitempty"` // with which it has exited

	Usage  volume.Usage `json:"usage,omitzero"`
	Room   int64        `json:"room,omitempty"`   // for a volume, in bytes
	Part   int64        `json:"part,omitempty"`   // so many bytes follow the line
	SHA256 string       `json:"sha256,omitempty"` // of all parts, once they are decompressed
}

// progress shows a line to whoever deploys. It is not called concurrently.
type progress func(line string)

func (p progress) printf(format string, args ...any) { p(fmt.Sprintf(format, args...)) }

// ask sends a request to a node, which may be this one. Only builds and release steps need report.
func (r *Runtime) ask(ctx context.Context, node storage.NodeID, q request, report progress) (reply, error) {
	if node == r.self {
		return r.answer(ctx, q, report)
	}
	conn, err := rpc.Open(ctx, r.cfg.Mesh, node, Stream)
	if err != nil {
		return reply{}, cmp.Or(context.Cause(ctx), err)
	}
	defer conn.Close()
	lines := jsonline.NewLimited(conn, maxReply)
	if err := jsonline.Send(lines, q); err != nil {
		return reply{}, err
	}
	for {
		a, err := jsonline.Receive[reply](lines)
		switch {
		case err != nil:
			return reply{}, fmt.Errorf("the connection ended: %w", cmp.Or(context.Cause(ctx), err))
		case a.Error != "":
			return a, errors.New(a.Error)
		case a.Final:
			return a, nil
		case a.Part > 0 && q.content != nil:
			if _, err := io.CopyN(q.content, lines, a.Part); err != nil {
				return reply{}, fmt.Errorf("the connection ended: %w", cmp.Or(context.Cause(ctx), err))
			}
		case a.Output != nil && q.output != nil:
			q.output(api.ExecEvent{Stdout: a.Output.Stdout, Stderr: a.Output.Stderr})
		case report != nil:
			report(a.Progress)
		}
	}
}

// Serve takes over a stream of another node.
func (r *Runtime) Serve(_ storage.NodeID, conn net.Conn) {
	if !r.tasks.Go(func(context.Context) { r.serve(conn) }) {
		conn.Close()
	}
}

func (r *Runtime) serve(conn net.Conn) {
	ctx, cancel := context.WithCancel(r.ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { conn.Close() })
	lines := jsonline.NewLimited(conn, maxRequest)
	conn.SetReadDeadline(time.Now().Add(requestTime))
	q, err := jsonline.Receive[request](lines)
	if err != nil {
		return
	}
	conn.SetReadDeadline(time.Time{})
	r.tasks.Go(func(context.Context) {
		io.Copy(io.Discard, conn)
		cancel()
	})
	send := func(a reply) {
		conn.SetWriteDeadline(time.Now().Add(requestTime))
		if jsonline.Send(lines, a) != nil {
			cancel()
		}
	}
	q.content = partWriter{lines}
	q.output = func(e api.ExecEvent) { send(reply{Output: &e}) }
	a, err := r.answer(ctx, q, func(line string) { send(reply{Progress: line}) })
	if a.Final = true; err != nil {
		a.Error = err.Error()
	}
	send(a)
}

// partWriter sends each write as one part.
type partWriter struct{ to *jsonline.Conn }

func (w partWriter) Write(p []byte) (int, error) {
	w.to.SetWriteDeadline(time.Now().Add(requestTime))
	if err := jsonline.Send(w.to, reply{Part: int64(len(p))}); err != nil {
		return 0, err
	}
	return w.to.Write(p)
}

func (r *Runtime) answer(ctx context.Context, q request, report progress) (reply, error) {
	switch {
	case q.Op == opBuild && q.Version != nil:
		return r.buildAndTry(ctx, q, report)
	case q.Op == opRelease && q.Version != nil:
		return reply{}, r.releaseWithoutVolume(ctx, q.Version, report)
	case q.Op == opStray && q.Version != nil:
		return r.host.strayReply(ctx, q.Version)
	case q.Op == opLayout && q.Version != nil && q.Version.check() == nil:
		layout, err := r.host.findLayout(ctx, q.Version)
		return reply{Layout: layout}, err
	case q.Op == opExec && q.Exec != nil:
		return r.host.execReply(ctx, q)
	case q.Op == opWake:
		return r.host.wakeReply(ctx, q.Service)
	case q.Op == opPorts && q.Version != nil:
		_, ports := r.host.rivalsOf(q.Version)
		return reply{Ports: ports}, nil
	case q.Op == opMeasureVolume && validService(q.Service):
		return r.host.measureVolume(ctx, q.Service)
	case q.Op == opSendVolume && validService(q.Service):
		return r.host.sendVolume(ctx, q)
	case q.Op == opGiveVolume && validService(q.Service) && q.Host != nil:
		return reply{}, r.host.giveVolume(ctx, q, report)
	case q.Op == opTakeVolume && validService(q.Service) && q.Host != nil:
		return reply{}, r.host.takeVolume(ctx, q, report)
	case q.Op == opFreeVolume && validService(q.Service):
		return reply{Found: true}, r.host.freeIfUnused(ctx, q.Service)
	case q.Op == opStartMoved:
		return r.host.startMoved(ctx, q)
	case q.Op == opCreateVolume && validService(q.Service):
		return reply{}, cmp.Or(r.volumes.Create(q.Service), r.shareOffer(ctx))
	case q.Op == opRemoveVolume && validService(q.Service):
		return reply{}, cmp.Or(r.host.removeVolume(ctx, q.Service), r.shareOffer(ctx))
	case q.Op == opBorn, q.Op == opBornWithMounts:
		return reply{Found: true}, nil
	case q.Op == opEnd:
		return reply{}, r.host.end(ctx, q.Service)
	case q.Op == opLogs:
		return reply{Lines: r.logs.after(q.Service, q.After)}, nil
	}
	return reply{}, fmt.Errorf("this release does not know the request %.20q", q.Op)
}
