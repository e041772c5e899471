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

// init forgets all vouchers, the statements by which members declare history from a restored backup genuine, before
// they are loaded from the database.
func (v *vouchers) init() {
	*v = vouchers{bySigner: make(map[NodeID][]voucher.Tip)}
}

// add remembers signed, a node's statement that logs from a restored backup are genuine up to certain commits. The
// statement lets no commit into the store until the method index has run.
func (v *vouchers) add(signed signedTips) {
	v.bySigner[signed.signer] = append(v.bySigner[signed.signer], signed.tips...)
}

// index rebuilds the table that says how far the store takes each log from a restored backup. The keys that wrote those
// logs are no members, so another node has to vouch for them. Only the word of the nodes in accepted, which were let
// into the mesh, is used; so an old key cannot vouch for further keys.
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

// covers reports whether the store may take the commit c although its signer was never let into the mesh, as with
// history from a restored backup. It may if an admitted node has vouched for the log of c at least up to c. Whether c
// is also shown is decided later, by comparing hashes.
func (v *vouchers) covers(c *Commit) bool {
	return slices.ContainsFunc(v.byLog[c.Log], func(tip voucher.Tip) bool { return c.Sequence <= tip.Sequence })
}

// vouchesAsValid reports whether a node of this mesh has declared that c, a commit from a restored backup, counts. It
// is not enough that the node has listed c among the commits that a ban had hidden.
func (v *vouchers) vouchesAsValid(c *Commit) bool {
	return slices.ContainsFunc(v.byLog[c.Log], func(tip voucher.Tip) bool { return !tip.Revoked && c.Sequence <= tip.Sequence })
}

// parseVoucher decodes content if its commit c is a voucher: a node's statement that logs from a restored backup are
// genuine, each up to a named commit. It returns the signer and those commits, or false if c is no voucher. A malformed
// voucher also gives false, and is stored without effect.
func parseVoucher(c *Commit, content []byte) (signedTips, bool) {
	if c.Kind != KindRecord || !strings.HasPrefix(c.Path, voucher.Folder()) {
		return signedTips{}, false
	}
	tips, err := voucher.Parse(content)
	return signedTips{c.Log.Node, tips}, err == nil
}

// indexVoucher checks whether the commit c with the given content declares history from a restored backup genuine. If
// so, it keeps that statement, so that the store decides anew which commits to show once the batch is applied.
func (t *tx) indexVoucher(c *Commit, content []byte) {
	signed, ok := parseVoucher(c, content)
	if ok {
		t.vouchers = append(t.vouchers, signed)
		t.recheck = true
	}
}

// loadVouchers reads all well-formed vouchers, the statements that declare history from a restored backup genuine, when
// the store opens. It scans their folder instead of an index, because an older release may have stored vouchers without
// knowing what they are.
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

// changesVouchedEnds reports whether storing the commit c can change how much history from a restored backup is shown.
// A member vouches for such a log by naming the position and hash of its last commit. If c has that position, it
// matters in two cases: the log has forked into rival versions, and c may show which one is meant; or c has another
// hash, and so contradicts the member.
func (t *tx) changesVouchedEnds(c *Commit) bool {
	forked := t.branchesOf(c.Log) != nil
	return slices.ContainsFunc(t.s.members.vouchers.byLog[c.Log], func(tip voucher.Tip) bool {
		return tip.Sequence == c.Sequence && (forked || tip.Hash != c.Hash)
	})
}

// applyVouchers decides how far the logs from a restored backup count, and adds that to found, which has the cut-offs
// that bans set for each node. Such a log counts only if an unbanned node in members has signed a statement that
// vouches for it. These statements have no effect on the logs of members.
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

// tipsInForce filters tips, the commits up to which a node has declared the logs of its restored backup genuine.
// Usually it returns them all. But if the writer of one of the logs is in members, the restored node has joined its old
// mesh again. That mesh knows better whom a ban has excluded, so the logs of all nodes that were ever let in are
// dropped.
func (m *membership) tipsInForce(tips []voucher.Tip, members map[NodeID]bool) []voucher.Tip {
	rejoined := slices.ContainsFunc(tips, func(tip voucher.Tip) bool { return members[tip.Log.Node] })
	if !rejoined {
		return tips
	}
	return slices.DeleteFunc(slices.Clone(tips), func(tip voucher.Tip) bool { return m.graph.accepted[tip.Log.Node] })
}

// vouchedEnds turns tips, the commits up to which one node has declared logs from a restored backup genuine, into
// positions by log. valid says how far that node lets each log count. limits repeats that position for each log whose
// later commits a ban had hidden there; no other node's word may bring those back. An entry of tips is ignored if the
// stored log has another commit in its place.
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

// contradicts checks tip, the commit up to which a node has declared a log from a restored backup genuine. It reports
// whether the stored log has another commit at that position. Somebody has then written the log anew with the old key,
// and it must not count. The result is false while the log is too short, and if it has forked into rival versions,
// among which the hash selects.
func (lt *logTable) contradicts(tip voucher.Tip) (bool, error) {
	l := lt.ends[tip.Log]
	if lt.logBranches[tip.Log] != nil || l.sequence < tip.Sequence {
		return false, nil
	}
	at, err := lt.db.readLogIndex(l.number, tip.Sequence)
	return err == nil && at.hash != tip.Hash, err
}

// hasNewerUnban reports whether a restored backup may reflect a ban that was taken back since. tips are the ends of the
// backup's logs. That is so if a valid unban names the writer of one of these logs, and is not itself in the backup.
// The caller then lets other backups bring back the commits that the ban had hidden.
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

// groupByVouchedNode groups ends, the positions up to which logs from restored backups count, by the node that wrote
// each log. Every writer of such a log gets an entry, unless it is in members. The entry is empty if ends has nothing
// for the node, as after a ban of the member that restored the backup; none of the node's commits count then.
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

// vouched builds the report on history that was restored from a backup under a new node key: the old keys that wrote
// it, those of them with commits still missing here, and the nodes whose word for that history would make a difference
// if they were not banned.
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

// holdsTips reports whether this node has all of log, which comes from a restored backup. tips are the commits at which
// the log ended there. All of them must be stored, and the log must have no gap.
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

// bannedSigners returns, sorted by id, the banned nodes that have declared history from a restored backup genuine, if
// their word would change which commits are shown. It lets an operator see why restored history has vanished after a
// ban.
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

// wouldChangeEnds reports whether believing a banned node would show or hide any commit. tips are the commits up to
// which that node has declared logs from a restored backup genuine. Logs of nodes that were let into this mesh are
// ignored.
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
