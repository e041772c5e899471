package storage

import (
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/binary"
	"errors"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/format"
	"github.com/erwik/erwik/storage/internal/reach"
)

// A database can lose commits without an error: Pebble cuts a damaged write-ahead log, and a folder can be replaced by
// an older one. Logs only grow, also under bans and erasures. So a log that ends earlier than it once did has lost some.

const (
	vectorName = "vector"
	// lossState holds the entries of that file which the database does not reach. So a backup has them, and its
	// restore does not pass for a wiki without rules.
	lossState = "storage/loss"

	// Every program that opens a store must classify these alike, so they are no settings.
	accessRecords   = ".erwik/records/access-"
	ruleRecords     = accessRecords + "rule/"
	activityRecords = accessRecords + "activity/" // only for the audit log
	erasureRecords  = ".erwik/records/erasure/"
)

// Loss describes the commits that a store has held, and lacks now: how many there are, and whether their absence may
// open something that was closed. The zero value means that nothing is lost.
type Loss struct {
	Commits uint64 // those behind the first gap of each log, so also the detached ones
	Access  bool   // accounts, access rules, bans or erasures may be among them
	Rules   bool   // access rules may be among them
}

// Losses notices when the database lacks commits that it once held, as after damage or after a file copy of a running
// node. It compares the database with three witnesses outside it: the file "vector", with the end of each log; the file
// "mark", with this node's last save; and the traces of [Losses.LeaveTrace]. It is safe for concurrent use, but not
// inside a watcher.
//
// Invariants:
//  1. The witnesses are written only after the commits are durable. So a crash never looks like a loss.
//  2. The remembered end of a log only rises, except in [Losses.Accept].
//  3. In a wiki with access rules, lost commits of an unknown kind count as lost rules.
//  4. The publisher's lock guards what Losses remembers. Reading logs or members also needs the write lock, which is
//     taken first. Neither is held during a write to the database, or during saveBan.
type Losses struct {
	dir     *directory
	db      *database
	write   *writeLock
	pub     *publisher // for its lock and its vector
	logs    *logTable  // only read
	members *membership
	pool    *membersCopy
	log     *slog.Logger
	saveBan func(context.Context, format.Ban) error

	lasts atomic.Bool // short is not empty

	// publisher.mu guards the rest.
	held *reach.File
	mark *datadir.HighWaterFile // older releases know only this
	// short has the logs that end before their entry. The zero log stands for rules of which only "format" knows.
	short        map[LogID]bool
	versions     map[[sha256.Size]byte]bool // of bans, and of the records about access. Logs repeat those, and a lost copy opens nothing
	accessDigest [sha256.Size]byte          // the XOR of versions, so their order does not matter
	hasRule      bool
	hasGrown     bool           // there are commits since the start
	traced       map[LogID]bool // the logs of those commits, and the logs that decide access
}

// open detects at startup whether the database has lost commits. Each node's commit log only grows, so a log that is
// shorter than it once was has lost some. The earlier lengths come from files outside the database, chiefly "vector",
// and from any loss recorded before. If Open has just repaired the database, the argument supplies the lengths in the
// damaged one; otherwise it is nil.
//
// If "vector" proves outdated, whole logs may be missing unnoticed. In that case open assumes that an access rule is
// lost if the file "format" says that the wiki has rules and the database has none.
func (l *Losses) open(repaired *repairResult) error {
	l.short = map[LogID]bool{}
	l.traced = map[LogID]bool{}
	l.versions = map[[sha256.Size]byte]bool{}
	l.held = reach.Open(l.dir.fs, filepath.Join(l.dir.path, vectorName))
	// A file copy has the file "vector", however old. Without it the directory was damaged, perhaps long after the mark
	// and the traces were written. A rule may have arrived in between, so they cannot prove that none is lost.
	mayBeCopy := len(l.held.Ends) > 0
	stored, err := l.db.get(append([]byte{keyState}, lossState...))
	if err != nil && !errors.Is(err, ErrNotFound) {
		return err
	}
	l.held.Add(stored)
	if err := l.noteDatabase(); err != nil {
		return err
	}
	var newest datadir.HighWater
	if l.mark, newest, err = datadir.OpenHighWater(l.dir.fs, l.dir.path); err != nil {
		return err
	}
	traces := l.ownTraces(mayBeCopy)
	isGuess := mayBeCopy && l.addHarmlessMark(newest)
	isGuess = l.addTraces(traces) || isGuess
	isGuess = l.expect(newest.Log, newest.Sequence) || isGuess
	if repaired != nil {
		isGuess = isGuess || len(l.held.Ends) == 0
		for log, sequence := range repaired.held {
			isGuess = l.expect(log, sequence) || isGuess
		}
	}
	if isGuess && !l.hasRule && datadir.IsRestricted(l.dir.fs, l.dir.path) {
		l.raise(LogID{}, reach.End{Last: 1, Access: 1, Rule: 1})
	}
	l.findLostBans()
	if err := l.compare(stored); err != nil {
		return errors.Join(err, l.close())
	}
	if err := l.removeTraces(traces); err != nil {
		return errors.Join(err, l.close())
	}
	return nil
}

// close closes "vector" and "mark", the two files that track which commits the database should have. It is called when
// the store closes or fails to open.
func (l *Losses) close() error { return errors.Join(l.held.Close(), l.mark.Close()) }

// raise raises the high-water marks of a node's commit log to at least the given values. If the log is later found to
// be shorter, commits have been lost. raise changes only memory. The caller holds the publisher's lock, or the store is
// opening.
func (l *Losses) raise(log LogID, to reach.End) { l.held.Set(log, l.held.Ends[log].Max(to)) }

// noteDatabase takes stock of the database at startup, so that a later loss of commits can be detected. It notes the
// length of each node's commit log, the bans, and the records about access and erased content. The file that tracks
// these may be behind, because it is new or because an older release has run in the meantime.
func (l *Losses) noteDatabase() error {
	for log, at := range l.pub.vector {
		if l.logs.branches[log].first.IsZero() {
			l.raise(log, reach.End{Last: at.Sequence})
		}
	}
	for _, b := range l.members.bans {
		l.noteVersion(b.commit.Hash[:])
	}
	return errors.Join(l.noteRecords(accessRecords), l.noteRecords(erasureRecords))
}

// noteRecords passes the stored records under the given path prefix, such as accounts and access rules, to l.note. If
// commits are lost later, the store can then tell whether such records were among them. Records that follow an already
// lost commit are skipped, because they would raise the alarm again for a loss that the operator has accepted.
func (l *Losses) noteRecords(prefix string) error {
	entries := map[uint64]*Commit{}
	return l.db.scan(pathKey(nil, keyPage, prefix), func(key, value []byte) error {
		if len(key) < 10 {
			return nil
		}
		arrival := binary.BigEndian.Uint64(key[len(key)-8:])
		if key[len(key)-9] == partEntry {
			entries[arrival], _ = format.ParseEntry(value) // the scrub reports damage
			return nil
		}
		c := entries[arrival]
		delete(entries, arrival)
		if c != nil && c.Sequence <= l.pub.vector[c.Log].Sequence { // not a detached one, whose gap may be accepted
			l.note(c, value)
		}
		return nil
	})
}

// note records that the store holds the durable commit c, so that its disappearance can be detected. If c is a ban or
// an access record, it also records that losing c could expose restricted content. An access record that merely repeats
// a stored one is exempt, because losing a duplicate is harmless. The caller holds the publisher's lock, or the store
// is opening.
func (l *Losses) note(c *Commit, content []byte) {
	end := reach.End{Last: c.Sequence}
	if decidesAccess(c.Path) {
		if l.noteVersion(content) {
			end.Access = c.Sequence
		}
		if strings.HasPrefix(c.Path, ruleRecords) {
			l.hasRule, end.Rule = true, end.Access
		}
	}
	if c.Kind == KindBan { // noteBans follows only later, and a trace may be written in between
		l.noteVersion(c.Hash[:])
		end.Access = c.Sequence
	}
	l.traced[c.Log] = true
	l.raise(c.Log, end)
}

// noteVersion adds an item to the set of security-relevant data that the store holds, and reports whether it is new.
// The item is the content of an access record, or the hash of a ban. It also updates the set's digest, which the next
// startup can compare to confirm that no item was lost.
func (l *Losses) noteVersion(content []byte) bool {
	version := sha256.Sum256(content)
	if l.versions[version] {
		return false
	}
	l.versions[version] = true
	subtle.XORBytes(l.accessDigest[:], l.accessDigest[:], version[:])
	return true
}

// decidesAccess reports whether losing a record at path could let somebody see or do too much. That holds for records
// of accounts, access rules and erasures, but not for records of activity, which only feed the audit log.
func decidesAccess(path string) bool {
	return strings.HasPrefix(path, accessRecords) && !strings.HasPrefix(path, activityRecords) || strings.HasPrefix(path, erasureRecords)
}

// noteBatch records newly durable commits outside the database, so that the next startup notices if the database has
// lost them. It always writes the length of each commit log to the file "vector". If any of the commits were saved
// locally, it writes the last of those to the file "mark". Neither file is synced, and errors are only logged, because
// the commits themselves are safe. The caller holds the publisher's lock.
func (l *Losses) noteBatch(commits []Committed) {
	var own *Commit
	for _, c := range commits {
		l.note(c.Commit, c.Content)
		l.hasGrown = true
		if c.Own {
			own = c.Commit
		}
	}
	err := l.held.Write()
	if own != nil {
		err = errors.Join(err, l.mark.WriteWithDigest(datadir.HighWater{Log: own.Log, Sequence: own.Sequence, Hash: own.Hash}, l.accessDigest))
	}
	if err != nil {
		l.log.Error("high-water mark not written", "err", err)
	}
}

// expect records evidence that a node's commit log once reached the given sequence number, so that a shorter log is
// reported as data loss. It returns true if this is further than was known. The evidence does not say what the
// additional commits were, so in a wiki with access rules they are assumed to be rules. A forked log is ignored,
// because its sequence numbers are ambiguous.
func (l *Losses) expect(log LogID, sequence uint64) bool {
	if sequence <= l.held.Ends[log].Last || l.pub.vector[log].Closed {
		return false
	}
	end := reach.End{Last: sequence}
	if datadir.IsRestricted(l.dir.fs, l.dir.path) {
		end.Access, end.Rule = sequence, sequence
	}
	l.raise(log, end)
	return true
}

// Expect tells the store that it once held the commits at the given positions. The caller knows this from data that it
// derived from them. Any that the database lacks are reported as lost from now on, even after a restart. Positions in a
// commit log that has forked are ambiguous, and are ignored.
func (l *Losses) Expect(places ...LogPlace) error {
	unlock := l.lock()
	for _, at := range places {
		l.expect(at.Log, at.Sequence)
	}
	unlock()
	return l.compare(nil)
}

// lock takes the write lock and then the publisher's lock, which gives the caller a consistent view of the stored
// commits, the members and the fields of l. It returns a function that releases both.
func (l *Losses) lock() (unlock func()) {
	l.write.Lock()
	l.pub.mu.Lock()
	return func() {
		l.pub.mu.Unlock()
		l.write.Unlock()
	}
}

// compare detects lost commits by comparing the length of each node's commit log with its high-water mark, and logs an
// error if any are lost. Unless the store is read-only, it saves the findings, including lost bans, in the database, so
// that a restored backup reports them too. The argument is the previously saved value, if known, and avoids a redundant
// write. The caller holds no lock.
func (l *Losses) compare(stored []byte) error {
	unlock := l.lock()
	for log := range l.held.Ends {
		l.short[log] = true
	}
	loss := l.sum()
	var entries []byte
	for _, log := range slices.SortedFunc(maps.Keys(l.short), LogID.Compare) {
		entries = reach.Append(entries, log, l.held.Ends[log])
	}
	for _, node := range slices.SortedFunc(maps.Keys(l.members.lostBans), NodeID.Compare) {
		entries = reach.AppendBan(entries, node, l.members.lostBans[node])
	}
	if !l.dir.readOnly {
		l.noteBatch(nil)
	}
	unlock()
	if loss.Commits > 0 {
		l.log.Error("acknowledged saves are missing from the database; see: erwik doctor", "commits", loss.Commits, "access", loss.Access)
	}
	if l.dir.readOnly || bytes.Equal(entries, stored) {
		return nil
	}
	return l.db.putState(pebble.Sync, []State{{lossState, entries}})
}

// sum returns how many commits are lost, and whether any may affect access control. It goes through l.short, the commit
// logs that are shorter than they once were, and removes those that have recovered or have forked and cannot be
// compared. Commits signed after their node was banned are excluded, because nobody has to resend them. The caller
// holds the write lock and the publisher's lock.
func (l *Losses) sum() (loss Loss) {
	for log := range l.short {
		held, at := l.held.Ends[log], l.pub.vector[log]
		if v := l.members.revocations[log.Node]; v.banned { // nobody has to send revoked commits back
			held = held.UpTo(v.upTo[log])
		}
		// After a fork, the sequences of the branches cannot be compared.
		if at.Sequence >= held.Last || at.Closed || log.IsZero() && l.hasRule {
			delete(l.short, log)
			continue
		}
		loss.Commits += held.Last - at.Sequence
		loss.Access = loss.Access || at.Sequence < held.Access
		loss.Rules = loss.Rules || at.Sequence < held.Rule
	}
	l.lasts.Store(len(l.short) > 0)
	return loss
}

// Now returns what is lost at this moment; the result shrinks as neighbors send commits back. While nothing is lost,
// Now takes no lock, so it is cheap enough for every request.
func (l *Losses) Now() Loss {
	if !l.lasts.Load() {
		return Loss{}
	}
	defer l.lock()()
	loss := l.sum()
	if loss.Commits == 0 {
		l.log.Info("missing saves are back")
	}
	return loss
}

// WouldShrink reports whether a node that holds the log at.Log up to at.Sequence can bring lost commits back: this
// store has lost commits of that log, and its copy ends before at.Sequence.
func (l *Losses) WouldShrink(at LogPlace) bool {
	defer l.lock()()
	l.sum()
	return l.short[at.Log] && l.pub.vector[at.Log].Sequence < at.Sequence
}

// Accept gives up the wait for the lost commits, on the operator's word. From then on, also after a restart, the store
// reports no loss, and lost bans no longer keep their nodes out; call [Losses.RepeatBan] first to keep a ban. The
// commits are still taken if they arrive later.
func (l *Losses) Accept() error {
	if !l.db.beginCall() {
		return ErrClosed
	}
	defer l.db.endCall()
	if err := l.db.putState(pebble.Sync, []State{{Name: lossState}}); err != nil {
		return err
	}
	l.pool.save() // or a repair would bring that value back
	l.dropLostBans()
	defer l.lock()()
	for log := range l.short {
		l.held.Set(log, l.held.Ends[log].UpTo(l.pub.vector[log].Sequence))
	}
	l.sum()
	return errors.Join(l.mark.Write(datadir.HighWater{}), l.mark.Write(datadir.HighWater{}), l.held.Sync()) // the mark has two slots
}

// WasWhole reports whether this node once had all chunks of a file, and later found some of them gone. The argument is
// the hash of the file's commit. For an incomplete file, this distinguishes damage from an unfinished download. It
// returns false on error.
func (l *Losses) WasWhole(file Hash) bool {
	if !l.db.beginCall() {
		return false
	}
	defer l.db.endCall()
	_, err := l.db.get(lostContentKey(file))
	return err == nil
}
