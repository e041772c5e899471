//go:build nightly

package integration

import (
	"testing"
)

//suite:kills
func TestThousandJobsOutlastKills(t *testing.T) { checkJobs(t, 334, "js", "js", "js") }
