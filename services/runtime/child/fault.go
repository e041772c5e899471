package child

import "errors"

// FaultStatus is the exit status of a child whose failure satisfies [IsFault].
const FaultStatus = 3

// fault is a failure that a program would meet on any host.
type fault struct{ error }

func (f fault) Unwrap() error { return f.error }

// Blame marks err as the fault of a program or its settings, and not of its host. The text stays the same.
func Blame(err error) error { return fault{err} }

// IsFault reports whether err wraps a result of [Blame].
func IsFault(err error) bool {
	_, found := errors.AsType[fault](err)
	return found
}
