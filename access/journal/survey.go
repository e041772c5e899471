package journal

import (
	"cmp"
	"context"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/storage/format"
)

// Stream names the protocol: one line of JSON with a request, and one with the response.
const Stream = "erwik-logins"

const (
	responseTime = 3 * time.Second
	maxLatest    = 200 // logins, and as many failures, from each node
	maxRequest   = 4 << 10
	maxResponse  = 1 << 20
)

// request has one of its fields set.
type request struct {
	LoginsOf string `json:"logins_of,omitempty"` // a user's ID
	Latest   bool   `json:"latest,omitempty"`
	Spend    string `json:"spend,omitempty"` // a code's ID
}

type response struct {
	Entries []Entry `json:"entries,omitempty"`
	Spent   bool    `json:"spent,omitempty"` // the code had been used before
}

// Mesh leads to the other members.
type Mesh interface {
	CountedMembers() []format.NodeID
	NameOf(node format.NodeID) string
	OpenStream(ctx context.Context, node format.NodeID, name string) (net.Conn, error)
}

// Survey asks the journals of all members. Each of its calls waits at most three seconds.
type Survey struct {
	Self format.NodeID
	Own  *Journal
	Mesh Mesh
}

// Report is what the members have responded.
type Report struct {
	Entries   []Found  // the newest first
	Unreached []string // the sorted names of the others
}

// Found is an entry with the name of the node that has it.
type Found struct {
	Entry
	Node string
}

// Serve responds to another node, and closes the stream. That node reports a failure.
func (s Survey) Serve(_ format.NodeID, conn net.Conn) {
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(responseTime)); err != nil {
		return
	}
	lines := jsonline.NewLimited(conn, maxRequest)
	r, err := jsonline.Receive[request](lines)
	if err == nil {
		_ = jsonline.Send(lines, s.respond(r))
	}
}

func (s Survey) respond(r request) response {
	switch {
	case r.Spend != "":
		return response{Spent: !s.Own.spend(r.Spend)}
	case r.Latest:
		return response{Entries: s.Own.latest(maxLatest)}
	}
	return response{Entries: s.Own.loginsOf(r.LoginsOf)}
}

// LoginsOf returns the logins that were signed for a user, also those that have ended.
func (s Survey) LoginsOf(ctx context.Context, user string) Report {
	return report(s.askAll(ctx, request{LoginsOf: user}))
}

// Latest returns the latest logins and failures.
func (s Survey) Latest(ctx context.Context) Report {
	return report(s.askAll(ctx, request{Latest: true}))
}

// Spend marks a code as used on all nodes that respond, and reports whether none of them knew it. Of two nodes
// that spend a code at once, at most one succeeds: each node tells all but the first that it is spent.
func (s Survey) Spend(ctx context.Context, id string) bool {
	replies := s.askAll(context.WithoutCancel(ctx), request{Spend: id}) // a client must not cut the survey short
	return !slices.ContainsFunc(replies, func(r reply) bool { return r.Spent })
}

type reply struct {
	response
	node string
	err  error
}

func report(replies []reply) (r Report) {
	for _, reply := range replies {
		if reply.err != nil {
			r.Unreached = append(r.Unreached, reply.node)
		}
		for _, e := range reply.Entries {
			r.Entries = append(r.Entries, Found{e, reply.node})
		}
	}
	slices.Sort(r.Unreached)
	slices.SortStableFunc(r.Entries, func(a, b Found) int { return b.Time.Compare(a.Time) })
	return r
}

func (s Survey) askAll(ctx context.Context, r request) []reply {
	others := slices.DeleteFunc(s.Mesh.CountedMembers(), func(node format.NodeID) bool { return node == s.Self })
	replies := make([]reply, len(others))
	own := reply{response: s.respond(r), node: s.nameOf(s.Self)}
	var asking sync.WaitGroup
	for i, node := range others {
		asking.Go(func() {
			response, err := s.ask(ctx, node, r)
			replies[i] = reply{response, s.nameOf(node), err}
		})
	}
	asking.Wait()
	return append(replies, own)
}

func (s Survey) nameOf(node format.NodeID) string { return cmp.Or(s.Mesh.NameOf(node), node.Short()) }

func (s Survey) ask(ctx context.Context, node format.NodeID, r request) (response, error) {
	ctx, cancel := context.WithTimeout(ctx, responseTime)
	defer cancel()
	conn, err := s.Mesh.OpenStream(ctx, node, Stream)
	if err != nil {
		return response{}, err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	return jsonline.Ask[response](jsonline.NewLimited(conn, maxResponse), r, responseTime)
}
