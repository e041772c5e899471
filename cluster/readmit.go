package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/erwik/erwik/cluster/internal/join"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

// protoGreeting is the stream on which a node repeats the greeting of its join.
const protoGreeting = "erwik-greeting"

// readmit repeats an admission that a restore has lost. What the greeting had made this node write, such as the
// barrier that hides restricted pages, is lost as well. So nobody is admitted without a new greeting.
func (n *Node) readmit(r mesh.Readmit) {
	if path := n.pathTo(r.Node); !path.Linked && path.Next.IsZero() {
		n.health.readmitFailed(r.Node, errors.New("the node cannot be reached"))
		return // the core asks again
	}
	err := n.acceptGreeting(r.Node)
	if err == nil {
		err = n.cfg.Store.Admit(n.ctx, r.Node, r.Name)
	}
	switch {
	case err == nil:
		n.updateMembers()
		n.log.Info("repeated a lost admission", "node", r.Name, "id", r.Node.String())
	case n.ctx.Err() == nil:
		n.health.readmitFailed(r.Node, err)
		n.log.Warn("a restore has lost the admission of a node, so its saves do not replicate; if this lasts, join it again with a new token",
			"node", r.Name, "err", err)
	}
}

func (n *Node) acceptGreeting(peer storage.NodeID) error {
	ctx, cancel := context.WithTimeout(n.ctx, join.Timeout)
	defer cancel()
	if _, err := n.cfg.Greeter.Greeting(ctx); err != nil { // as in a join, it comes before Accept
		return err
	}
	greeting, err := n.askGreeting(ctx, peer)
	if err != nil {
		return err
	}
	return n.cfg.Greeter.Accept(ctx, peer, greeting)
}

func (n *Node) askGreeting(ctx context.Context, peer storage.NodeID) (json.RawMessage, error) {
	conn, err := n.OpenStream(ctx, peer, protoGreeting)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	response, err := join.ReadMessage(conn)
	if err != nil {
		return nil, err
	}
	if response.Error != "" {
		return nil, fmt.Errorf("greeting: %.500s", response.Error)
	}
	return response.Greeting, nil
}

func (n *Node) serveGreeting(from storage.NodeID, conn net.Conn) {
	defer conn.Close()
	ctx, cancel := context.WithTimeout(n.ctx, join.Timeout)
	defer cancel()
	greeting, err := n.cfg.Greeter.Greeting(ctx)
	response := join.Message{Greeting: greeting}
	if err != nil {
		response.Error = err.Error()
	}
	if err := errors.Join(conn.SetDeadline(time.Now().Add(join.Timeout)), join.WriteMessage(conn, response)); err != nil {
		n.log.Debug("send greeting", "node", from.String(), "err", err)
	}
}
