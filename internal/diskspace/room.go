// Package diskspace decides how much of a disk background work may fill. Fetched files, backups and derived data all ask
// here, so that they stop long before the store refuses saves, uploads, rules and logins.
package diskspace

import (
	"math"

	"github.com/erwik/erwik/storage"
)

// Background work leaves one part in headroomShare of a disk free above the store's reserve, but at most maxHeadroom
// bytes. People can fill that with saves and uploads.
const (
	headroomShare = 6
	maxHeadroom   = 1 << 30
)

// Work is small if its whole need is at most one part in smallShare of the room above the reserve. It may use the
// headroom, because a node must not stop serving git or writing backups for want of a few kilobytes.
const smallShare = 50

// Unlimited is the spare room of a disk that does not report its size. Sizes of files can be added to it without an
// overflow.
const Unlimited = math.MaxInt64 / 2

// Spare returns how many more bytes background work may write to disk. A negative result says how many must be freed
// before it may write any. Nothing is set aside for the caller, so long work asks again as it goes.
func Spare(disk storage.Disk) int64 {
	if disk.Size == 0 {
		return Unlimited
	}
	headroom := min(disk.Size/headroomShare, maxHeadroom)
	return aboveReserve(disk) - int64(headroom)
}

// Small returns the largest whole need that is granted even without spare room. It is not for one step of longer work,
// since such steps would use up the headroom.
func Small(disk storage.Disk) int64 { return aboveReserve(disk) / smallShare }

// Fits reports whether background work may write need bytes, which are all that it needs.
func Fits(disk storage.Disk, need int64) bool { return Lacking(disk, need) <= 0 }

// Lacking returns how many bytes must be freed until work with that whole need fits. A negative result says how many
// may be taken before it no longer does.
func Lacking(disk storage.Disk, need int64) int64 {
	lacking := need - Spare(disk)
	if need > maxHeadroom { // where this much is small, it is spare anyway; and the product could overflow
		return lacking
	}
	return min(lacking, need*smallShare-aboveReserve(disk))
}

// FitsFurther is [Fits] for work that learns its need as it goes. It has written some bytes to disk, and has more.
func FitsFurther(disk storage.Disk, written, more int64) bool {
	return Lacking(disk, written+more) <= written
}

func aboveReserve(disk storage.Disk) int64 {
	return int64(min(disk.Free, Unlimited)) - int64(disk.Reserve)
}
