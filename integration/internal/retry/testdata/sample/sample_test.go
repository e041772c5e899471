// Package sample has tests that end in every way that retry must tell apart.
package sample

import (
	"os"
	"strings"
	"testing"
	"time"
)

func TestMain(m *testing.M) {
	status := m.Run()
	if started("TestSpoilsExit") {
		status = 1
	}
	os.Exit(status)
}

func started(test string) bool {
	runs, _ := os.ReadFile(os.Getenv("SAMPLE_RUNS"))
	return strings.Contains(string(runs), test+" ")
}

// start notes that a test runs, and reports whether this is its first try.
func start(t *testing.T) bool {
	first := !started(t.Name())
	runs, err := os.OpenFile(os.Getenv("SAMPLE_RUNS"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	defer runs.Close()
	runs.WriteString(t.Name() + " ")
	return first
}

func TestPasses(t *testing.T) { start(t) }

func TestFlaky(t *testing.T) {
	if start(t) {
		t.Run("part", func(t *testing.T) { t.Error("bad luck in a subtest") })
	}
}

func TestFails(t *testing.T) {
	start(t)
	t.Error("always")
}

func TestPanicsOnce(t *testing.T) {
	if start(t) {
		panic("first try")
	}
}

func TestPanicsLater(t *testing.T) {
	if !start(t) {
		panic("second try")
	}
	t.Error("first try")
}

func TestExitsOnce(t *testing.T) {
	if start(t) {
		os.Exit(1)
	}
}

func TestHangs(t *testing.T) {
	<-time.After(time.Hour)
}

func TestSpoilsExit(t *testing.T) { start(t) }
