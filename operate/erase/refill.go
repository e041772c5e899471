package erase

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/lib/task"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/internal/rpc"
	"github.com/erwik/erwik/storage"
)

// Stream names the protocol by which a node asks for the contents of its stubs: a line of JSON with their hashes, and
// back a line for each content that the other node may show, and an empty one.
const Stream = "erwik-refill"

const (
	// refillAfter is how long a stub may wait for its record, and the first pause between two requests.
	refillAfter = 10 * time.Second
	maxPause    = 6 * time.Hour
	maxAsked    = 1000     // hashes in a request
	maxAnswer   = 16 << 20 // bytes; the next request gets the rest
	lineTime    = 10 * time.Minute
)

type refillLine struct {
	Commit  storage.Hash `json:"commit,omitzero"`
	Content []byte       `json:"content,omitempty"`
}

// Serve responds to another node, and closes the stream.
func (s *Service) Serve(_ storage.NodeID, stream net.Conn) {
	defer stream.Close()
	conn := jsonline.New(stream)
	conn.SetDeadline(time.Now().Add(lineTime))
	wanted, err := jsonline.Receive[[]storage.Hash](conn)
	if err != nil || len(wanted) > maxAsked {
		return
	}
	for _, h := range slices.DeleteFunc(wanted, s.cfg.Store.Erased().Has) {
		content, err := s.cfg.Store.Content(h)
		conn.SetDeadline(time.Now().Add(lineTime))
		if err == nil && jsonline.Send(conn, refillLine{h, content}) != nil {
			return
		}
	}
	jsonline.Send(conn, refillLine{}) // the other node notices a failure
}

// refiller fetches the contents of stubs that no valid erasure explains: a ban has revoked it, or a neighbor has lied.
type refiller struct {
	cfg   Config
	asked atomic.Bool // the nodes have been asked for what is missing

	// Only step uses the rest.
	situation string // the stubs and the peers
	attempts  int
	next      time.Time
}

func (f *refiller) step(ctx context.Context) (err error) {
	missing := f.cfg.Ledger.Unexplained()
	if len(missing) == 0 {
		f.situation = ""
		f.asked.Store(false)
		return task.ErrIdle
	}
	peers := f.cfg.Mesh.Peers()
	situation := fmt.Sprint(fingerprint(missing), slices.SortedFunc(slices.Values(peers), storage.NodeID.Compare))
	if situation != f.situation || f.cfg.Mesh.Copying() != nil {
		f.situation, f.attempts, f.next = situation, 0, time.Now().Add(refillAfter)
	}
	if time.Now().Before(f.next) {
		return nil
	}
	for _, peer := range peers {
		err = errors.Join(err, f.fetchFrom(ctx, peer))
	}
	f.attempts++
	f.next = time.Now().Add(task.Backoff{First: refillAfter, Max: maxPause}.After(f.attempts))
	f.asked.Store(true)
	return err
}

func (f *refiller) fetchFrom(ctx context.Context, peer storage.NodeID) error {
	for wanted := range slices.Chunk(f.cfg.Ledger.Unexplained(), maxAsked) {
		contents, err := f.ask(ctx, peer, wanted)
		if err := errors.Join(err, f.cfg.Store.Refill(contents)); err != nil {
			return fmt.Errorf("ask %s: %w", f.cfg.Mesh.NameOf(peer), err)
		}
	}
	return nil
}

// ask returns what has arrived, also with an error.
func (f *refiller) ask(ctx context.Context, peer storage.NodeID, wanted []storage.Hash) (map[storage.Hash][]byte, error) {
	stream, err := rpc.Open(ctx, f.cfg.Mesh, peer, Stream)
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	conn := jsonline.New(stream)
	conn.SetDeadline(time.Now().Add(lineTime))
	if err := jsonline.Send(conn, wanted); err != nil {
		return nil, err
	}
	contents, size := map[storage.Hash][]byte{}, 0
	for range wanted {
		conn.SetDeadline(time.Now().Add(lineTime))
		line, err := jsonline.Receive[refillLine](conn)
		if err != nil || line.Commit.IsZero() || size > maxAnswer {
			return contents, err
		}
		contents[line.Commit] = line.Content
		size += len(line.Content)
	}
	return contents, nil
}

func (f *refiller) findings() []api.Finding {
	missing := f.cfg.Ledger.Unexplained()
	if len(missing) == 0 {
		return nil
	}
	count := words.Count(len(missing), "commit")
	if !f.asked.Load() {
		return []api.Finding{finding(api.LevelNote, "", "the content of %s is missing without a valid erasure; other nodes will be asked", count)}
	}
	var examples []string
	for _, h := range missing[:min(len(missing), maxAsked)] {
		if c, err := f.cfg.Store.Commit(h); err == nil && c.Kind.Listed() {
			examples = append(examples, fmt.Sprintf("%s %.10s", f.cfg.Wiki.NameOf(c.Path), h))
		}
	}
	if len(examples) == 0 { // only comments and pushes, which no command names
		return []api.Finding{finding(api.LevelNote, refillAdvice, "the content of %s is missing without a valid erasure", count)}
	}
	return []api.Finding{finding(api.LevelAct, refillAdvice+". To accept the loss: erwik erase revision PAGE REV",
		"the content of %s is missing without a valid erasure, and no reachable node has it: %s", count, words.List(examples))}
}

const refillAdvice = "start a node that has it, or restore an earlier backup with --as-new and let it join"
