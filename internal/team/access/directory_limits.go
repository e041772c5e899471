package access

import "time"

// docs/LIMITS.md lists these limits.
const (
	maxUsers, maxGroups, maxRules = 10_000, 1000, 1000
	maxTokens                     = 100 // of one user
	maxNamed                      = 200 // users and groups in a rule's list, or groups in a claim
	maxOutside                    = 20  // names of one group at single sign-on
	maxName, maxLabel, maxSubject = 64, 100, 255
	maxDisplayName                = 100      // characters
	minPassword, maxPassword      = 10, 1024 // characters

	// maxHashing passwords are hashed at once, each with hashMemory KiB, and maxHashWaiting wait.
	maxHashing, maxHashWaiting = 2, 64
	// An address may fail to log in freeAttempts times, a name five times as often, and then once per attemptEvery.
	freeAttempts = 10
	attemptEvery = 6 * time.Second
	// A known browser has as many free attempts, and so have the codes of a user.
	browserAttemptEvery, codeAttemptEvery = time.Minute, 10 * time.Minute
	// DeviceTTL is how long a browser stays known after a login.
	DeviceTTL  = 365 * 24 * time.Hour
	stepTTL    = 10 * time.Minute // from the password to the code
	touchEvery = time.Minute      // the idle timeout is exact to that, or to a tenth
	maxAgent   = 160              // characters of a browser's name

	passwordSession     = 30 * 24 * time.Hour
	providerSession     = 24 * time.Hour // so that a removal at the provider takes effect
	linkTTL, maxLinkTTL = 72 * time.Hour, 30 * 24 * time.Hour

	setupTTL = 24 * time.Hour     // of the link that a new wiki prints
	newFor   = 7 * 24 * time.Hour // how long a wiki counts as new

	// The durations and lists of the settings.
	minSetting, maxSetting = time.Minute, 365 * 24 * time.Hour
	maxSignUpEntries       = 50

	noteEvery = time.Minute // an import of many requests is one entry of the audit log

	cachedLogins = 4096
	cachedNames  = 100_000 // of people, in comparisons of rules
	syncWait     = 30 * time.Second
)
