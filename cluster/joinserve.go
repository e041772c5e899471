package cluster

import (
	"crypto/tls"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/storage"
)

// serveJoin is the listener's side of a join.
func (n *Node) serveJoin(conn *tls.Conn, from storage.NodeID) error {
	defer conn.Close()
	select {
	case n.joins <- struct{}{}:
		defer func() { <-n.joins }()
	default:
		n.count("join_flood")
		return errors.New("cluster: too many running joins")
	}
	conn.SetDeadline(time.Now().Add(joinTime))
	refuse := func(err error) error {
		n.count("join_refused")
		n.health.refusedJoin(conn.RemoteAddr().String(), err)
		return errors.Join(err, writeJoin(conn, refusal(err)))
	}
	asked, err := readJoin(conn)
	if errors.Is(err, ErrVersion) {
		return refuse(err)
	}
	if err != nil {
		return err
	}
	exporter, err := joinExporter(conn)
	if err != nil {
		return err
	}
	secret, err := n.checkJoin(exporter, asked, from)
	if err == nil {
		err = n.checkCapabilities(from, conn.ConnectionState())
	}
	if err != nil {
		return refuse(err)
	}
	if n.defersFounding(asked) {
		return writeJoin(conn, refusal(errNoWikiYet))
	}
	greeting, err := n.greetDialer(from, asked)
	if err != nil {
		return refuse(err)
	}
	answer := joinMessage{Proof: hex.EncodeToString(joinProof(secret, roleListener, exporter)), Name: n.cfg.Name, Greeting: greeting}
	answer.standing = n.standing()
	answer.Follows = secret == n.cfg.Secret && n.follows(from, asked, answer)
	members := n.cfg.Store.Members()
	err = n.admitDialer(from, asked.Name, secret, answer.Follows)
	if err != nil {
		return errors.Join(err, writeJoin(conn, refusal(fmt.Errorf("store admission: %w", err))))
	}
	n.noteFounding(asked)
	n.log.Info("node joined", "node", asked.Name, "id", from.String(), "address", conn.RemoteAddr().String())
	answer.Seeking, answer.introduction = n.seeksWiki(), n.introduce(from)
	if err := writeJoin(conn, answer); err != nil {
		return err
	}
	theirs, err := readJoin(conn)
	if err != nil {
		return err
	}
	switch {
	case answer.Follows:
		n.noteUnion(answer, members, nil)
		err = n.takeSponsor(from, theirs.introduction)
	case asked.Seeking && !answer.Seeking && asked.Since != 0:
		n.noteUnion(asked, theirs.Known, members)
		fallthrough
	default:
		err = n.learn(theirs.introduction, from, false)
	}
	if err != nil {
		return err
	}
	n.joined() // nodes that wait for one another have now founded a mesh
	return nil
}

func (n *Node) checkJoin(exporter []byte, asked joinMessage, from storage.NodeID) (secret string, err error) {
	proof, err := hex.DecodeString(asked.Proof)
	if err != nil {
		return "", errWrongSecret
	}
	if secret, err = n.matchSecret(proof, roleDialer, exporter, from); err != nil {
		return "", err
	}
	if n.cfg.Store.IsBanned(from) {
		return "", errBanned
	}
	n.do(func(c *mesh.Core, _ mesh.Time) { err = c.Full(from) })
	return secret, err
}

// greetDialer takes the greeting of the dialer, and returns that of this node.
func (n *Node) greetDialer(from storage.NodeID, asked joinMessage) (json.RawMessage, error) {
	greeting, err := n.greeter().Greeting(n.ctx)
	if err != nil {
		return nil, err
	}
	if asked.Rejoins && !n.cfg.Store.IsMember(from) && n.strangers().BringsAccounts(greeting, asked.Greeting) {
		return nil, errForeignAccounts
	}
	return greeting, n.greeter().Accept(n.ctx, from, asked.Greeting)
}

// admitDialer stores the admission, and that a token was used for it.
func (n *Node) admitDialer(from storage.NodeID, name, secret string, asSponsor bool) error {
	switch {
	case asSponsor:
		return n.admit(n.cfg.Store.AdmitSponsor, from, name)
	case secret == n.cfg.Secret:
		return n.admit(n.cfg.Store.Admit, from, name)
	}
	return useToken(n.cfg.Dir, secret, from, func() error { return n.admit(n.cfg.Store.Admit, from, name) })
}
