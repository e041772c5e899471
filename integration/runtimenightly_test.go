//go:build nightly

package integration

import "testing"

func TestThousandJobsOutlastKills(t *testing.T) { checkJobs(t, 334, "js", "js", "js") }

func TestTenDeploymentsLoseNoRow(t *testing.T) { checkExpress(t, 10) }
