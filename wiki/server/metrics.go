package server

import (
	"bytes"
	"net/http"

	"github.com/erwik/erwik/wiki/metrics"
)

// samples gives the totals of the wiki.
func (s *Server) samples(yield func(metrics.Sample)) {
	stats := s.Store.Stats()
	gauge := func(name, help string, value float64) {
		yield(metrics.Sample{Name: name, Help: help, Value: value})
	}
	gauge("erwik_pages", "Live pages.", float64(stats.Pages))
	gauge("erwik_files", "Live files.", float64(stats.Files))
	gauge("erwik_files_missing", "Revisions of files of which parts are not here.", float64(stats.Incomplete))
	gauge("erwik_commits", "Commits of pages and files that are visible here.", float64(stats.Commits))
	gauge("erwik_staged_commits", "Commits that wait for a parent.", float64(stats.Pending))
	gauge("erwik_regressed", "1 while acknowledged saves are missing from the database.", boolValue(stats.Regressed))
	gauge("erwik_conflicts_open", "Pages in conflict that were found so far.", float64(s.Conflicts()))
	gauge("erwik_sse_clients", "Open streams of live events.", float64(s.MeshEvents.Readers()))
	ready, _ := s.NodeInfo.Ready()
	gauge("erwik_ready", "1 while the node may be used.", boolValue(ready))
}

func boolValue(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// ServeMetrics serves all metrics in Prometheus' text format.
func (s *Server) ServeMetrics(w http.ResponseWriter, r *http.Request) error {
	if !s.Guard.MaySeeMetrics(r) {
		return ErrNoToken
	}
	var b bytes.Buffer
	if err := s.Metrics.Write(&b); err != nil {
		s.Log.Error("metrics", "err", err)
	}
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Content-Type", metrics.ContentType)
	Answer(w, r, http.StatusOK, b.Bytes())
	return nil
}
