package medium

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/operate/carry/envelope"
)

const (
	visitPath = route.V1 + "carry"
	replyPath = route.V1 + "carry/replies"
	bytesType = "application/octet-stream"
	// replyTime is how long one operation on a stick may take.
	replyTime = 10 * time.Minute
)

// operation names a method of [Medium].
type operation string

const (
	opList   operation = "list"
	opRead   operation = "read"
	opWrite  operation = "write"
	opRemove operation = "remove"
	opSync   operation = "sync"
)

// step is a line of the node's response: an operation, progress, or the end.
type step struct {
	ID        string    `json:"id,omitempty"`
	Operation operation `json:"operation,omitempty"`
	Name      string    `json:"name,omitempty"`
	Size      int       `json:"size,omitempty"` // to read, or of the bytes to write, which follow the line

	Progress *api.CarryProgress `json:"progress,omitempty"`

	Report *api.CarryReport `json:"report,omitempty"`
	Error  string           `json:"error,omitempty"`
}

type reply struct {
	data []byte
	err  error
}

// Visit is a node's work on a medium. After an error, the report says what was done until then.
type Visit func(context.Context, Medium, api.CarryRequest, func(api.CarryProgress)) (api.CarryReport, error)

// Host serves the node's side of [Lend].
type Host struct {
	Visit Visit
	// Life ends all visits when the node stops.
	Life context.Context

	waiting sync.Map // ID of a step → chan reply
}

// Routes returns the two calls.
func (h *Host) Routes() []route.Route {
	return []route.Route{
		{Method: http.MethodPost, Path: visitPath, Permission: authz.Operate, Handler: route.Handler{Serve: h.onVisit}},
		{Method: http.MethodPost, Path: replyPath, Permission: authz.Operate, Handler: route.NoContent(h.onReply)},
	}
}

func (h *Host) onVisit(c route.Call) error {
	var request api.CarryRequest
	if err := c.Host.ReadJSON(c.W, c.R, &request); err != nil {
		return err
	}
	ctx, cancel := context.WithCancelCause(c.Context())
	defer cancel(nil)
	defer context.AfterFunc(h.Life, func() { cancel(errors.New("the node is stopping")) })()
	c.W.Header().Set("Content-Type", bytesType)
	c.W.Header().Set("X-Accel-Buffering", "no")
	m := &lent{host: h, ctx: ctx, cancel: cancel, w: c.W}
	report, err := h.Visit(ctx, m, request, func(p api.CarryProgress) { m.send(step{Progress: &p}, nil) })
	end := step{Report: &report}
	if err != nil {
		end.Error = err.Error()
	}
	m.send(end, nil)
	return nil
}

func (h *Host) onReply(c route.Call) (err error) {
	var r reply
	if r.data, err = c.Body(envelope.MaxFile); err != nil {
		return err
	}
	switch {
	case route.IsSet(c.Query("full")):
		r.err = ErrFull
	case c.Query("error") != "":
		r.err = errors.New(c.Query("error"))
	}
	if waiter, found := h.waiting.LoadAndDelete(c.Query("step")); found { // otherwise the response says why it has ended
		waiter.(chan reply) <- r
	}
	return nil
}

// lent is the medium of a command.
type lent struct {
	host   *Host
	ctx    context.Context
	cancel context.CancelCauseFunc
	w      http.ResponseWriter
}

// send ends the visit if the command is gone.
func (m *lent) send(s step, data []byte) {
	err := json.NewEncoder(m.w).Encode(s)
	if err == nil {
		_, err = m.w.Write(data)
	}
	if err == nil {
		err = http.NewResponseController(m.w).Flush()
	}
	if err != nil {
		m.cancel(err)
	}
}

func (m *lent) call(s step, data []byte) ([]byte, error) {
	if m.ctx.Err() != nil {
		return nil, context.Cause(m.ctx)
	}
	s.ID = rand.Text()
	replied := make(chan reply, 1)
	m.host.waiting.Store(s.ID, replied)
	defer m.host.waiting.Delete(s.ID)
	m.send(s, data)
	select {
	case r := <-replied:
		return r.data, r.err
	case <-time.After(replyTime):
		m.cancel(errors.New("the stick does not respond"))
	case <-m.ctx.Done():
	}
	return nil, context.Cause(m.ctx)
}

func (m *lent) List() ([]string, error) {
	names, err := m.call(step{Operation: opList}, nil)
	return strings.Fields(string(names)), err
}

func (m *lent) Read(name string, maxBytes int) ([]byte, error) {
	return m.call(step{Operation: opRead, Name: name, Size: maxBytes}, nil)
}

func (m *lent) Write(name string, data []byte) error {
	_, err := m.call(step{Operation: opWrite, Name: name, Size: len(data)}, data)
	return err
}

func (m *lent) Remove(name string) error {
	_, err := m.call(step{Operation: opRemove, Name: name}, nil)
	return err
}

func (m *lent) Sync() error {
	_, err := m.call(step{Operation: opSync}, nil)
	return err
}
