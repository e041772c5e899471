package servecmd

import (
	"slices"
	"testing"
)

func TestReleasesOnceAfterEachLargeBurst(t *testing.T) {
	var a activity
	var releases []int
	for look, mebibytes := range []uint64{50, 90, 90, 90, 99, 99, 99, 99, 99, 104, 104, 104, 104, 120, 120, 120, 120} {
		if a.shouldRelease(mebibytes << 20) {
			releases = append(releases, look)
		}
	}
	if want := []int{7, 16}; !slices.Equal(releases, want) {
		t.Errorf("released at looks %v, want %v", releases, want)
	}
}

func TestOnlySmallHeapsGetMoreRoom(t *testing.T) {
	for live, want := range map[uint64]int{0: 200, 40 << 20: 160, 64 << 20: 100, 1 << 30: 100} {
		if got := percentFor(live, 1<<30); got != want {
			t.Errorf("GOGC for %d bytes is %d, want %d", live, got, want)
		}
	}
}

func TestLightLoadGetsNoMoreRoom(t *testing.T) {
	for allocated, want := range map[uint64]int{0: 100, 10 << 20: 100, 15 << 20: 150, 20 << 20: 200} {
		if got := percentFor(10<<20, allocated); got != want {
			t.Errorf("GOGC for 10 MiB that are live and %d bytes a second is %d, want %d", allocated, got, want)
		}
	}
}

func TestOnlyLiveDataRaisesTheLimit(t *testing.T) {
	for live, want := range map[uint64]int64{0: 700, 300: 700, 600: 800, 900: 1000, 5000: 1000} {
		if got := limitFor(live, 1000); got != want {
			t.Errorf("the limit for %d live bytes is %d, want %d", live, got, want)
		}
		if got := limitFor(live, 0); got != 0 {
			t.Errorf("the user's limit changes to %d for %d live bytes", got, live)
		}
	}
}
