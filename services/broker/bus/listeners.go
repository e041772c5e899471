package bus

import (
	"slices"
	"strings"

	"github.com/nats-io/nats-server/v2/server"
)

// HasListeners reports whether anything here may want messages of other nodes: a client, a subscriber over HTTP, or
// the upstream. The subscriptions of the connection with the ID except do not count.
func (b *Bus) HasListeners(except uint64) bool {
	if b.cfg.Upstream != "" {
		return true
	}
	list, err := serverOf(b).Subsz(&server.SubszOptions{Subscriptions: true, Account: server.DEFAULT_GLOBAL_ACCOUNT})
	if err != nil || list.Total > len(list.Subs) {
		return true
	}
	return slices.ContainsFunc(list.Subs, func(s server.SubDetail) bool {
		return s.Cid != except && !strings.HasPrefix(s.Queue, LocalQueue) && !strings.HasPrefix(s.Subject, "$SYS.")
	})
}
