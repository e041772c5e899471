package integration

import (
	"os"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m, 12)) }
