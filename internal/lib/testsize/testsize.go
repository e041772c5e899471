// Package testsize tells a test how many seeds or rounds to run: a few by default, and the full
// count if ERWIK_TEST_SIZE is "full", as `make test-all` sets it.
//
// Its functions take the test because Go's result cache sees only the variables that are read while tests run.
package testsize

import (
	"os"
	"strconv"
	"testing"
)

// Pick returns small by default, and full under `make test-all`.
func Pick[T any](t testing.TB, small, full T) T {
	t.Helper()
	size := os.Getenv("ERWIK_TEST_SIZE")
	if size == "full" {
		return full
	}
	if size != "" && size != "small" {
		t.Fatalf("ERWIK_TEST_SIZE=%q: want small or full", size)
	}
	return small
}

// Sample returns n evenly spaced cases by default, among them the first and the last, and all under `make test-all`.
// It returns at least those two.
func Sample[T any](t testing.TB, n int, all []T) []T {
	t.Helper()
	n = Pick(t, max(n, 2), len(all))
	if n >= len(all) {
		return all
	}
	sample := make([]T, n)
	for i := range sample {
		sample[i] = all[i*(len(all)-1)/(n-1)]
	}
	return sample
}

// Setting returns the number in an environment variable, or usual if that is not set.
func Setting(t testing.TB, variable string, usual int) int {
	t.Helper()
	text := os.Getenv(variable)
	if text == "" {
		return usual
	}
	value, err := strconv.Atoi(text)
	if err != nil || value < 0 {
		t.Fatalf("%s=%q: want a whole number", variable, text)
	}
	return value
}

// FirstSeed returns the seed at which a simulation begins. That is usual, except under `make nightly`, which tries new
// seeds each day and sets ERWIK_FIRST_SEED for that.
func FirstSeed[Seed int | uint64](t testing.TB, usual Seed) Seed {
	t.Helper()
	return Seed(Setting(t, "ERWIK_FIRST_SEED", int(usual)))
}
