package doctor

import (
	"context"
	"errors"
	"net"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/lib/cause"
	"github.com/erwik/erwik/internal/lib/errno"
	"github.com/erwik/erwik/storage"
)

// This file chooses remedies for failed connections. It decides by errors, never by their text.

// twinAdvice is the remedy for two nodes with one key.
const twinAdvice = "two nodes use the same node.key. Stop the copy, and run there:  erwik backup FILE --data DIR  and  " +
	"erwik restore FILE --data NEW --as-new.  Start it with NEW and a new --name, and let it join. " +
	"Then restart the original, which ends this alarm"

// movedAdvice is for members that have all got new addresses, so that none can dial another.
const movedAdvice = ". If it runs at a new address, restart this node with --join and that address; members need no token"

// joinAdvice returns the solution for a failing join.
func joinAdvice(err error) string {
	switch {
	case errors.Is(err, cluster.ErrVersion):
		return "at the older node, " + upgradeAdvice
	case errors.Is(err, cause.ErrBanned):
		return "ask the operators of the other nodes why. The pages that are here stay readable"
	case errors.Is(err, storage.ErrBanned):
		return "that node is banned, so start this one without its address in --join"
	case errors.Is(err, cause.ErrPeerFull):
		return "free some space on the other node; this one keeps trying"
	case errors.Is(err, storage.ErrDiskFull):
		return "free some space here; the join is retried"
	case errors.Is(err, cause.ErrJoinRefused) && !errors.Is(err, cause.ErrLacksCapability):
		return "the other node refuses this one. Unless it names another remedy, run  erwik token --data DIR  there, and start this node with that --token"
	case isOtherProgram(err):
		return "another program or a proxy answers at that address, and nodes cannot talk through a web proxy. " +
			"Give --join the other node's own port, that of its --listen. If a port forwarder leads there, start that node"
	}
	return dialAdvice(err)
}

// isOtherProgram reports whether something has answered, but not as a node does.
func isOtherProgram(err error) bool {
	network, _ := errors.AsType[net.Error](err)
	isSilent := network != nil && network.Timeout() || errno.IsUnreachable(err)
	isNode := errors.Is(err, cause.ErrOtherKey) || errors.Is(err, cause.ErrLacksCapability) || errors.Is(err, cause.ErrTurnedAway)
	return errors.Is(err, cause.ErrHandshake) && !isSilent && !isNode
}

// dialAdvice returns the solution for an unreachable address. err is nil if no attempt has failed.
func dialAdvice(err error) string {
	_, unresolved := errors.AsType[*net.DNSError](err)
	network, _ := errors.AsType[net.Error](err)
	switch {
	case err == nil:
		return "is it running? Run  erwik doctor  there"
	case errors.Is(err, cause.ErrLacksCapability):
		return "its release is too old for this mesh: " + upgradeAdvice
	case errno.IsRefused(err):
		return "its machine answers, but erwik does not. Start it there, or correct its --advertise"
	case unresolved:
		return "its host name does not resolve. Correct DNS or /etc/hosts, or start it with --advertise and an IP address"
	case network != nil && network.Timeout(), errors.Is(err, context.DeadlineExceeded), errno.IsUnreachable(err):
		return "its machine does not answer. Check that it is on, that firewalls allow TCP to this port, and that no slow line is full"
	case errors.Is(err, cause.ErrTurnedAway):
		return "it refuses this node. Run  erwik network bans  there; if this node is not banned, wait a moment"
	case errors.Is(err, cause.ErrOtherKey):
		return "another key answers at its address. If it has lost its data, run  erwik token --data DIR  here, and start it with " +
			"this node's --join and that --token. If it has moved, correct its --advertise"
	case errors.Is(err, cause.ErrHandshake):
		return "another node or a proxy answers at its address. If a proxy or port forwarder leads to it, start it; otherwise correct its --advertise"
	}
	return "read its log, and run  erwik doctor  there"
}
