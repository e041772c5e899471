package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/internal/voucher"
)

// An admission says two things: that a key may act, and that its logs belong to the wiki. A voucher says only the
// second, and only up to the tips that it names. So a wiki that was restored under a new key can pass on its history,
// although the keys that wrote it are lost or leaked.
//
// This file has the effects of vouchers. membership_vouching.go writes them.

// vouchers holds what all stored vouchers say. A voucher is a record in which a node declares that the logs of other
// keys belong to the wiki, each up to a commit called its tip. The write lock guards the fields.
type vouchers struct {
	bySigner map[NodeID][]voucher.Tip
	// byLog has the tips of the signers whose commits are accepted. That includes banned ones, because other nodes
	// still hold what those vouched for.
	byLog map[LogID][]voucher.Tip
}

// signedTips is one parsed voucher: the node that has signed it, and the commits up to which it vouches for logs.
type signedTips struct {
	signer NodeID
	tips   []voucher.Tip
}

// init forgets all vouchers, before they are loaded from the database.
func (v *vouchers) init() {
	*v = vouchers{bySigner: make(map[NodeID][]voucher.Tip)}
}

// add records the tips of the voucher signed under its signer. They let no commit into the store until index has run.
func (v *vouchers) add(signed signedTips) {
	v.bySigner[signed.signer] = append(v.bySigner[signed.signer], signed.tips...)
}

// index rebuilds the lookup of tips by log, from the vouchers whose signers are in accepted. Other signers are left
// out, so a key that is only vouched for cannot vouch for further keys.
func (v *vouchers) index(accepted map[NodeID]bool) {
	v.byLog = make(map[LogID][]voucher.Tip)
	for signer, tips := range v.bySigner {
		if !accepted[signer] {
			continue
		}
		for _, tip := range tips {
			v.byLog[tip.Log] = append(v.byLog[tip.Log], tip)
		}
	}
}

// covers reports whether a voucher lets the commit c into the store although its signer was never admitted: an accepted
// node has vouched for the log of c up to the sequence of c, or further. Whether c also counts is decided later, with
// the hash in the voucher.
func (v *vouchers) covers(c *Commit) bool {
	return slices.ContainsFunc(v.byLog[c.Log], func(tip voucher.Tip) bool { return c.Sequence <= tip.Sequence })
}

// vouchesAsValid reports whether an accepted node has vouched for the commit c as one that counts. Unlike covers, it
// ignores tips which say that a ban had revoked the commits up to them.
func (v *vouchers) vouchesAsValid(c *Commit) bool {
	return slices.ContainsFunc(v.byLog[c.Log], func(tip voucher.Tip) bool { return !tip.Revoked && c.Sequence <= tip.Sequence })
}

// parseVoucher returns the signer and the tips of the commit c with the given content, or false if c is no voucher. A
// malformed voucher also gives false: it is stored as an ordinary record, without effect.
func parseVoucher(c *Commit, content []byte) (signedTips, bool) {
	if c.Kind != KindRecord || !strings.HasPrefix(c.Path, voucher.Folder()) {
		return signedTips{}, false
	}
	tips, err := voucher.Parse(content)
	return signedTips{c.Log.Node, tips}, err == nil
}

// indexVoucher does nothing unless the record c with the given content is a voucher. If it is, the membership gets the
// voucher when the batch is applied, and then works out anew which commits count.
func (t *tx) indexVoucher(c *Commit, content []byte) {
	signed, ok := parseVoucher(c, content)
	if ok {
		t.vouchers = append(t.vouchers, signed)
		t.recheck = true
	}
}

// loadVouchers reads all well-formed vouchers from the database when the store opens. It scans their folder instead of
// an index, because an older release may have stored vouchers without knowing what they are.
func (m *membership) loadVouchers() error {
	m.vouchers.init()
	prefix := pathKey(nil, keyPage, voucher.Folder())
	return m.db.scan(prefix, func(key, _ []byte) error {
		if len(key) < 10 { // it ends with: 0, part, arrival (8 bytes)
			return fmt.Errorf("%w: key of a voucher is cut", ErrCorrupt)
		}
		if key[len(key)-9] != partEntry {
			return nil
		}
		where := location{arrival: binary.BigEndian.Uint64(key[len(key)-8:]), path: voucher.Folder() + string(key[:len(key)-10])}
		r, err := m.db.readRecord(where)
		if err != nil {
			return fmt.Errorf("read voucher %s: %w", where.path, err)
		}
		signed, ok := parseVoucher(r.Commit, r.Content)
		if ok && checkContent(r.Commit, r.Content, nil) == nil {
			m.vouchers.add(signed)
		}
		return nil
	})
}

// changesVouchedEnds reports whether storing the commit c can change which commits a voucher makes count. That needs a
// voucher whose tip has the log and sequence of c, and one of two cases. Either the log has a fork, and c may show
// which branch the voucher means. Or c has another hash than the tip, and so contradicts the voucher.
func (t *tx) changesVouchedEnds(c *Commit) bool {
	forked := t.branchesOf(c.Log) != nil
	return slices.ContainsFunc(t.s.members.vouchers.byLog[c.Log], func(tip voucher.Tip) bool {
		return tip.Sequence == c.Sequence && (forked || tip.Hash != c.Hash)
	})
}

// applyVouchers adds to found, the revocations that follow from bans, how far the logs of vouched nodes count. members
// are the nodes with a valid admission. Only vouchers that an unbanned member has signed have an effect, and none has
// an effect on the logs of members.
//
// A log counts up to the highest sequence that any signer calls valid, unless a signer has seen a ban cut it shorter.
// For example, if elm vouches for a log up to 5 and oak up to 8, it counts up to 8. But if elm also says that it held 6
// and 7 as revoked, the log counts only up to 5. A ban of the vouched node in found can lower the result further.
func (m *membership) applyVouchers(found map[NodeID]revocation, members map[NodeID]bool) error {
	m.vouchers.index(m.graph.accepted)
	valid := make(map[LogID]uint64) // the highest that a signer names
	limits := make(map[LogID]uint64)
	for signer, tips := range m.vouchers.bySigner {
		if !members[signer] || found[signer].banned {
			continue
		}
		tips = m.tipsInForce(tips, members)
		ownValid, ownLimits, err := m.vouchedEnds(tips)
		if err != nil {
			return err
		}
		for id, sequence := range ownValid {
			valid[id] = max(valid[id], sequence)
		}
		if !m.hasNewerUnban(tips) {
			lowerLimits(limits, ownLimits)
		}
	}
	for id, limit := range limits {
		valid[id] = min(valid[id], limit)
	}
	for node, upTo := range m.groupByVouchedNode(valid, members) {
		if found[node].banned {
			upTo = lowerEnds(upTo, found[node].upTo)
		}
		found[node] = revocation{upTo, found[node].banned}
	}
	return nil
}

// tipsInForce returns those of tips, the tips that one node has vouched for, that still have an effect. Usually these
// are all. But if the owner of one of the logs is in members, the restored node has joined its old mesh again. That
// mesh knows better whom a ban has excluded, so the tips of all logs with an accepted owner are dropped.
func (m *membership) tipsInForce(tips []voucher.Tip, members map[NodeID]bool) []voucher.Tip {
	rejoined := slices.ContainsFunc(tips, func(tip voucher.Tip) bool { return members[tip.Log.Node] })
	if !rejoined {
		return tips
	}
	return slices.DeleteFunc(slices.Clone(tips), func(tip voucher.Tip) bool { return m.graph.accepted[tip.Log.Node] })
}

// vouchedEnds translates tips, the tips that one node has vouched for, into sequences by log or branch. valid says how
// far that node calls each one valid. limits has the same sequence for each log in which the node held further commits
// that a ban had revoked; no other voucher may make those valid again. A tip is ignored if the stored log has another
// commit in its place.
func (m *membership) vouchedEnds(tips []voucher.Tip) (valid, limits map[LogID]uint64, err error) {
	valid, limits = make(map[LogID]uint64), make(map[LogID]uint64)
	held := make(map[LogID]uint64)
	for _, tip := range tips {
		contradicted, err := m.logs.contradicts(tip)
		if err != nil {
			return nil, nil, err
		}
		if contradicted {
			continue
		}
		ends := valid
		if tip.Revoked {
			ends = held
		}
		err = m.logs.extendEnds(ends, format.LogHead{Log: tip.Log, Sequence: tip.Sequence, Tip: tip.Hash})
		if err != nil {
			return nil, nil, err
		}
	}
	for id, sequence := range held {
		if sequence > valid[id] {
			limits[id] = valid[id]
		}
	}
	return valid, limits, nil
}

// contradicts reports whether the stored log has another commit at the sequence of tip than the voucher names. Somebody
// has then written the log anew with the old key, and the voucher must not make it count. The result is false while the
// log does not reach tip, and for a log with a fork, where the hash selects the branch.
func (lt *logTable) contradicts(tip voucher.Tip) (bool, error) {
	l := lt.ends[tip.Log]
	if lt.logBranches[tip.Log] != nil || l.sequence < tip.Sequence {
		return false, nil
	}
	at, err := lt.db.readLogIndex(l.number, tip.Sequence)
	return err == nil && at.hash != tip.Hash, err
}

// hasNewerUnban reports whether the node that has vouched for tips may have obeyed a ban that was taken back since.
// That is so if a valid unban names the owner of one of the vouched logs, and tips do not include that unban. The
// caller then lets other vouchers make commits valid that tips call revoked.
func (m *membership) hasNewerUnban(tips []voucher.Tip) bool {
	for _, u := range m.unbans {
		isTarget := func(tip voucher.Tip) bool { return tip.Log.Node == u.Node }
		holdsUnban := func(tip voucher.Tip) bool { return tip.Log == u.commit.Log && tip.Sequence >= u.commit.Sequence }
		isValid := m.void[u.commit.Hash] == "" || m.vouchers.vouchesAsValid(u.commit)
		if isValid && slices.ContainsFunc(tips, isTarget) && !slices.ContainsFunc(tips, holdsUnban) {
			return true
		}
	}
	return false
}

// lowerLimits merges others into limits. Both map a log to the highest sequence that may count, and the lower value
// wins. A log that a map lacks has no limit there.
func lowerLimits(limits, others map[LogID]uint64) {
	for id, other := range others {
		limit, found := limits[id]
		if !found || other < limit {
			limits[id] = other
		}
	}
}

// groupByVouchedNode groups ends, the last valid sequences of logs, by the node that owns each log. The result has an
// entry for every node that a voucher names and that is not in members. The entry is empty if ends has nothing for the
// node, as after the ban of the voucher's signer; none of the node's commits count then.
func (m *membership) groupByVouchedNode(ends map[LogID]uint64, members map[NodeID]bool) map[NodeID]map[LogID]uint64 {
	byNode := make(map[NodeID]map[LogID]uint64)
	for log := range m.vouchers.byLog {
		if !members[log.Node] {
			byNode[log.Node] = make(map[LogID]uint64)
		}
	}
	for id, sequence := range ends {
		if byNode[id.Node] != nil && sequence > 0 {
			byNode[id.Node][id] = sequence
		}
	}
	return byNode
}

// vouched builds the report of [Store.Vouched]: the never admitted keys whose logs vouchers name, those of them with
// commits still missing here, and the banned nodes whose vouchers would make a difference.
func (m *membership) vouched() (Vouched, error) {
	nodes, incomplete := make(map[NodeID]bool), make(map[NodeID]bool)
	for log, tips := range m.vouchers.byLog {
		if m.graph.accepted[log.Node] {
			continue
		}
		nodes[log.Node] = true
		whole, err := m.logs.holdsTips(log, tips)
		if err != nil {
			return Vouched{}, fmt.Errorf("find vouched commits: %w", err)
		}
		if !whole {
			incomplete[log.Node] = true
		}
	}
	banned, err := m.bannedSigners()
	if err != nil {
		return Vouched{}, fmt.Errorf("read the vouchers of banned nodes: %w", err)
	}
	return Vouched{Nodes: sortedNodes(nodes), Incomplete: sortedNodes(incomplete), BannedSigners: banned, Unsaved: m.unsavedVoucher}, nil
}

// holdsTips reports whether this node has all of log that vouchers name: every commit in tips is stored, and no commit
// of the log is detached, which would mean a gap.
func (lt *logTable) holdsTips(log LogID, tips []voucher.Tip) (bool, error) {
	if lt.detached.logs[log] > 0 {
		return false, nil
	}
	for _, tip := range tips {
		_, err := lt.db.readLocation(tip.Hash)
		if errors.Is(err, ErrNotFound) {
			return false, nil
		}
		if err != nil {
			return false, err
		}
	}
	return true, nil
}

// bannedSigners returns the banned nodes whose vouchers would change which commits count if the ban were taken back,
// sorted by id. It lets an operator see why restored history has vanished after a ban.
func (m *membership) bannedSigners() ([]NodeID, error) {
	signers := make(map[NodeID]bool)
	for signer, tips := range m.vouchers.bySigner {
		if !m.revocations[signer].banned {
			continue
		}
		matters, err := m.wouldChangeEnds(tips)
		if err != nil {
			return nil, err
		}
		if matters {
			signers[signer] = true
		}
	}
	return sortedNodes(signers), nil
}

// wouldChangeEnds reports whether obeying tips, which a banned node has vouched for, would make a revoked commit count,
// or revoke one that counts now. Tips in the logs of accepted nodes are ignored.
func (m *membership) wouldChangeEnds(tips []voucher.Tip) (bool, error) {
	tips = slices.DeleteFunc(slices.Clone(tips), func(tip voucher.Tip) bool { return m.graph.accepted[tip.Log.Node] })
	valid, limits, err := m.vouchedEnds(tips)
	for id, sequence := range valid {
		if m.revoked(LogPlace{id, sequence}) {
			return true, err
		}
	}
	for id, limit := range limits {
		if !m.revoked(LogPlace{id, limit + 1}) {
			return true, err
		}
	}
	return false, err
}
