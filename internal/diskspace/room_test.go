package diskspace

import (
	"math"
	"testing"

	"github.com/erwik/erwik/storage"
)

func TestSpareLeavesHeadroomAboveTheReserve(t *testing.T) {
	const mib = 1 << 20
	for _, c := range []struct {
		name string
		disk storage.Disk
		want int64
	}{
		{"small disk", storage.Disk{Size: 96 * mib, Free: 90 * mib, Reserve: 16 * mib}, 58 * mib},
		{"large disk", storage.Disk{Size: 1 << 40, Free: 2048 * mib, Reserve: 256 * mib}, 768 * mib},
		{"at the reserve", storage.Disk{Size: 96 * mib, Free: 16 * mib, Reserve: 16 * mib}, -16 * mib},
		{"unknown size", storage.Disk{}, Unlimited},
		{"a network drive that claims to be endless", storage.Disk{Size: math.MaxUint64, Free: math.MaxUint64}, Unlimited - 1024*mib},
	} {
		if got := Spare(c.disk); got != c.want {
			t.Errorf("%s: got %d spare bytes, want %d", c.name, got, c.want)
		}
	}
}

func TestSmallWorkMayUseTheHeadroom(t *testing.T) {
	const mib = 1 << 20
	tight := storage.Disk{Size: 1 << 40, Free: 756 * mib, Reserve: 256 * mib}
	for _, c := range []struct {
		name          string
		disk          storage.Disk
		need, lacking int64
	}{
		{"a fiftieth", tight, 10 * mib, 0},
		{"a byte more", tight, 10*mib + 1, 50},
		{"spare room is nearer", tight, 100 * mib, 624 * mib},
		{"more than any disk", tight, Unlimited, Unlimited + 524*mib},
		{"at the reserve", storage.Disk{Size: 96 * mib, Free: 16 * mib, Reserve: 16 * mib}, 1, 50},
		{"unknown size", storage.Disk{}, mib, mib - Unlimited},
	} {
		if got := Lacking(c.disk, c.need); got != c.lacking || Fits(c.disk, c.need) != (got <= 0) {
			t.Errorf("%s: got %d lacking bytes, want %d", c.name, got, c.lacking)
		}
	}
}

func TestStepsCountAsOneNeed(t *testing.T) {
	const mib = 1 << 20
	disk := storage.Disk{Size: 1 << 40, Free: 756 * mib, Reserve: 256 * mib}
	want, written := Small(disk), int64(0)
	for FitsFurther(disk, written, mib) {
		written += mib
		disk.Free -= mib
	}
	if written != want {
		t.Errorf("%d bytes were written, want %d", written, want)
	}
}
