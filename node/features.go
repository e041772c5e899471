package node

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/erwik/erwik/operate/backup"
	"github.com/erwik/erwik/services/broker/bus"
	"github.com/erwik/erwik/services/runtime"
	"github.com/erwik/erwik/wiki/metrics"
)

// maxServiceSamples is how many services have a metric, in the order of their names.
const maxServiceSamples = 1000

// serviceSamples yields how many instances of each service work.
func serviceSamples(working map[string]int, yield func(metrics.Sample)) {
	for _, name := range slices.Sorted(maps.Keys(working))[:min(len(working), maxServiceSamples)] {
		yield(metrics.Sample{Name: "erwik_service_working", Help: "Instances that get calls, by service.", Labels: [][2]string{{"service", name}}, Value: float64(working[name])})
	}
}

// runtimeSamples yields the metrics of the services that this node hosts.
func runtimeSamples(usage []runtime.Usage, yield func(metrics.Sample)) {
	for _, u := range usage {
		emit := func(name, help string, value float64) {
			yield(metrics.Sample{
				Name: name, Help: help, Counter: strings.HasSuffix(name, "_total"), Labels: [][2]string{{"service", u.Service}}, Value: value,
			})
		}
		emit("erwik_runtime_instances", "Instances that run on this node.", float64(u.Running))
		emit("erwik_runtime_load", "Their working calls, as a share of the concurrency of one.", float64(u.Load)/100)
		emit("erwik_runtime_calls_total", "Calls to instances on this node.", float64(u.Calls))
		emit("erwik_runtime_errors_total", "Calls that ended with a 5xx or without a response.", float64(u.Errors))
		emit("erwik_runtime_call_seconds_total", "Time from calls to the start of their responses.", u.Time.Seconds())
		emit("erwik_runtime_failures_total", "Instances that crashed, hung or failed to start.", float64(u.Failures))
	}
}

// brokerSamples yields the metrics of messages.
func brokerSamples(s bus.Stats, yield func(metrics.Sample)) {
	emit := func(name, help string, value int) {
		yield(metrics.Sample{Name: name, Help: help, Counter: strings.HasSuffix(name, "_total"), Value: float64(value)})
	}
	emit("erwik_broker_routes", "Other brokers to which this one is connected.", s.Routes)
	emit("erwik_broker_upstreams", "1 while the upstream is connected.", s.Upstreams)
	emit("erwik_broker_subscriptions", "Subscriptions that this broker knows, with those of other nodes.", s.Subscriptions)
	emit("erwik_broker_slow_subscribers_total", "NATS connections that were closed because they did not read.", s.SlowSubscribers)
	emit("erwik_broker_dropped_total", "Times that this node dropped messages; the log has the reasons.", int(s.Dropped))
}

// backupSamples yields the metrics of scheduled backups.
func backupSamples(status backup.Status, yield func(metrics.Sample)) {
	failed := 0.0
	if status.Failure != nil {
		failed = 1
	}
	yield(metrics.Sample{Name: "erwik_backup_failed", Help: "1 if the last scheduled backup failed.", Value: failed})
	yield(metrics.Sample{
		Name: "erwik_backup_last_seconds", Help: "Start of the newest scheduled backup, in Unix seconds; 0 = none.",
		Value: float64(max(0, status.Last.Time.Unix())),
	})
	yield(metrics.Sample{
		Name: "erwik_backup_deadline_seconds", Help: "When the next scheduled backup is overdue, in Unix seconds.",
		Value: float64(status.Overdue.Unix()),
	})
}

// certificateSamples yields the expiry of the certificate for HTTPS.
func certificateSamples(expiry time.Time, yield func(metrics.Sample)) {
	yield(metrics.Sample{Name: "erwik_tls_certificate_end_seconds", Help: "Expiry of the HTTPS certificate, in Unix seconds.", Value: float64(expiry.Unix())})
}
