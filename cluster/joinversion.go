package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/erwik/erwik/storage"
)

// errVersion means that the other side of a join runs a release that cannot talk to this one.
var errVersion = errors.New("version mismatch")

func versionMismatch(theirs int) error {
	return fmt.Errorf("%w: the other node speaks mesh protocol %d, this node %d; upgrade the older one", errVersion, theirs, joinVersion)
}

// explainHangUp finds out why a node closed a join without a response. Protocol 1 does that to a
// request of another version, but responds to one of its own. The probe carries no proof.
func (j *joiner) explainHangUp(ctx context.Context, address string, peer storage.NodeID, cause error) error {
	conn, _, err := j.cfg.Node.DialJoin(ctx, address, peer)
	if err != nil {
		return cause
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	if err := writeJoin(conn, joinMessage{Version: 1}); err != nil {
		return cause
	}
	if _, err := readJoin(conn); errors.Is(err, errVersion) {
		return err
	}
	return cause
}
