package node

import (
	"context"
	"maps"
	"runtime"
	"runtime/debug"
	"slices"

	"github.com/erwik/erwik/wiki/metrics"
)

// samples yields the metrics of all parts but the wiki, which has its own.
func (n *Node) samples(yield func(metrics.Sample)) {
	yield(allocationSample())
	meshSamples(n.member, yield)
	diskSamples(n.store, yield)
	n.space.Samples(yield)
	runtimeSamples(n.runtime.Usage(), yield)
	if n.broker != nil {
		brokerSamples(n.broker.Stats(), yield)
	}
	serviceSamples(n.services.Working(), yield)
	if n.backups != nil && !n.backups.Status().Off {
		backupSamples(n.backups.Status(), yield)
	}
	problems := n.diagnose(context.Background(), false).Problems
	for _, part := range slices.Sorted(maps.Keys(problems)) {
		yield(metrics.Sample{
			Name: "erwik_problems", Help: "Findings that need the operator, by part of the node; erwik doctor lists them.",
			Labels: [][2]string{{"part", part}}, Value: float64(problems[part]),
		})
	}
	if n.certificate != nil {
		certificateSamples(n.certificate.Expiry(), yield)
	}
}

// allocationSample returns the bytes that the process has allocated. Unlike CPU time, they do not depend on the machine's load.
func allocationSample() metrics.Sample {
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return metrics.Sample{
		Name: "erwik_allocated_bytes_total", Help: "Memory that the process has allocated, also what it has freed since.",
		Counter: true, Value: float64(stats.TotalAlloc),
	}
}

// sourceCommit returns the commit from which the program was built.
func sourceCommit() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	at := slices.IndexFunc(info.Settings, func(s debug.BuildSetting) bool { return s.Key == "vcs.revision" })
	if at < 0 {
		return "unknown"
	}
	return info.Settings[at].Value
}
