package carry

import (
	"cmp"
	"errors"
	"math"
)

// Nobody knows where a stick goes next. Mostly it returns to its last writer, but on a round of three places it never
// does. So if not all fits, that site gets most of the room, and each other site a share that it can use by itself.

// minFrameSize keeps the frames of a very small stick worth compressing.
const minFrameSize = 2 << 10

var errShareUsed = errors.New("the share of a site is used up")

// share is the room for one need. It always takes a first item, however large.
type share struct{ size, used int64 }

func unlimited() *share { return &share{size: math.MaxInt64} }

func (s *share) fits(size int64) bool { return size <= s.size-s.used }

func (s *share) take(size int64) bool {
	if s.used > 0 && !s.fits(size) {
		return false
	}
	s.used += size
	return true
}

// serve writes what is not yet on the stick, pages before files.
func (d *delivery) serve(n need, room *share) error {
	if err := d.writeCommits(n, room); err != nil {
		return err
	}
	if err := d.writeContents(n, room); err != nil {
		return err
	}
	return d.writeChunks(n, room)
}

// serveAll first tries one delivery for all, because only writing tells how much room a stick has.
func (d *delivery) serveAll() error {
	before := d.out.written
	err := d.serve(d.all, unlimited())
	for isOutOfRoom(err) && d.hasCoarseFrames(d.out.written-before) {
		if err := d.takeCommitsBack(d.frameSize / 8); err != nil {
			return err
		}
		err = d.serve(d.all, unlimited())
	}
	if !isOutOfRoom(err) || len(d.each) < 2 {
		return err
	}
	end := d.out.written
	if err := d.makeRoom(end - before); err != nil {
		return err
	}
	return cmp.Or(d.serveInShares(end), err)
}

// hasCoarseFrames reports whether the frame that has not fitted may leave much of the room unused.
func (d *delivery) hasCoarseFrames(written int64) bool {
	return !d.hasAllCommits && d.frameSize > max(minFrameSize, written/4)
}

// takeCommitsBack prepares for writing them again, in frames of at most some size.
func (d *delivery) takeCommitsBack(frameSize int64) error {
	clear(d.frames)
	d.hasAllCommits = false
	d.frameSize = min(d.frameSize, max(minFrameSize, frameSize))
	return d.out.takeBack(kindCommits)
}

// makeRoom takes back a delivery of some size. Its commits stay if they are whole, and leave most of the room.
func (d *delivery) makeRoom(size int64) error {
	if !d.hasAllCommits || d.out.sizeOf(kindCommits) > size/4 && !d.bringsRules() {
		if err := d.takeCommitsBack(size / int64(8*len(d.each))); err != nil {
			return err
		}
	}
	clear(d.contents)
	clear(d.chunks)
	return errors.Join(d.out.takeBack(kindContents), d.out.takeBack(kindChunks))
}

// serveInShares divides the room up to end. What the shares leave goes to whoever can use it, in the same order.
func (d *delivery) serveInShares(end int64) error {
	isFailure := func(err error) bool { return err != nil && !isOutOfRoom(err) && !errors.Is(err, errShareUsed) }
	for i, n := range d.each {
		left := end - d.out.written
		room := &share{size: left / int64(len(d.each)-i)}
		if i == 0 {
			room.size = left * 3 / 4
		}
		if err := d.serve(n, room); isFailure(err) {
			return err
		}
	}
	for _, n := range d.each {
		if err := d.serve(n, unlimited()); isFailure(err) {
			return err
		}
	}
	return nil
}
