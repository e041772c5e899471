package folder_test

import (
	"sync/atomic"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/wiki/folder"
)

// awaitedRules cannot be read until they have arrived, as during a join.
type awaitedRules struct {
	rules
	arrived  atomic.Bool
	refusals atomic.Int32
}

func (r *awaitedRules) Restrictions() ([]authz.Restriction, error) {
	if r.arrived.Load() {
		return r.rules.Restrictions()
	}
	r.refusals.Add(1)
	return nil, &api.Error{Code: "joining"}
}

func TestAwaitedRulesAreNoFailure(t *testing.T) {
	t.Parallel()
	s, awaited := synced(t, "One"), new(awaitedRules)
	s.reopen(func(cfg *folder.Config) { cfg.Rules = awaited })
	s.awaitStatus("a second attempt", func(folder.Status) bool { return awaited.refusals.Load() > 1 })
	if got := s.sync.Status(); got.Failure != "" || got.Missing || got.Waiting == 0 {
		t.Errorf("%+v", got)
	}
	s.edit("Two", "two\n")
	awaited.arrived.Store(true)
	s.awaitFile("Two.md", "two\n")
}
