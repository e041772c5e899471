package join

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"time"

	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/storage"
)

// Attempt is one attempt to join the node at an address of Config.Join.
type Attempt struct {
	Address string
	Token   Token
	// settled says that the address has led to a member in this run, which needs no further join.
	settled bool
	// plain asks for an ordinary join, also if the node there has replaced a member.
	plain bool
}

// Try is the dialer's side of a join.
func (j *Joiner) Try(a Attempt) error {
	ctx, cancel := context.WithTimeout(j.life, Timeout)
	defer cancel()
	want := a.Token.Node
	if j.cfg.Secret != "" && j.hasMesh() {
		want = storage.NodeID{} // the secret serves for a node that has replaced the one of the token
	}
	conn, peer, err := j.cfg.Node.DialJoin(ctx, a.Address, want)
	if err != nil {
		return err
	}
	defer conn.Close()
	if peer == j.self {
		j.setOccupant(a.Address, peer)
		return errOwnAddress
	}
	rejoins := !a.plain && j.isReplaced(a.Address, peer) && peer != a.Token.Node
	member := j.cfg.Store.IsMember(peer)
	if member {
		j.cfg.Node.FoundAt(peer, a.Address) // whatever becomes of the token
		j.meet(a.Address)
	}
	secret := a.Token.Secret
	switch {
	case rejoins && j.cfg.Secret != "":
		secret = j.cfg.Secret
	case member && secret == "" && j.cfg.Node.IsCarried(peer):
		j.setOccupant(a.Address, peer)
		return j.askForRecords(conn, peer)
	case member && (secret == "" || a.settled):
		j.setOccupant(a.Address, peer)
		return nil
	case secret == "":
		return fmt.Errorf("%w: that node is not in this node's mesh, so the join needs a token or a secret", errRefused)
	case !a.Token.Node.IsZero() && peer != a.Token.Node:
		return fmt.Errorf("node %s… is at this address, but node %s… made the token. Create one on the node that you join: erwik token",
			peer.Short(), a.Token.Node.Short())
	}
	err = j.askToJoin(ctx, conn, joinPeer{id: peer, address: a.Address, secret: secret, rejoins: rejoins})
	if err == nil {
		j.setOccupant(a.Address, peer)
	}
	return err
}

// joinPeer is the listener of a join.
type joinPeer struct {
	id      storage.NodeID
	address string
	secret  string
	rejoins bool // see standing.Rejoins
}

// askToJoin exchanges the messages of a join.
func (j *Joiner) askToJoin(ctx context.Context, conn *tls.Conn, peer joinPeer) error {
	conn.SetDeadline(time.Now().Add(Timeout))
	if j.cfg.Store.IsBanned(peer.id) {
		return fmt.Errorf("node %s…: %w", peer.id.Short(), storage.ErrBanned)
	}
	if err := j.cfg.Node.CheckCertificate(peer.id, conn.ConnectionState()); err != nil {
		return fmt.Errorf("%w: node %s…: %w", errRefused, peer.id.Short(), err)
	}
	request, answer, err := j.exchangeProofs(ctx, conn, peer)
	if err != nil {
		return err
	}
	member, members := j.cfg.Store.IsMember(peer.id), j.cfg.Store.Members()
	if peer.rejoins && !member && j.cfg.Greeter.BringsAccounts(answer.Greeting, request.Greeting) {
		return fmt.Errorf("%w: %w", errRefused, errForeignAccounts) // the listener may have been misled, or lie
	}
	if err := j.cfg.Greeter.Accept(ctx, peer.id, answer.Greeting); err != nil {
		return fmt.Errorf("%w: %w", errRefused, err)
	}
	j.cfg.Node.FoundAt(peer.id, peer.address)
	sponsored := isSponsored(request, answer, member)
	save := j.cfg.Store.Admit
	if sponsored {
		save = j.cfg.Store.AdmitSponsor
	}
	if err := j.admit(save, peer.id, answer.Name); err != nil {
		return err
	}
	j.meet(peer.address)
	j.noteFounding(answer)
	if sponsored {
		if request.Seeking && !answer.Seeking && !member {
			j.noteUnion(request, members, nil)
		}
		err = j.TakeSponsor(peer.id, answer.Introduction)
	} else {
		j.noteUnion(answer, answer.Known, members)
		err = j.learn(answer.Introduction, peer.id, false)
	}
	if err != nil {
		return err
	}
	return WriteMessage(conn, Message{Introduction: j.Introduce(peer.id).Without(answer.Introduction)})
}

// exchangeProofs sends the first message, and returns it with an answer whose proof is valid.
func (j *Joiner) exchangeProofs(ctx context.Context, conn *tls.Conn, peer joinPeer) (request, answer Message, err error) {
	exporter, err := Exporter(conn)
	if err != nil {
		return request, answer, err
	}
	request = Message{Proof: hex.EncodeToString(Proof(peer.secret, RoleDialer, exporter)), Name: j.cfg.Name}
	request.Seeking, request.Standing = j.seeksWiki(), j.standing()
	request.Rejoins = peer.rejoins
	request.Greeting, err = j.cfg.Greeter.Greeting(ctx)
	if err == nil {
		err = WriteMessage(conn, request)
	}
	if err != nil {
		return request, answer, err
	}
	answer, err = ReadMessage(conn)
	err = cmp.Or(err, refusalOf(answer))
	if err != nil {
		return request, answer, err
	}
	proof, err := hex.DecodeString(answer.Proof)
	if err != nil || !hmac.Equal(proof, Proof(peer.secret, RoleListener, exporter)) {
		return request, answer, errors.New("the other node does not know the secret; possibly a man in the middle")
	}
	return request, answer, nil
}

// refusalOf returns the error of an answer, or nil.
func refusalOf(answer Message) error {
	switch {
	case answer.Error == "":
		return nil
	case answer.Code == CodeNoWikiYet:
		return errNoWikiYet
	case answer.Code == CodeForeignAccounts:
		return fmt.Errorf("%w: %w", errRefused, errForeignAccounts)
	case answer.Error == ErrExpired.Error(), answer.Error == ErrUsed.Error():
		return fmt.Errorf("%w: %w: %s", errRefused, errSpentToken, answer.Error)
	case answer.Code == CodeBanned:
		return fmt.Errorf("%w: %w", errRefused, cause.Mark(errBanned, cause.ErrBanned))
	case answer.Error == errPeerFull.Error():
		return fmt.Errorf("%w: %w", errRefused, cause.Mark(errPeerFull, cause.ErrPeerFull))
	}
	return fmt.Errorf("%w: %.500s", errRefused, answer.Error)
}
