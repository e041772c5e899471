package receipt

import (
	"context"
	"errors"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/erwik/erwik/storage"
)

// member is a node that gets the change at some time.
type member struct {
	name                  string
	neighbor, near, older bool
	silent                bool // it tells only the relay that has brought the change
	gets                  time.Time
}

func (member) Node() storage.NodeID { return storage.NodeID{} }

func (member) OwnLog() storage.LogID { return storage.LogID{} }

func (m member) Position(storage.LogID) storage.Position {
	if time.Now().Before(m.gets) {
		return storage.Position{Sequence: 1}
	}
	return storage.Position{Sequence: 2}
}

// members are numbered by the first byte of their IDs.
type members []member

func (m members) CountedMembers() (ids []storage.NodeID) {
	for i := range m {
		ids = append(ids, storage.NodeID{byte(i)})
	}
	return ids
}

func (m members) NameOf(id storage.NodeID) string { return m[id[0]].name }

func (m members) IsNeighbor(id storage.NodeID) bool { return m[id[0]].neighbor }

func (m members) IsNear(id storage.NodeID) bool { return m[id[0]].near }

func (m members) Holds(id storage.NodeID, log storage.LogID, sequence uint64) bool {
	return m.IsNeighbor(id) && !m[id[0]].silent && m[id[0]].Position(log).Sequence >= sequence
}

func (m members) OpenStream(_ context.Context, id storage.NodeID, _ string) (net.Conn, error) {
	if m[id[0]].older {
		return nil, errors.New("unknown protocol")
	}
	ours, theirs := net.Pipe()
	go Collector{Store: m[id[0]]}.Serve(storage.NodeID{}, theirs)
	return ours, nil
}

func TestNeighborBehindARelayIsAsked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		mesh := members{
			{name: "self"},
			{name: "silent", neighbor: true, near: true, silent: true},
			{name: "older", neighbor: true, near: true, older: true, gets: began.Add(2 * askAfter)},
		}
		got := Collector{Store: mesh[0], Mesh: mesh}.Missing(t.Context())
		if took := time.Since(began); len(got) > 0 || took >= patience {
			t.Errorf("after %v, these are missing: %q", took, got)
		}
	})
}

func TestMissing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		soon, late := time.Now().Add(time.Second), time.Now().Add(time.Minute)
		mesh := members{
			{name: "self"},
			{name: "neighbor", neighbor: true, older: true, gets: soon},
			{name: "relayed", near: true, gets: soon},
			{name: "late neighbor", neighbor: true, gets: late},
			{name: "late relayed", near: true, gets: late},
			{name: "older relayed", near: true, older: true},
			{name: "silent and far", neighbor: true, silent: true},
			{name: "unreached"},
		}
		got := Collector{Store: mesh[0], Mesh: mesh}.Missing(t.Context())
		if want := []string{"late neighbor", "late relayed", "older relayed", "silent and far", "unreached"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
