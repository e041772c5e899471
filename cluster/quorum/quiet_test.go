package quorum

import (
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/erwik/erwik/internal/lib/timing"
)

// loop is a stream layer that dials itself.
type loop struct{ *layer }

func (l loop) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) {
	here, there := net.Pipe()
	l.conns <- there
	return here, nil
}

func TestQuietTransportSendsAllNews(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stream := loop{newLayer(&Quorum{}, nil)}
		transport := newQuietTransport(&raft.NetworkTransportConfig{Stream: stream, Logger: hclog.NewNullLogger()})
		defer transport.Close()
		var arrived, refuses atomic.Bool
		go func() {
			for {
				select {
				case rpc := <-transport.Consumer():
					arrived.Store(true)
					term := rpc.Command.(*raft.AppendEntriesRequest).Term
					rpc.Respond(&raft.AppendEntriesResponse{Term: term, Success: !refuses.Load()}, nil)
				case <-t.Context().Done():
					return
				}
			}
		}()
		check := func(what string, request raft.AppendEntriesRequest, sent bool) {
			t.Helper()
			var response raft.AppendEntriesResponse
			err := transport.AppendEntries("follower", "follower", &request, &response)
			if got := arrived.Swap(false); got != sent || err != nil || response.Success == refuses.Load() {
				t.Errorf("%s: sent %v, want %v; %+v, %v", what, got, sent, response, err)
			}
		}
		heartbeat := raft.AppendEntriesRequest{Term: 1}
		check("the first heartbeat", heartbeat, true)
		check("a heartbeat that is not quiet", heartbeat, true)
		transport.quiet.Store(true)
		check("a repeated heartbeat", heartbeat, false)

		commit := raft.AppendEntriesRequest{Term: 1, PrevLogEntry: 7, PrevLogTerm: 1, LeaderCommitIndex: 6}
		check("a position", commit, true)
		commit.LeaderCommitIndex++
		check("a new commit index", commit, true)
		timing.Pause(quietEvery)
		check("a heartbeat that is due", heartbeat, true)
		check("the same commit index", commit, false)
		commit.Entries = []*raft.Log{{Index: 8, Term: 1}}
		check("an entry", commit, true)
		check("the same entry", commit, true)

		heartbeat.Term++
		check("a new term", heartbeat, true)
		refuses.Store(true)
		check("a refused entry", commit, true)
		check("a heartbeat after that", heartbeat, true)
	})
}
