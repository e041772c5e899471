package mesh

import (
	"bytes"

	"github.com/erwik/erwik/storage/format"
)

// copyKey names the copies of one commit's notice that go one way.
type copyKey struct {
	from, to int
	place    place
}

// maxCopies of one commit's notice may go one way on a wire without faults.
const maxCopies = 6

// checkFrame compares what a node says with what its disk has.
func (w *world) checkFrame(n *simNode, s Send) {
	f, err := parseFrame(s.Frame)
	if err != nil {
		w.fail("%s sends a frame that does not decode: %v", n.name, err)
		return
	}
	for _, item := range f.items {
		switch item := item.(type) {
		case *noticeItem:
			at := item.event.Commit
			l := n.disk.logs[at.Log]
			switch {
			case w.forkers[at.Log.Node]:
			case l.held() < at.Sequence:
				w.fail("%s sends a notice of sequence %d and has %d synced", n.name, at.Sequence, l.held())
			case l.commits[at.Sequence-1].hash != at.Hash:
				w.fail("%s sends a notice of another commit than it has", n.name)
			case w.copies != nil && n.links[s.Peer] != nil:
				key := copyKey{n.index, n.links[s.Peer].index, place{at.Log, at.Sequence}}
				if w.copies[key]++; w.copies[key] > maxCopies {
					w.fail("%s notifies %s of one commit %d times", n.name, n.links[s.Peer].name, w.copies[key])
				}
			}
		case *logsItem:
			for _, h := range item.heads {
				if l := n.disk.logs[format.LogID{Node: item.origin, Nonce: h.nonce}]; w.forkers[item.origin] {
				} else if l.held() < h.sequence {
					w.fail("%s says that it holds %d of a log, and has %d synced", n.name, h.sequence, l.held())
				} else if !bytes.Equal(l.commits[h.sequence-1].hash[:4], h.tip[:]) {
					w.fail("%s names another tip than it has", n.name)
				}
			}
		}
	}
}

// checkPull compares what a node asks for with what it has.
func (w *world) checkPull(n *simNode, p Pull) {
	if len(p.Ranges) == 0 || len(p.Ranges) > MaxRanges {
		w.fail("%s pulls %d ranges", n.name, len(p.Ranges))
	}
	for _, r := range p.Ranges {
		if held := n.core.vector.byID[r.Log].held; r.After < held || r.Upto <= r.After {
			w.fail("%s asks for %d to %d of a log and holds %d", n.name, r.After, r.Upto, held)
		}
		if n.core.vector.byID[r.Log].closed {
			w.fail("%s pulls a log beyond its fork", n.name)
		}
	}
}

// checkTable asserts that entries are signed, and that the vector does not run ahead of the disk.
func (n *simNode) checkTable() {
	for _, e := range n.core.Entries() {
		if n.w.signed = e.SignedBytes(n.w.signed[:0]); fakeSig(e.Owner, n.w.signed) != e.Sig {
			n.w.fail("%s has an entry of %s that it did not sign", n.name, n.core.NodeName(e.Owner))
		}
	}
	for _, l := range n.core.vector.logs {
		if held := n.disk.logs[l.id].held(); l.held > held {
			n.w.fail("%s: the vector says %d of a log, the disk has %d", n.name, l.held, held)
		}
	}
}

// checkHashes computes the hash of the vector again.
func (n *simNode) checkHashes() {
	fresh, err := New(Config{Self: n.id, Sign: n.core.cfg.Sign, Verify: fakeVerify})
	if err != nil {
		n.w.fail("new: %v", err)
		return
	}
	for _, id := range n.disk.order {
		fresh.restoreHead(n.disk.logs[id].head())
	}
	if fresh.VectorHash() != n.core.VectorHash() {
		n.w.fail("%s names a vector that is not what it holds", n.name)
	}
}
