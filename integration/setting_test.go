package integration

import (
	"os"
	"strconv"
	"testing"
)

// setting returns the number in the environment variable name, or usual if that is not set.
func setting(t testing.TB, name string, usual int) int {
	t.Helper()
	text := os.Getenv(name)
	if text == "" {
		return usual
	}
	value, err := strconv.Atoi(text)
	if err != nil || value < 0 {
		t.Fatalf("%s=%q: want a whole number", name, text)
	}
	return value
}
