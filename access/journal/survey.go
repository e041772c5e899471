package journal

import (
	"context"
	"net"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/rpc"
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

// Survey asks the journals of all members. Each of its calls waits at most three seconds.
type Survey struct {
	Self format.NodeID
	Own  *Journal
	Mesh rpc.Members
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
	answer := func(_ context.Context, r request) (response, error) { return s.respond(r), nil }
	_ = rpc.Handle(context.Background(), conn, rpc.Limits{Time: responseTime, MaxLine: maxRequest}, answer)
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
// Backups lack the journal, so a restored node takes a code that was used since then, until it reaches another node.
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
	own := reply{response: s.respond(r), node: rpc.NameOf(s.Mesh, s.Self)}
	replies := rpc.AskAll(others, func(node format.NodeID) reply {
		got, err := rpc.Call[response](ctx, s.Mesh, node, Stream, r, rpc.Limits{Time: responseTime, MaxLine: maxResponse})
		return reply{got, rpc.NameOf(s.Mesh, node), err}
	})
	return append(replies, own)
}
