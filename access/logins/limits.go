package logins

import "time"

// docs/reference/limits.md lists these limits.
const (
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

	providerSession = 24 * time.Hour // so that a removal at the provider takes effect

	// The durations and lists of the settings.
	minSetting, maxSetting = time.Minute, 365 * 24 * time.Hour
	maxSignUpEntries       = 50

	noteEvery = time.Minute // how often one lock is logged

	// The handover of a login to an app.
	codeTTL           = 2 * time.Minute
	ownerTTL          = 400 * 24 * time.Hour // as long as browsers keep any cookie
	maxDroppedCookies = 30                   // so that the response's header fits the 4 KiB of nginx

	cachedLogins = 4096
)
