package join

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/cluster/replicated"
	"github.com/erwik/erwik/events"
	"github.com/erwik/erwik/events/wire"
	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/internal/lib/errno"
	"github.com/erwik/erwik/storage"
)

const (
	// MaxServed bounds the joins that a node serves at a time. It closes further ones.
	MaxServed = 64
	// Timeout bounds one join.
	Timeout = 2 * time.Minute
)

// Introduce returns the introduction of this node for another one.
func (j *Joiner) Introduce(to storage.NodeID) (i Introduction) {
	i.Admission = ed25519.Sign(j.cfg.Store.Key(), mesh.AdmissionBytes(to))
	j.cfg.Node.WithCore(func(c *mesh.Core, _ mesh.Time) {
		i.Known = c.Known()
		for _, e := range c.Entries() {
			i.Entries = append(i.Entries, e.Append(nil))
		}
	})
	return i
}

// learn takes the introduction of another node. Only a sponsor is trusted to name nodes; a
// newcomer could fill the mesh with nodes that do not exist.
func (j *Joiner) learn(i Introduction, from storage.NodeID, sponsor bool) error {
	var entries []*replicated.Entry
	for _, b := range i.Entries {
		r := wire.NewReader(b)
		e := replicated.Read(&r)
		if err := r.Done(); err != nil {
			return fmt.Errorf("read entry of the mesh: %w", err)
		}
		entries = append(entries, e)
	}
	if len(i.Known) > events.MaxNodes {
		return fmt.Errorf("join message with %d nodes", len(i.Known))
	}
	j.cfg.Node.WithCore(func(c *mesh.Core, now mesh.Time) {
		if sponsor {
			c.Learn(now, i.Known, entries...)
		} else {
			c.Introduce(now, from, entries...)
		}
	})
	return nil
}

var errRefused = cause.Mark(errors.New("refused"), cause.ErrJoinRefused)

var errOwnAddress = errors.New("the address leads to this node")

// errSpentToken means that a join token is used up or expired.
var errSpentToken = errors.New("spent token")

var errBanned = errors.New("this node is banned from the mesh")

var errPeerFull = errors.New("the disk of that node is too full to admit another")

// refusal returns the message that refuses a join. See refusalOf.
func refusal(err error) Message {
	switch {
	case errors.Is(err, storage.ErrDiskFull), errno.IsDiskFull(err):
		err = errPeerFull
	case errors.Is(err, errNoWikiYet):
		return Message{Error: err.Error(), Code: CodeNoWikiYet}
	case errors.Is(err, errBanned):
		return Message{Error: err.Error(), Code: CodeBanned}
	case errors.Is(err, errForeignAccounts):
		return Message{Error: err.Error(), Code: CodeForeignAccounts}
	}
	return Message{Error: err.Error()}
}

// admit makes a node a member by a commit.
func (j *Joiner) admit(save func(context.Context, storage.NodeID, string) error, id storage.NodeID, name string) error {
	if err := save(j.life, id, name); err != nil {
		return err
	}
	j.cfg.Node.UpdateMembers()
	return nil
}

// admissionState names the stored signature of the sponsor: its ID, then the signature.
const admissionState = "admission"

// setSponsor stores who let this node in. The own record names the first one.
func (j *Joiner) setSponsor(id storage.NodeID, admission []byte) error {
	if len(admission) != ed25519.SignatureSize {
		return fmt.Errorf("join: admission of %d bytes", len(admission))
	}
	if sponsor, _ := j.Sponsor(); !sponsor.IsZero() {
		return nil
	}
	value := append(id[:], admission...)
	if err := j.cfg.Store.PutState(storage.State{Name: admissionState, Value: value}); err != nil {
		return err
	}
	j.setAdmission(value)
	j.cfg.Node.SponsorChanged()
	return nil
}

func (j *Joiner) readAdmission() error {
	kept, err := j.cfg.Store.ReadState(admissionState)
	for _, s := range kept {
		j.setAdmission(s.Value)
	}
	return err
}
