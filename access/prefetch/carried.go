package prefetch

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/storage/format"
)

const (
	carriedPrefix = "access/carried/"
	// maxExported bounds the records that go ahead of a delivery, in bytes. The newest ones are chosen.
	maxExported = 4 << 20
)

// Carried does for a stick what a [Fetcher] does for a link. The rest of a partial delivery may take weeks, and nobody
// can be asked again, so these records are stored until their commits arrive.
type Carried struct {
	Store     *storage.Store
	Directory *directory.Directory

	mu      sync.Mutex
	applied bool // the directory has some
}

type carriedRecord struct {
	directory.Pending
	Commit storage.Hash   `json:"commit"`
	Node   storage.NodeID `json:"node"`
	time   int64
}

// Export returns the records about access that follow a version vector, or nil.
func (c *Carried) Export(after map[storage.LogID]uint64) ([]byte, error) {
	var records []carriedRecord
	err := c.Store.RecordCommits(directory.RecordPrefix, func(r storage.Revision, content []byte) error {
		if !r.Revoked && r.Sequence > after[r.Log] {
			records = append(records, carriedRecord{directory.Pending{Path: r.Path, Content: slices.Clone(content)}, r.Hash, r.Log.Node, r.Committer.Time})
		}
		return nil
	})
	if err != nil || records == nil {
		return nil, err
	}
	slices.SortFunc(records, func(a, b carriedRecord) int { return cmp.Compare(b.time, a.time) })
	count := 0
	for size := 0; count < len(records) && size < maxExported; count++ {
		size += len(records[count].Path) + len(records[count].Content)
	}
	return json.Marshal(records[:count])
}

// Import lets what another node has exported take rights away.
func (c *Carried) Import(exported []byte) error {
	var records []carriedRecord
	if err := json.Unmarshal(exported, &records); err != nil {
		return fmt.Errorf("read changes of access: %w", err)
	}
	var values []storage.State
	for _, r := range slices.DeleteFunc(records, c.isObsolete) {
		text, err := json.Marshal(r)
		if err != nil {
			return err
		}
		values = append(values, storage.State{Name: carriedPrefix + r.Commit.String(), Value: text})
	}
	if err := c.Store.PutState(values...); err != nil {
		return err
	}
	return c.Reload()
}

// isObsolete reports whether a record has arrived, or may never count.
func (c *Carried) isObsolete(r carriedRecord) bool {
	_, absent := c.Store.Locate(c.Store.Reissued(r.Commit))
	_, malformed := format.ParseEnvelope(r.Content)
	return absent == nil || malformed != nil || c.Store.IsBanned(r.Node)
}

// Reload gives the directory the stored records that are still on their way. Call it before the node serves.
func (c *Carried) Reload() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	stored, err := c.Store.ReadState(carriedPrefix)
	if err != nil || len(stored) == 0 && !c.applied {
		return err
	}
	var pending []directory.Pending
	var obsolete []storage.State
	for _, s := range stored {
		var r carriedRecord
		if json.Unmarshal(s.Value, &r) != nil || c.isObsolete(r) {
			obsolete = append(obsolete, storage.State{Name: s.Name})
		} else {
			pending = append(pending, r.Pending)
		}
	}
	if err := c.Store.PutStateUnsynced(obsolete...); err != nil && !errors.Is(err, storage.ErrDiskFull) {
		return err
	}
	c.applied = len(pending) > 0
	return c.Directory.SetCarried(pending)
}
