package storage

import (
	"errors"
	"path/filepath"
	"slices"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/internal/reach"
)

// A file copy of a running node can have an old database, an old file "vector", and newer folders of derived data.
// What those hold is no proof of a loss: a voter hears of commits before it has them. So each such folder gets a
// "vector" of its own, its trace.
//
// A trace has the end of every log that decides access or has grown since the start, and every ban. So it shows not
// only that commits are missing, but also whether a rule, account, ban or erasure is among them. That takes all of
// those logs: if another node's rule arrives and then a page is saved here, the log of the page looks harmless.
// The mark may be the newest file of a copy, too. It is written at each save, so it has only a digest of all that.

// traceFolders are the folders of the data directory whose traces Open reads.
var traceFolders = []string{"git", "quorum", "search"}

// LeaveTrace writes a trace, a small file that says how far the logs reach now, into the folder dir. Call it before
// writing data there that is derived from new commits. If dir is later found beside an older database, as in a file
// copy of a running node, the trace proves the loss.
//
// It does nothing if dir is "". It neither syncs nor returns an error, because a failure can only hide a loss, or make
// one look worse.
func (l *Losses) LeaveTrace(dir string) {
	if dir == "" {
		return
	}
	entries := l.traceEntries()
	if len(entries) == 0 {
		return
	}
	if err := reach.WriteTrace(l.dir.fs, filepath.Join(dir, vectorName), entries); err != nil {
		l.log.Debug("trace not written", "err", err)
	}
}

// traceEntries encodes the note that is left beside derived data, such as the search index, to prove later that the
// database has lost commits. It has the end of each log that affects access or has grown since the start, and the
// position of each ban. It names only what the database holds, or it would bring back a loss that the operator has
// accepted. Before the first new commit it returns nil, so that the last run's note, which knows more, stays.
func (l *Losses) traceEntries() (entries []byte) {
	l.pub.mu.Lock()
	defer l.pub.mu.Unlock()
	if !l.hasGrown {
		return nil
	}
	vector := l.pub.vector
	for log := range l.traced {
		entries = reach.Append(entries, log, l.held.Ends[log].UpTo(vector[log].Sequence))
	}
	for node, at := range l.held.Bans {
		if at.Sequence > 0 && at.Sequence <= vector[at.Log].Sequence {
			entries = reach.AppendBan(entries, node, at)
		}
	}
	return entries
}

// ReadTrace compares the database with the trace in the folder dir, a file in which [Losses.LeaveTrace] has noted how
// far the logs reached. If it names commits that the database lacks, ReadTrace records them as lost and removes the
// file, so that the operator can accept the loss. Open has done this for the folders git, quorum and search of the data
// directory. It does nothing if dir is "".
func (l *Losses) ReadTrace(dir string) error {
	if dir == "" {
		return nil
	}
	unlock := l.lock()
	traces := l.tracesAhead(dir)
	l.addTraces(traces)
	unlock()
	if len(traces) == 0 {
		return nil
	}
	l.findLostBans()
	if err := l.compare(nil); err != nil {
		return err
	}
	return l.removeTraces(traces)
}

// folderTrace is a trace that LeaveTrace has written, together with the folder in which it was found, so that it can be
// removed once its loss is recorded.
type folderTrace struct {
	reach.Trace
	dir string
}

// addHarmlessMark keeps a loss of ordinary edits from being taken for a loss of access rules. mark is this node's last
// save, noted outside the database with a digest of the accounts, rules, bans and erasures of that time. If mark is
// later than all known saves, and the database has the same digest, the commits up to mark are remembered as not
// affecting access, and the result is true. Otherwise nothing changes.
func (l *Losses) addHarmlessMark(mark datadir.HighWater) (isNews bool) {
	isHarmless := len(l.versions) > 0 && l.mark.Digest() == l.accessDigest
	if !isHarmless || mark.Sequence <= l.held.Ends[mark.Log].Last {
		return false
	}
	l.raise(mark.Log, reach.End{Last: mark.Sequence})
	return true
}

// ownTraces looks for proof of lost commits in the folders git, quorum and search, each of which has a note of how far
// the logs once reached. It returns the notes that name commits which the database lacks. Unless trusted is set, all
// are treated as incomplete: they still prove a loss, but not that no access rule is part of it.
func (l *Losses) ownTraces(trusted bool) (traces []folderTrace) {
	for _, name := range traceFolders {
		traces = append(traces, l.tracesAhead(filepath.Join(l.dir.path, name))...)
	}
	for i := range traces {
		traces[i].Whole = traces[i].Whole && trusted
	}
	return traces
}

// tracesAhead reads the note in the folder dir of how far the logs once reached, and keeps only the logs that are
// shorter in the database, and so have lost commits. Forked logs cannot be compared, and are dropped. It returns a list
// with that one note, or nil if no log is left.
func (l *Losses) tracesAhead(dir string) []folderTrace {
	trace := reach.ReadTrace(l.dir.fs, filepath.Join(dir, vectorName))
	for log, end := range trace.Ends {
		if at := l.pub.vector[log]; at.Sequence >= end.Last || at.Closed {
			delete(trace.Ends, log)
		}
	}
	if len(trace.Ends) == 0 {
		return nil
	}
	return []folderTrace{{trace, dir}}
}

// addTraces remembers the ends of logs and the bans in traces, which are notes outside the database of what it once
// held. It reports whether any log reached further than was known. A complete note tells which commits affect access,
// while those known only from an incomplete one may be anything. So the complete notes go first, and leave as few
// commits as possible to that suspicion.
func (l *Losses) addTraces(traces []folderTrace) (isNews bool) {
	whole := slices.DeleteFunc(slices.Clone(traces), func(t folderTrace) bool { return !t.Whole })
	partial := slices.DeleteFunc(slices.Clone(traces), func(t folderTrace) bool { return t.Whole })
	for _, trace := range slices.Concat(whole, partial) {
		for node, at := range trace.Bans {
			if at.Sequence > l.held.Ends[at.Log].Last { // or else it is known, and may have been taken back
				l.held.SetBan(node, at)
			}
		}
		for log, end := range trace.Ends {
			isNews = isNews || end.Last > l.held.Ends[log].Last
			if !trace.Whole {
				l.expect(log, end.Last)
			}
			l.raise(log, end)
		}
	}
	return isNews
}

// removeTraces durably deletes traces, the files that have proved a loss of commits, once the database has recorded
// that loss. Otherwise they would report it again after the operator has accepted it. A read-only store has recorded
// nothing, and keeps the files.
func (l *Losses) removeTraces(traces []folderTrace) (err error) {
	if l.dir.readOnly {
		return nil
	}
	for _, trace := range traces {
		err = errors.Join(err, l.dir.fs.Remove(filepath.Join(trace.dir, vectorName)), datadir.SyncDir(l.dir.fs, trace.dir))
	}
	return err
}
