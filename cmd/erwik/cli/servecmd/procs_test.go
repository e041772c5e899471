package servecmd

import (
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

func TestRaiseEnds(t *testing.T) {
	runtime.SetDefaultGOMAXPROCS()
	usual := runtime.GOMAXPROCS(1)
	synctest.Test(t, func(t *testing.T) {
		signals := make(chan struct{})
		go RaiseProcs(t.Context(), signals)
		signals <- struct{}{}
		for _, want := range []int{leastProcs, usual} {
			<-time.After(raisedFor * 2 / 3)
			if got := runtime.GOMAXPROCS(0); got != want {
				t.Errorf("%d processors, want %d", got, want)
			}
		}
	})
}
