package join

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"time"

	"github.com/erwik/erwik/storage"
)

// Members that only sticks have connected lack each other's records, without which no link forms. Their keys are proof
// enough to exchange those. Nobody is admitted by that, so it changes nothing about who can ban whom.

var errNotAdmittedYet = errors.New("the admission of this node has not arrived there. Bring a stick first, or join with a token")

func (j *Joiner) records(to storage.NodeID) Introduction {
	return Introduction{Entries: j.Introduce(to).Entries}
}

// askForRecords is the dialer's side.
func (j *Joiner) askForRecords(conn *tls.Conn, peer storage.NodeID) error {
	conn.SetDeadline(time.Now().Add(Timeout))
	if err := j.cfg.Node.CheckCertificate(peer, conn.ConnectionState()); err != nil {
		return err
	}
	if err := WriteMessage(conn, Message{Carried: true, Introduction: j.records(peer)}); err != nil {
		return err
	}
	answer, err := ReadMessage(conn)
	if err := cmp.Or(err, refusalOf(answer)); err != nil {
		return err
	}
	return j.learn(answer.Introduction, peer, false)
}

// serveRecords is the listener's side.
func (j *Joiner) serveRecords(conn *tls.Conn, from storage.NodeID, asked Message, refuse func(error) error) error {
	switch {
	case j.cfg.Store.IsBanned(from):
		return refuse(errBanned)
	case !j.cfg.Store.IsMember(from):
		return refuse(errNotAdmittedYet)
	}
	if err := j.cfg.Node.CheckCertificate(from, conn.ConnectionState()); err != nil {
		return refuse(fmt.Errorf("node %s…: %w", from.Short(), err))
	}
	if err := j.learn(asked.Introduction, from, false); err != nil {
		return err
	}
	return WriteMessage(conn, Message{Introduction: j.records(from).Without(asked.Introduction)})
}
