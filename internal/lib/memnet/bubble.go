package memnet

import (
	"runtime"
	"testing"
	"testing/synctest"
)

// Bubble is [synctest.Test] for code that shares pools with the rest of the process. The client of NATS pools its
// timers, and the use of a timer outside its bubble is fatal. So the test must not be parallel.
func Bubble(t *testing.T, test func(*testing.T)) {
	t.Helper()
	t.Setenv("ERWIK_TEST_BUBBLE", "1") // it panics in a parallel test
	emptyPools()
	defer emptyPools()
	synctest.Test(t, test)
}

// emptyPools empties every [sync.Pool], which lets go in the second collection.
func emptyPools() {
	runtime.GC()
	runtime.GC()
}
