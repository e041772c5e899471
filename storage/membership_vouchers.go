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

// vouchers holds the vouchers of a store. It is guarded by Store.mu.
type vouchers struct {
	bySigner map[NodeID][]voucher.Tip
	// byLog has the tips of the signers whose commits are accepted. That includes banned ones, because other nodes
	// still hold what those vouched for.
	byLog map[LogID][]voucher.Tip
}

// signedTips is the content of one voucher.
type signedTips struct {
	signer NodeID
	tips   []voucher.Tip
}

func (v *vouchers) init() {
	*v = vouchers{bySigner: make(map[NodeID][]voucher.Tip)}
}

func (v *vouchers) add(signed signedTips) {
	v.bySigner[signed.signer] = append(v.bySigner[signed.signer], signed.tips...)
}

// index brings byLog up to date.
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

// covers reports whether a voucher lets a commit into the store. Whether it counts is decided later, by its hash.
func (v *vouchers) covers(c *Commit) bool {
	return slices.ContainsFunc(v.byLog[c.Log], func(tip voucher.Tip) bool { return c.Sequence <= tip.Sequence })
}

// vouchesAsValid reports whether any signer took a commit for valid.
func (v *vouchers) vouchesAsValid(c *Commit) bool {
	return slices.ContainsFunc(v.byLog[c.Log], func(tip voucher.Tip) bool { return !tip.Revoked && c.Sequence <= tip.Sequence })
}

// parseVoucher returns false if a commit is no voucher. A malformed one is an ordinary record without effect.
func parseVoucher(c *Commit, content []byte) (signedTips, bool) {
	if c.Kind != KindRecord || !strings.HasPrefix(c.Path, voucher.Folder()) {
		return signedTips{}, false
	}
	tips, err := voucher.Parse(content)
	return signedTips{c.Log.Node, tips}, err == nil
}

// indexVoucher notes a record if it is a voucher.
func (t *tx) indexVoucher(c *Commit, content []byte) {
	signed, ok := parseVoucher(c, content)
	if ok {
		t.vouchers = append(t.vouchers, signed)
		t.recheck = true
	}
}

// loadVouchers reads the vouchers. They have no index, because an older release may have stored them.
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

// changesVouchedEnds reports whether the arrival of c can change how far a voucher reaches: c is the tip of a branch,
// or it takes the place of a tip.
func (t *tx) changesVouchedEnds(c *Commit) bool {
	forked := t.branchesOf(c.Log) != nil
	return slices.ContainsFunc(t.s.members.vouchers.byLog[c.Log], func(tip voucher.Tip) bool {
		return tip.Sequence == c.Sequence && (forked || tip.Hash != c.Hash)
	})
}

// applyVouchers adds to found how far the logs of vouched nodes count. members are the nodes with a valid admission.
// Vouchers say nothing about those: only bans can revoke their commits.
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

// tipsInForce returns those tips of one signer that have an effect. Once the signer has joined its old mesh again,
// that mesh knows better whom a ban has excluded.
func (m *membership) tipsInForce(tips []voucher.Tip, members map[NodeID]bool) []voucher.Tip {
	rejoined := slices.ContainsFunc(tips, func(tip voucher.Tip) bool { return members[tip.Log.Node] })
	if !rejoined {
		return tips
	}
	return slices.DeleteFunc(slices.Clone(tips), func(tip voucher.Tip) bool { return m.graph.accepted[tip.Log.Node] })
}

// vouchedEnds returns how far the tips of one signer make each log or branch valid. limits has those of which the
// signer held more, which a ban had revoked. No other voucher makes these valid again.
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

// contradicts reports whether a log without a fork has another commit in the place of a tip. Somebody has then
// written it anew with the old key.
func (lt *logTable) contradicts(tip voucher.Tip) (bool, error) {
	l := lt.ends[tip.Log]
	if lt.logBranches[tip.Log] != nil || l.sequence < tip.Sequence {
		return false, nil
	}
	at, err := lt.db.readLogIndex(l.number, tip.Sequence)
	return err == nil && at.hash != tip.Hash, err
}

// hasNewerUnban reports whether a ban that the signer of some tips obeyed may have been taken back since.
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

func lowerLimits(limits, others map[LogID]uint64) {
	for id, other := range others {
		limit, found := limits[id]
		if !found || other < limit {
			limits[id] = other
		}
	}
}

// groupByVouchedNode returns the ends of each vouched node that is no member. A node without a voucher in force has none.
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

// holdsTips reports whether all commits up to some tips of a log are here.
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

// wouldChangeEnds reports whether more or fewer commits would count if some tips were in force.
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
