package cluster

import (
	"bytes"
	"encoding/binary"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/internal/batch"
	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/storage"
)

// A short commit travels inside its notice, so the neighbor needs no request. It has
// the form of a pull's answer, without the hash and the log that the notice names.

// inlineAtOnce is how many commits of one batch may travel inline.
const inlineAtOnce = 8

// inlineContent returns the inline form of each commit, or nil. It leaves out logs with several
// commits, because only the last of them is announced.
func (n *Node) inlineContent(commits []storage.Committed) [][]byte {
	bodies := make([][]byte, len(commits))
	if len(commits) > inlineAtOnce {
		return bodies
	}
	for i, c := range commits {
		sameLog := func(o storage.Committed) bool { return o.At.Log == c.At.Log }
		if c.Kind != storage.KindBan && !slices.ContainsFunc(commits[:i], sameLog) && !slices.ContainsFunc(commits[i+1:], sameLog) {
			bodies[i] = n.inlineBody(c)
		}
	}
	return bodies
}

// inlineBody returns the inline form of a commit, or nil if it is too long.
func (n *Node) inlineBody(c storage.Committed) []byte {
	unpacked := batch.AppendRecord(nil, storage.Record{Commit: c.Commit, Content: c.Content}, func(h storage.Hash) ([]byte, bool) {
		content, err := n.cfg.Store.Content(h)
		return content, err == nil
	})
	if len(unpacked) >= 4*mesh.MaxContent {
		return nil
	}
	at := bytes.Index(unpacked, logBytes(c.Log))
	if at < len(c.Hash) || at > mesh.MaxContent {
		return nil
	}
	rest := slices.Concat(unpacked[len(c.Hash):at], unpacked[at+storage.LogIDSize:])
	body := binary.AppendUvarint(make([]byte, 0, len(rest)+4), uint64(at-len(c.Hash)))
	if body = n.packer.Pack(body, rest); len(body) > mesh.MaxContent {
		return nil
	}
	return body
}

func logBytes(log storage.LogID) []byte {
	b, _ := log.AppendBinary(make([]byte, 0, storage.LogIDSize))
	return b
}

// restoreInline turns an inline commit into the answer of a pull.
func restoreInline(p *batch.Packer, body []byte, log storage.LogID, hash storage.Hash) ([]byte, error) {
	at, n := binary.Uvarint(body)
	if n <= 0 {
		return nil, batch.ErrMalformed
	}
	rest, err := p.Unpack(nil, body[n:])
	if err != nil {
		return nil, err
	}
	if len(rest) > 4*mesh.MaxContent || at > uint64(len(rest)) {
		return nil, batch.ErrMalformed
	}
	return slices.Concat([]byte{batch.CodecRaw}, hash[:], rest[:at], logBytes(log), rest[at:]), nil
}

// storeInline verifies and stores a commit that came inside its notice. If that fails, the core
// pulls it.
func (n *Node) storeInline(c mesh.Carried) {
	if !n.awaitAdmission(c.Log.Node) {
		return
	}
	frame, err := restoreInline(&n.packer, c.Content, c.Log, c.Hash)
	if err == nil {
		err = n.pulls.StoreFrame(n.ctx, c.From, frame)
	}
	if err != nil {
		n.count("inline")
		n.log.Debug("store a commit from its notice", "from", c.From.Short(), "err", err)
	}
}

// maxQueuedContent bounds the contents of commits that wait for the core, in bytes.
const maxQueuedContent = budget.InlineCommits

// committed queues commits that the store has published. The store calls it inside
// a save, so it never waits.
func (n *Node) committed(commits []storage.Committed) {
	n.obeyActivations(commits)
	if slices.ContainsFunc(commits, func(c storage.Committed) bool { return c.Fork != nil }) {
		n.forgetPlaces()
	}
	size := int64(0)
	for _, c := range commits {
		size += int64(len(c.Content))
	}
	whole := n.queuedContent.Add(size) <= maxQueuedContent
	if !whole { // neighbors pull the contents
		n.queuedContent.Add(-size)
		size, commits = 0, slices.Clone(commits)
		for i := range commits {
			commits[i].Content = nil
		}
	}
	n.inbox.add(func(c *mesh.Core, now mesh.Time) {
		n.queuedContent.Add(-size)
		bodies := make([][]byte, len(commits))
		if whole && n.hasLinks() {
			bodies = n.inlineContent(commits)
		}
		n.announce(c, now, commits, bodies)
	})
}

// announce passes published commits to the core. It runs in the loop.
func (n *Node) announce(core *mesh.Core, now mesh.Time, commits []storage.Committed, bodies [][]byte) {
	entries := make([]mesh.Entry, len(commits))
	membership, file := false, false
	for i, c := range commits {
		entries[i] = mesh.Entry{Log: c.At.Log, Sequence: c.At.Sequence, Hash: c.Hash, Page: n.cfg.PageName(c.Path), Own: c.Own, Content: bodies[i]}
		if s := c.Fork; s != nil {
			entries[i].Split = &mesh.Split{Kept: head(s.Log, s.Kept), Into: head(s.Branch, s.Moved)}
		}
		membership = membership || c.MembersChanged
		if c.Kind.HasChunks() { // also an own one, which may rename a missing file
			file = true
			n.noteFile(core, now, c)
		}
	}
	if last := commits[len(commits)-1]; !last.Own {
		n.health.saw(last.Log.Node, last.Committer.When(), time.Now())
	}
	core.Watch(n.cfg.Watched())
	core.Appended(now, entries...)
	if file {
		n.files.WakeUp()
	}
	if membership {
		n.spawn(n.updateMembers)
	}
}
