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

// add records a voucher, a node's signed statement that history restored from a backup is genuine. The store starts to
// accept that history only after the next call of v.index.
func (v *vouchers) add(signed signedTips) {
	v.bySigner[signed.signer] = append(v.bySigner[signed.signer], signed.tips...)
}

// index rebuilds v.byLog, the lookup table of which commits from restored backups the store accepts. Those commits are
// signed by old keys that are not members of the mesh, so they need a voucher: another node's signed statement that
// they are genuine. Only vouchers from the given set of admitted nodes are used, so an old key cannot approve further
// keys.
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

// covers reports whether an admitted node has signed a statement that approves c as part of a restored backup. If so,
// the store accepts c even though its signer is not a member. covers looks only at the position of c in its signer's
// commit log. Hashes are compared later, when the store decides whether to show c.
func (v *vouchers) covers(c *Commit) bool {
	return slices.ContainsFunc(v.byLog[c.Log], func(tip voucher.Tip) bool { return c.Sequence <= tip.Sequence })
}

// vouchesAsValid reports whether an admitted node has approved c, a commit from a restored backup, as valid. Such an
// approval also lists the commits that a ban had already hidden in the backup. For those, covers returns true but
// vouchesAsValid does not.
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

// changesVouchedEnds reports whether storing c requires a recheck of which restored commits are shown. A member
// approves a chain of commits from a backup by naming the position and hash of the last one. A recheck is needed if c
// has that position but a different hash, which exposes the chain as not the approved one. It is also needed if c has
// that position and the chain has forked, because c may identify the approved branch.
func (t *tx) changesVouchedEnds(c *Commit) bool {
	forked := t.branchesOf(c.Log) != nil
	return slices.ContainsFunc(t.s.members.vouchers.byLog[c.Log], func(tip voucher.Tip) bool {
		return tip.Sequence == c.Sequence && (forked || tip.Hash != c.Hash)
	})
}

// applyVouchers decides which commits from restored backups are valid. Their signers are not members, so each of their
// logs (chains of commits) is valid only as far as an unbanned member has approved it in a signed voucher. The
// resulting cut-offs are added to the map found. If that map already has a cut-off from a ban, the lower one applies.
//
// When vouchers differ, the longest wins: if one approves a log up to commit 5 and another up to 8, it is valid up to
// 8. But if the first also says that a ban had hidden commits 6 and 7, the log is valid only up to 5, unless that ban
// has since been lifted.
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

// tipsInForce returns the entries of a voucher that still apply. A voucher is a node's signed approval of the history
// that it restored from a backup, and each tip approves the commits of one old key.
//
// Usually all tips apply. But if one of the old keys is a member, the restored node has rejoined its original mesh,
// whose bans are more current than the backup. The tips for all keys ever admitted to that mesh are then dropped.
func (m *membership) tipsInForce(tips []voucher.Tip, members map[NodeID]bool) []voucher.Tip {
	rejoined := slices.ContainsFunc(tips, func(tip voucher.Tip) bool { return members[tip.Log.Node] })
	if !rejoined {
		return tips
	}
	return slices.DeleteFunc(slices.Clone(tips), func(tip voucher.Tip) bool { return m.graph.accepted[tip.Log.Node] })
}

// vouchedEnds converts one node's approval of restored history into sequence numbers. Each tip names the last commit of
// a log (a chain of commits) in that node's backup. Tips that contradict the stored log are ignored.
//
// The first result maps each log to its last approved commit. The second has the same number, but only for logs whose
// later commits were hidden by a ban in the backup. It is an upper bound on what other nodes' approvals can make
// visible.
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

// contradicts reports whether a stored chain of commits differs from the one that a node approved when it restored a
// backup. tip has the position and hash of the last approved commit. A different hash at that position means that
// somebody has rewritten the chain with the old key. The result is false if the chain does not reach that position yet,
// or if it has forked, in which case the hash selects a branch.
func (lt *logTable) contradicts(tip voucher.Tip) (bool, error) {
	l := lt.ends[tip.Log]
	if lt.logBranches[tip.Log] != nil || l.sequence < tip.Sequence {
		return false, nil
	}
	at, err := lt.db.readLogIndex(l.number, tip.Sequence)
	return err == nil && at.hash != tip.Hash, err
}

// hasNewerUnban reports whether a node with commits in a restored backup was unbanned by a commit that the backup
// lacks. tips lists the backup's last commits. Such a backup may hide commits because of a ban that no longer applies,
// so the caller lets other backups make them visible.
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

// lowerLimits merges the second map into the first, keeping the smaller value where both have a key. Each value is an
// upper bound: the sequence number after which a log (a node's chain of commits) is hidden because of a ban. A missing
// key means that there is no bound.
func lowerLimits(limits, others map[LogID]uint64) {
	for id, other := range others {
		limit, found := limits[id]
		if !found || other < limit {
			limits[id] = other
		}
	}
}

// groupByVouchedNode splits the map ends by the node that wrote each log (chain of commits). That map has the last
// valid sequence number of each log restored from a backup. Members are left out, because their commits need no
// approval. Every other writer of a restored log gets an entry. An empty entry hides all its commits, as happens when
// the member that approved the backup is banned.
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

// vouched builds the report for [Store.Vouched] on history restored from a backup under a new node key. It lists the
// old keys that signed the history, and those whose commits have not all arrived here. It also lists banned nodes whose
// approval of the history is being ignored, if that changes what is shown.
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

// holdsTips reports whether this node has the whole of a log (a node's chain of commits) that was restored from a
// backup. tips names the log's last commits in the backup. They must all be stored here, and the log must have no gap.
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

// wouldChangeEnds reports whether honoring a banned node's voucher would show or hide any commit. A voucher is a signed
// approval of history restored from a backup, and is ignored once its signer is banned. tips lists the last commits
// that it approves. Commits of nodes admitted to this mesh are not considered.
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
