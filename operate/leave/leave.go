// Package leave finds out whether other nodes hold the commits, the files and the kept messages of this one, so that its
// machine can be wiped.
//
// It asks them when the operator asks, and remembers nothing: a count of copies would be wrong after any partition or
// restore. A question names the ends of this node's logs. The other node first looks whether it holds those, and then
// lists the chunks that it lacks. So a chunk of this node that is not in the list is on that node's disk.
//
// One node that is not small must hold all commits and chunks of this one, because only such a node can rebuild the wiki
// and carry git on. Kept messages may be spread over several.
package leave

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/storage"
)

const (
	// Stream names the protocol: a question and its answer, each one line of JSON.
	Stream = "erwik-holdings"

	// An answer over a fast path is awaited for quickTime, and for longTime if that node reads its disk or is far away.
	quickTime, longTime = 20 * time.Second, 10 * time.Minute
	// The list of missing chunks has about so many bytes at most, over a fast and over a slow path.
	nearList, farList = 2 << 20, 4 << 10
	// maxLine allows for a list whose names JSON escapes throughout.
	maxLine = 8 * nearList
	// maxAnswering bounds the questions that a node works on at a time.
	maxAnswering = 4
)

// Peer is a reachable node that serves [Stream].
type Peer struct {
	Node storage.NodeID
	Name string
	Near bool // a fast path leads there
}

// Config configures a [Service].
type Config struct {
	Store *storage.Store
	// Peers returns the other nodes, the nearest first.
	Peers func() []Peer
	Open  rpc.OpenFunc
	// IsSmall reports whether this node has no room for all files.
	IsSmall func() bool
	// Journals reads the kept messages on this node's disk.
	Journals func() ([]Journal, error)
	// NameOfPath returns the name under which people know a page or file.
	NameOfPath func(path string) string
}

// Service asks other nodes, and answers them. It has no goroutine of its own, and is safe for concurrent use.
type Service struct {
	cfg       Config
	life      context.Context
	answering chan struct{}
}

// New returns a service that answers until life ends.
func New(life context.Context, cfg Config) *Service {
	return &Service{cfg: cfg, life: life, answering: make(chan struct{}, maxAnswering)}
}

// Result is what the other nodes have said.
type Result struct {
	api.Reliance
	// Current are the nodes that hold all commits of this one, and so know what else the wiki needs to keep.
	Current []storage.NodeID
	// Unheard are the peers that were asked in vain.
	Unheard []api.Unheard
}

// reply is the outcome of one question.
type reply struct {
	peer Peer
	answer
	err error
}

// Check asks the other nodes for what this one holds now. Its error is about this node's own disk.
func (s *Service) Check(ctx context.Context) (Result, error) {
	own, err := s.takeStock()
	if err != nil {
		return Result{}, err
	}
	replies := s.askPeers(ctx, own.question())
	s.verifyHolder(ctx, own.question(), replies)
	if err := ctx.Err(); err != nil {
		return Result{}, err
	}

	var result Result
	var answers []reply
	for _, r := range replies {
		if r.err != nil {
			result.Unheard = append(result.Unheard, api.Unheard{Name: r.peer.Name, Why: r.err.Error()})
			continue
		}
		answers = append(answers, r)
		if r.lackedCommits() == 0 {
			result.Current = append(result.Current, r.peer.Node)
		}
	}
	wiki, err := s.judgeWiki(own, answers)
	result.Add(wiki)
	result.Add(judgeMessages(own.journals, answers))
	return result, err
}

// askPeers asks all near nodes at once. A handshake alone keeps a slow line busy for seconds, so it turns to the far
// ones in turn, and only until a node with room for all files has answered.
func (s *Service) askPeers(ctx context.Context, q question) []reply {
	peers := s.cfg.Peers()
	near := slices.DeleteFunc(slices.Clone(peers), func(p Peer) bool { return !p.Near })
	replies := rpc.AskAll(near, func(peer Peer) reply { return s.ask(ctx, peer, q) })

	hasRoom := func(r reply) bool { return r.err == nil && !r.Small }
	for _, peer := range peers {
		if !peer.Near && !slices.ContainsFunc(replies, hasRoom) {
			replies = append(replies, s.ask(ctx, peer, q))
		}
	}
	return replies
}

// verifyHolder asks again where all seems to be, until one such node has found it on its disk, too. It replaces those
// replies. The first question leaves that work out, because an operator who waits repeats it many times.
func (s *Service) verifyHolder(ctx context.Context, q question, replies []reply) {
	q.Verify = true
	for i, r := range replies {
		if !s.holdsAll(r) {
			continue
		}
		replies[i] = s.ask(ctx, r.peer, q)
		if s.holdsAll(replies[i]) {
			return
		}
	}
}

func (s *Service) ask(ctx context.Context, peer Peer, q question) reply {
	limit := quickTime
	if q.Verify || len(q.Journals) > 0 || !peer.Near {
		limit = longTime
	}
	q.ListBytes = farList
	if peer.Near {
		q.ListBytes = nearList
	}
	a, err := rpc.Call[answer](ctx, s.cfg.Open, peer.Node, Stream, q, rpc.Limits{Time: limit, MaxLine: maxLine})
	if err != nil {
		return reply{peer: peer, err: fmt.Errorf("it does not answer: %w", err)}
	}
	return reply{peer: peer, answer: a, err: a.check(q)}
}
