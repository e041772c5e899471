// Package engine holds what all Pebble databases of a node have in common: their format on disk,
// and which of their errors mean damage.
package engine

import (
	"errors"
	"os"
	"strings"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/internal/lib/errno"
)

// Format is the format of all databases. Pebble upgrades a database irreversibly when it opens
// it, so a newer format prevents the rollback to an earlier release.
const Format = pebble.FormatValueSeparation

// IsContentError reports whether an error of Pebble is about the content of files, even if Pebble
// does not mark it as corruption. Exhausted resources, missing permissions, a held lock and a newer
// format are not.
func IsContentError(err error) bool {
	if errors.Is(err, os.ErrPermission) || errno.IsDiskFull(err) || errno.IsUnavailable(err) {
		return false
	}
	return !strings.Contains(err.Error(), "format major version") && !strings.Contains(err.Error(), "lock held")
}
