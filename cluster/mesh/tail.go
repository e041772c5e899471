package mesh

// TCP notices the loss of a packet when a later one arrives. A notice is usually the last one for seconds, so its loss
// costs a timeout of two round trips and more. Beside a transfer, that happens often. So on a link that is long and
// wide, empty frames follow each notice, as TCP's own tail loss probe would much later.

// tailFrames is how many follow. The first may be lost in the same full queue.
const tailFrames = 2

// tailProbe is what has yet to follow the last notice.
type tailProbe struct {
	frames int
	at     Time // of the next one
}

func (l *link) noticeSent(now Time) {
	if l.gauge.isLongAndWide() {
		l.tail = tailProbe{frames: tailFrames, at: now.Add(TickEvery / 2)}
	}
}

func (c *Core) probeTail(l *link) {
	if l.tail.frames == 0 || c.now < l.tail.at {
		return
	}
	l.tail.frames--
	if l.flight.number != 0 {
		c.send(l, 0, nil)
	}
}
