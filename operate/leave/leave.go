// Package leave finds out whether other nodes hold the commits, the files, the objects and the kept messages of this one, so
// that its machine can be wiped.
//
// It asks them when the operator asks, and stores nothing: a count of copies would be wrong after any partition or
// restore. A question names the ends of this node's logs. The other node first looks whether it holds those, and then
// lists the chunks that it lacks. So a chunk of this node that is not in the list is on that node's disk.
//
// One node that is not small must hold all commits and chunks of this one, because only such a node can rebuild the wiki
// and carry git on. Kept messages and objects may be spread over several.
//
// A copy counts only after its node has read it from the disk. That may take hours, so it goes on between questions, and
// each yes uses it up: see reading.go.
package leave

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/internal/state/blob"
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
	Blobs *blob.Store
	// Peers returns the other nodes, the nearest first.
	Peers func() []Peer
	Open  rpc.OpenFunc
	// IsSmall reports whether this node has no room for all files.
	IsSmall func() bool
	// FetchMissing has this node fetch the chunks that a reading has found damaged.
	FetchMissing func()
	// Journals reads the kept messages on this node's disk.
	Journals func() ([]Journal, error)
	// NameOfPath returns the name under which people know a page or file.
	NameOfPath func(path string) string
}

// Service asks other nodes, and answers them. It is safe for concurrent use.
type Service struct {
	cfg       Config
	work      *task.Group
	answering chan struct{}
	readings  *readings // for other nodes

	mu      sync.Mutex
	reading string // the name of what others read for this node
}

// New returns a service that answers until it is closed.
func New(cfg Config) *Service {
	work := task.NewGroup(context.Background())
	newReader := func() reader { return newDiskReader(cfg.Store, cfg.Blobs) }
	return &Service{
		cfg: cfg, work: work, answering: make(chan struct{}, maxAnswering),
		readings: &readings{work: work, newReader: newReader, byNode: map[storage.NodeID]*reading{}}, reading: rand.Text(),
	}
}

// Close ends all reading, and waits for that.
func (s *Service) Close() error { return s.work.Close() }

// NoteYes tells the service that the operator has got a yes. The next one needs all to be read again.
func (s *Service) NoteYes() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reading = rand.Text()
}

func (s *Service) readingName() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.reading
}

// Result is what the other nodes have said.
type Result struct {
	api.Reliance
	// Unheard are the peers that were asked in vain.
	Unheard []api.Unheard
}

// reply is the outcome of one question.
type reply struct {
	peer Peer
	answer
	err error
}

// isCurrent reports whether the node holds all commits of this one, and so knows what else the wiki needs to keep.
func (r reply) isCurrent() bool { return r.err == nil && r.lackedCommits() == 0 }

// Check asks the other nodes for what this one holds now. Its error is about this node's own disk.
func (s *Service) Check(ctx context.Context) (Result, error) {
	own, err := s.takeStock()
	if err != nil {
		return Result{}, err
	}
	replies := s.askPeers(ctx, own.question())
	objects := s.verify(ctx, own, replies)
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
		if r.isReading() {
			result.OnlyHere = append(result.OnlyHere, unread(r))
		}
	}
	wiki, err := s.judgeWiki(own, answers)
	result.Add(wiki)
	result.Add(s.judgeObjects(objects))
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

// verify asks again where all seems to be, until one such node has read it or is reading it. Then it asks for the objects
// that are left. It replaces those replies. The first question leaves that work out, because it would be in vain at a
// node that is still copying.
func (s *Service) verify(ctx context.Context, own stock, replies []reply) objectSearch {
	objects := objectSearch{left: own.objects}
	asked := make([]bool, len(replies))
	askAgain := func(i int, verify bool) {
		q := own.question()
		q.Reading, q.Verify, q.Objects = s.readingName(), verify, objects.left
		replies[i], asked[i] = s.ask(ctx, replies[i].peer, q), true
		objects.note(replies[i])
	}
	for i := range replies {
		if !s.holdsAll(replies[i]) {
			continue
		}
		askAgain(i, true)
		if s.holdsAll(replies[i]) {
			break
		}
	}
	for i, r := range replies {
		if !asked[i] && r.isCurrent() && len(objects.left) > 0 && !objects.isBeingRead {
			askAgain(i, false)
		}
	}
	return objects
}

func (s *Service) ask(ctx context.Context, peer Peer, q question) reply {
	limit := quickTime
	if q.asksToRead() || len(q.Journals) > 0 || !peer.Near {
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
