package farm

import (
	"os"
	"slices"
	"time"
)

const (
	// rescanEvery is how soon the farm notices a mesh that was written into a sleeping wiki's settings by hand.
	rescanEvery = time.Minute
	// settleTime covers file systems with coarse times, and a folder that is made before its settings.
	settleTime = 3 * time.Second
)

// meshedWikis remembers the wikis that must run without a request, so that an idle farm need not read all settings.
type meshedWikis struct {
	dir      Dir
	hosts    []string
	failure  error     // of the last scan
	modified time.Time // of the folder of all wikis
	noticed  time.Time // when that last changed
	scanned  time.Time
}

// list returns the hosts. It scans again after the folder of all wikis has changed, and every rescanEvery.
func (m *meshedWikis) list(now time.Time) ([]string, error) {
	info, err := os.Stat(m.dir.folder(""))
	if err == nil && !info.ModTime().Equal(m.modified) {
		m.modified, m.noticed = info.ModTime(), now
	}
	settled := m.scanned.Sub(m.noticed) >= settleTime
	if settled && now.Sub(m.scanned) < rescanEvery {
		return m.hosts, m.failure
	}
	all, err := m.dir.all()
	m.failure, m.scanned = err, now
	if err == nil { // otherwise, a known one may be the unreadable one
		m.hosts = nil
	}
	for _, s := range all {
		if s.meshed() {
			m.hosts = append(m.hosts, s.Host)
		}
	}
	slices.Sort(m.hosts)
	m.hosts = slices.Compact(m.hosts)
	return m.hosts, m.failure
}
