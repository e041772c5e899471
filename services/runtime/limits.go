package runtime

import "time"

// The limits of deployments.
const (
	maxDeployments = 256
	maxSpec        = 64 << 10 // bytes of JSON
	maxDescription = 10 << 10 // of these, for doc, source and endpoints
	maxDomains     = 16       // of one service
	maxMounts      = 16
	maxSidecars    = 8
	maxLabels      = 4 << 10 // bytes of all labels of a host
	maxInstances   = 16      // of one service on one host, with the draining ones
	maxPath        = 4 << 10 // bytes of an upload's origin
	maxReason      = 300     // bytes
)

// The limits of calls.
const (
	maxDepth = 1024
	// maxOutgoing bounds the open calls of one instance, and so the recursion of a guest that drops the depth header.
	maxOutgoing = 2048
	// defaultConcurrency open calls are a load of 100 %, unless the service sets a limit.
	defaultConcurrency = 8
	// From a load of lastingLoad percent, that many calls are more than a burst.
	lastingLoad = 50
	// A response that is silent for streamPause was idle meanwhile.
	streamPause        = 400 * time.Millisecond
	maxPortConnections = 1024
)

// The limits of a service's log on one node.
const (
	maxLogLines = 1000
	maxLogLine  = 2 << 10 // bytes
	maxLogRate  = 1000    // lines of one guest per second
)

const (
	reconcileEvery = 250 * time.Millisecond
	tidyEvery      = 10 * time.Second
	measureEvery   = 2 * time.Second
	checkEvery     = 2 * time.Second

	// startTime bounds the time from a guest's start to its first response; slowStartTime allows for compiling a
	// module or pulling an image.
	startTime     = time.Minute
	slowStartTime = 3 * time.Minute
	rolloutTime   = 10 * time.Minute
	// A trial repeats its check trialChecks times, each after trialPause.
	trialChecks = 2
	trialPause  = 100 * time.Millisecond
	// suspectTime is how long an instance may leave a check unanswered before it gets no new calls.
	suspectTime = 3 * time.Second
	// A draining instance stays for lingerTime, for the gateways that have not heard of it, and at most for drainTime.
	lingerTime = 2 * time.Second
	drainTime  = 15 * time.Minute
	// The pause after a failure doubles from minBackoff to maxBackoff. An instance that lives that long resets it.
	minBackoff = 500 * time.Millisecond
	maxBackoff = time.Minute
)
