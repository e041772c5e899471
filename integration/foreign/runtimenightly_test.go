//go:build foreign && nightly

package foreign

import (
	"testing"
)

//suite:kills
func TestTenDeploymentsLoseNoRow(t *testing.T) { checkExpress(t, 10) }
