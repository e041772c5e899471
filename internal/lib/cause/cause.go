// Package cause names why something has failed, so that doctor can choose its advice by the error and not by its
// text. Marking an error leaves its text as it is.
package cause

import "errors"

// The causes.
var (
	ErrLacksCapability  = errors.New("the other node lacks a capability that the mesh uses")
	ErrHandshake        = errors.New("the far end is not the expected node")
	ErrOtherKey         = errors.New("another node answers at the address")
	ErrTurnedAway       = errors.New("the other node has refused the handshake")
	ErrJoinRefused      = errors.New("the other node has refused the join")
	ErrBanned           = errors.New("this node is banned")
	ErrPeerFull         = errors.New("the disk of the other node is full")
	ErrMerging          = errors.New("two histories of the git branch are being merged")
	ErrIncomplete       = errors.New("commits or files are missing at this node")
	ErrDecidedElsewhere = errors.New("the decisions about git come by stick")
)

type marked struct {
	error
	cause error
}

func (m *marked) Unwrap() []error { return []error{m.error, m.cause} }

// Mark returns an error with the text of err that is also cause.
func Mark(err, cause error) error { return &marked{err, cause} }
