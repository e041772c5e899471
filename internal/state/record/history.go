package record

import (
	"slices"
	"time"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

// maxHistory bounds the versions that [History] reads.
const maxHistory = 1000

// Written is a version of a record as one node has saved it.
type Written struct {
	By storage.NodeID
	At time.Time // by the clock of that node
	// Value is JSON, or empty for a deletion.
	Value []byte
}

// History returns the latest versions of a record that count, in the order of their arrival at this node. A version
// that several nodes have saved is there once for each.
func History(store *storage.Store, recordType, key string) (all []Written, err error) {
	revisions, err := store.History(format.RecordPath(recordType, key), 0, maxHistory)
	if err != nil {
		return nil, err
	}
	for _, r := range slices.Backward(revisions) {
		content, err := store.Content(r.Hash)
		if err != nil {
			return nil, err
		}
		if v, err := parse(content); err == nil { // a malformed one takes no part in the fold either
			all = append(all, Written{By: r.Log.Node, At: r.Committer.When(), Value: v.envelope.Value})
		}
	}
	return all, nil
}

// WrittenBy reports whether one of nodes has saved a version of a record that counts.
func WrittenBy(store *storage.Store, recordType, key string, nodes []storage.NodeID) (bool, error) {
	all, err := History(store, recordType, key)
	return slices.ContainsFunc(all, func(w Written) bool { return slices.Contains(nodes, w.By) }), err
}
