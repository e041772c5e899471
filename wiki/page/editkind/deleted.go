package editkind

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// MoveOfDeleted marks a [Move] of a page or file that is deleted before and afterwards. It keeps the revisions under the
// rule of the folder that has moved, and is no news to anybody.
const MoveOfDeleted Kind = "move-deleted@erwik.invalid"

// MovesDeleted reports whether a commit has that mark.
func MovesDeleted(c *storage.Commit) bool {
	return c.Import == "" && Kind(c.Committer.Email) == MoveOfDeleted
}

// IsHousekeeping reports whether a commit changes nothing that readers see: it is a [Merge] or a [MoveOfDeleted]. Lists of
// changes and notifications leave it out, and it is nobody's edit.
func IsHousekeeping(c *storage.Commit) bool {
	return api.IsAutomaticMerge(c) || MovesDeleted(c)
}
