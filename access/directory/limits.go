package directory

import "time"

// docs/reference/limits.md lists these limits.
const (
	MaxUsers, MaxGroups, MaxRules = 10_000, 1000, 1000
	MaxNamed                      = 200 // users and groups in a rule's list, or groups in a claim
	MaxOutside                    = 20  // names of one group at single sign-on
	MaxName, MaxSubject           = 64, 255
	MaxDisplayName                = 100 // characters

	// Users must not use up the rules with their personal folders.
	ReservedRules = 100 // of MaxRules, for admins
	MaxOwnRules   = 50  // in one personal folder

	// DefaultLifetime is that of a login, unless the [Settings] have another.
	DefaultLifetime = 30 * 24 * time.Hour

	syncWait = 30 * time.Second
)
