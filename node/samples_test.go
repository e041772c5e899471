package node

import (
	"errors"
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/erwik/erwik/operate/backup"
	"github.com/erwik/erwik/wiki/metrics"
)

func TestServicesAreBounded(t *testing.T) {
	working := map[string]int{}
	for i := range maxServiceSamples + 1 {
		working[fmt.Sprintf("s%04d", i)] = 1
	}
	var last metrics.Sample
	count := 0
	serviceSamples(working, func(s metrics.Sample) {
		last = s
		count++
	})
	if count != maxServiceSamples || last.Labels[0][1] != "s0999" {
		t.Errorf("%d samples, the last with %v", count, last.Labels)
	}
}

func TestFailedFirstBackup(t *testing.T) {
	got := map[string]float64{}
	status := backup.Status{Failure: errors.New("the disk is full"), Overdue: time.Unix(5000, 0)}
	backupSamples(status, func(s metrics.Sample) { got[s.Name] = s.Value })
	want := map[string]float64{"erwik_backup_failed": 1, "erwik_backup_last_seconds": 0, "erwik_backup_deadline_seconds": 5000}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
