package cluster

import (
	"crypto/ed25519"
	"encoding/hex"
	"testing"

	"github.com/erwik/erwik/cluster/internal/join"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/storage"
)

// TestNewcomerNamesGhosts: a newcomer names 1,000 nodes that do not exist, and signs records for
// them. The mesh takes few of them, and others can still join.
func TestNewcomerNamesGhosts(t *testing.T) {
	a := start(t, "a")
	evil := start(t, "evil")
	conn, err := evil.dialTLS(t.Context(), a.address(), protoJoin, a.self)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	exporter, err := join.Exporter(conn)
	if err != nil {
		t.Fatal(err)
	}
	if err := join.WriteMessage(conn, join.Message{Proof: hex.EncodeToString(join.Proof(testSecret, join.RoleDialer, exporter)), Name: "evil"}); err != nil {
		t.Fatal(err)
	}
	if answer, err := join.ReadMessage(conn); err != nil || answer.Error != "" {
		t.Fatalf("join: %v %s", err, answer.Error)
	}
	var ghosts join.Introduction
	for range 1000 {
		public, key, _ := ed25519.GenerateKey(nil)
		id := storage.NodeID(public)
		r := mesh.Record{Name: "ghost", Addresses: []string{"127.0.0.1:9"}, Sponsor: evil.self}
		copy(r.Admission[:], ed25519.Sign(evil.key, mesh.AdmissionBytes(id)))
		e := &replicated.Entry{Owner: id, Incarnation: 1, Kind: replicated.KindNode, Version: 1, Value: r.Append(nil)}
		copy(e.Sig[:], ed25519.Sign(key, e.SignedBytes(nil)))
		ghosts.Known, ghosts.Entries = append(ghosts.Known, id), append(ghosts.Entries, e.Append(nil))
	}
	if err := join.WriteMessage(conn, join.Message{Introduction: ghosts}); err != nil {
		t.Fatal(err)
	}
	conn.Read(make([]byte, 1)) // the far end closes when it has read all
	known := 0
	a.do(func(c *mesh.Core, _ mesh.Time) { known = len(c.Known()) })
	if known < 2 || known > 20 {
		t.Errorf("it knows %d nodes", known)
	}
	b := start(t, "b", a.address())
	save(t, b.cfg.Store, "P.md", "x")
	awaitEqual(t, a, b)
}
