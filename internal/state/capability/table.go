package capability

import (
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/storage"
)

// The capabilities that are activated. Nodes announce others, too, of which older releases misread nothing.
const (
	Access   = "access"   // a node enforces access rules
	Sharing  = "sharing"  // its gateway names callers and charges prices, and it follows policies
	Logins   = "logins"   // it enforces restrictions of logins
	Apps     = "apps"     // it obeys the settings of services that release 0.3.0 would drop
	Mounts   = "mounts"   // the same for release 0.4.0
	Erase    = "erase"    // it reads stubs and obeys erasures
	Together = "together" // it merges the commits of people who write together

	EraseChoices = "erase-choices" // it widens no erasure that leaves matches out, and obeys cancellations
	H2C          = "h2c"           // it speaks HTTP/2 to the deployed services that ask for it
	Volumes      = "volumes"       // it knows a working directory in a volume, and the mounts in that

	LargeFiles = "large-files" // it reads files above 64 MiB, and leaves them out of git
	Layouts    = "layouts"     // it obeys the stored layout of mounts, and a service's own DATA_DIR beside a volume

	ExternalUsers = "external-users" // it does not count them among all users
)

// row says what the activation of a capability means.
type row struct {
	since       string                     // the first release that has it
	raiseFormat func(*storage.Store) error // nil if older releases can still open the data
	lackedBy    string                     // the key of the refusal, which takes the names of nodes
}

// rowOf is the table of capabilities. Those that one future release adds must share one format.
func rowOf(capability string) row {
	switch capability {
	case Access:
		return row{"0.3.0", (*storage.Store).MarkRestricted, "these nodes have not announced that they enforce access rules: %s"}
	case Logins:
		return row{"0.4.0", (*storage.Store).MarkGuarded, "these nodes have not announced that they enforce restrictions of logins: %s"}
	case Apps:
		return row{"0.4.0", (*storage.Store).MarkExtended, lackedBy}
	case Mounts:
		return row{"0.5.0", (*storage.Store).MarkMounts, lackedBy}
	case Erase:
		return row{"0.5.0", (*storage.Store).MarkErased, "these nodes have not announced that they can erase: %s"}
	case Together:
		return row{"0.5.0", (*storage.Store).MarkSessions, "these nodes have not announced that people can write together there: %s"}
	case H2C, Volumes, EraseChoices:
		return row{"0.6.0", storage.MarkChoices, lackedBy}
	case LargeFiles:
		return row{"0.7.0", storage.MarkLargeFiles, "these nodes have not announced that they take files above 64 MiB: %s"}
	case Layouts:
		return row{"0.7.0", storage.MarkLargeFiles, lackedBy}
	case storage.MarkedBansCapability:
		return row{"0.8.0", storage.MarkBans, lackedBy}
	case ExternalUsers:
		return row{"0.8.0", storage.MarkBans, "these nodes have not announced that they confine external users: %s"}
	default: // Sharing
		return row{"0.3.0", nil, lackedBy}
	}
}

const lackedBy = "these nodes have not announced that they support this: %s"

func (r row) warning() i18n.Message {
	if r.raiseFormat == nil {
		return i18n.Format("this first use ends rollbacks: older releases, before %s, cannot link to this mesh", r.since)
	}
	return i18n.Format("this first use ends rollbacks: older releases, before %s, can neither link to this mesh nor open its data directories and backups", r.since)
}
