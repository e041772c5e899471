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

// LeaveTrace writes a trace into dir: a small file that says which commits the database has now. Call it before writing
// data there that is derived from new commits, such as a search index. Copying the files of a running node can pair
// that data with an older database, and the trace then reveals that commits are missing.
//
// It does nothing if dir is "", or if no commit was stored since Open. It is best effort, and neither syncs nor returns
// an error.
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

// traceEntries encodes the file that LeaveTrace writes, a summary of the stored commits by which their loss can be
// detected later. It has the position of each ban, and the length of each commit log that affects access control or has
// grown since Open. Commits that are already lost are omitted, so that they are not reported again after the operator
// gives up on them.
//
// It returns nil if no commit was stored since Open, which preserves the previous run's more complete file.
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

// ReadTrace checks that the database still has the commits that [Losses.LeaveTrace] noted in dir. If some are missing,
// it records them as lost. It then deletes the note, which would otherwise report them again after [Losses.Accept].
// Open already does this for the folders git, quorum and search. ReadTrace does nothing if dir is "".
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

// addHarmlessMark handles a data directory that was copied while the node ran. The file "mark", which names the last
// local save, can then be newer than the other files, and reveal that the database lacks commits. By default the store
// must assume that access rules are among those, and that private pages could be exposed.
//
// But the file also has a digest of all access-control data. If the database has such data with the same digest, none
// of it is missing. addHarmlessMark then records the commits up to that save as ordinary edits. It reports whether it
// recorded any that were not known before.
func (l *Losses) addHarmlessMark(mark datadir.HighWater) (isNews bool) {
	isHarmless := len(l.versions) > 0 && l.mark.Digest() == l.accessDigest
	if !isHarmless || mark.Sequence <= l.held.Ends[mark.Log].Last {
		return false
	}
	l.raise(mark.Log, reach.End{Last: mark.Sequence})
	return true
}

// ownTraces looks for evidence of lost commits in the folders git, quorum and search. Each may hold a trace, a file
// that says which commits the database had when the folder was written. It returns the traces that name commits now
// missing. If trusted is false, the traces may be stale, and are flagged as incomplete so that they are not used to
// rule out the loss of access rules.
func (l *Losses) ownTraces(trusted bool) (traces []folderTrace) {
	for _, name := range traceFolders {
		traces = append(traces, l.tracesAhead(filepath.Join(l.dir.path, name))...)
	}
	for i := range traces {
		traces[i].Whole = traces[i].Whole && trusted
	}
	return traces
}

// tracesAhead reads the trace in dir, a file with the earlier length of each node's commit log. It keeps only the
// entries for logs that are shorter now, and have therefore lost commits. Forked logs cannot be compared, and are
// dropped. It returns the trace as a one-element slice, or nil if no entry is left.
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

// addTraces extends the record of which commits and bans the database should have. Each trace is a file that says what
// the database held at some earlier time. It reports whether the traces named any previously unknown commit.
//
// Complete traces are processed first, because they say which commits affect access control. A commit first seen in an
// incomplete trace has to be treated as a possible access rule.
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
