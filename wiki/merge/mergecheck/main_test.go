package mergecheck_test

import (
	"testing"

	"github.com/erwik/erwik/internal/lib/gittest"
)

func TestMain(m *testing.M) {
	gittest.Isolate()
	m.Run()
}
