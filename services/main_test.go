package services

import (
	"log"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

// TestMain lets the tests with real sockets wait for their health checks side by side.
func TestMain(m *testing.M) {
	if err := timing.Overlap(4); err != nil {
		log.Fatal(err)
	}
	m.Run()
}

// admin may change every instance.
func admin() api.Registrant { return api.Registrant{Admin: true} }
