package storage

import "context"

// Inventory says what a backup holds and lacks besides pages and files.
type Inventory struct {
	Holds []BackupItem `json:"holds"`
	Lacks []BackupItem `json:"lacks"`
}

// MaxItemNames is the length at which the names of a [BackupItem] may be cut off.
const MaxItemNames = 100

// BackupItem is some data of one kind.
type BackupItem struct {
	Kind  string   `json:"kind"` // such as "object"
	Count int      `json:"count"`
	Names []string `json:"names,omitempty"` // some of them
	Why   string   `json:"why,omitempty"`   // they are lacking
	// Expected marks what a backup lacks by design or by choice. It does not count in [Backup.Incomplete].
	Expected bool `json:"expected,omitempty"`
}

// Supplement is what other packages add to a backup.
type Supplement struct {
	Name string // of the node, if the store was opened without one
	Inventory
	// DeclinesFiles says that the node lacks files because its operator has bounded their space; see [Backup.Unfetched].
	DeclinesFiles bool
	Blobs         []string // their IDs
	// Messages are the files of kept messages, relative to the folder "topics", with slashes.
	// One that has vanished has expired, and is left out.
	Messages []string
	// Volumes are the paths of archives, which a restore leaves in the folder "volumes/.restored".
	Volumes []string
}

// SupplementFunc is called once the moment of a backup is fixed. Saves go on meanwhile.
type SupplementFunc func(context.Context) (Supplement, error)

// unexpected counts what makes a backup incomplete.
func (i *Inventory) unexpected() (count int) {
	for _, item := range i.Lacks {
		if !item.Expected {
			count += item.Count
		}
	}
	return count
}
