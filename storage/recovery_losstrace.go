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

// LeaveTrace notes in the folder dir how far the store has come, without a sync. Call it before writing data there
// that is derived from new commits. A failure can only hide a loss, or make one look worse.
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

// traceEntries returns the entries of a trace, or none before the first commit, while the last run's trace knows more.
// They name only what the database holds, or an old trace would bring back a loss that has been accepted.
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

// ReadTrace finds the loss that the trace in the folder dir proves. It then removes that trace, so that the loss can
// be accepted. Open has done both for the folders git, quorum and search of the data directory.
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

// folderTrace is the trace of a folder.
type folderTrace struct {
	reach.Trace
	dir string
}

// addHarmlessMark adds the commits that mark counts as ordinary ones, if the database has exactly the accounts, rules,
// bans and erasures that the store had at the last of them. It reports whether those commits were news.
func (l *Losses) addHarmlessMark(mark datadir.HighWater) (isNews bool) {
	isHarmless := len(l.versions) > 0 && l.mark.Digest() == l.accessDigest
	if !isHarmless || mark.Sequence <= l.held.Ends[mark.Log].Last {
		return false
	}
	l.raise(mark.Log, reach.End{Last: mark.Sequence})
	return true
}

// ownTraces returns those traces of traceFolders that are ahead of the database. Unless trusted is set, none is whole.
func (l *Losses) ownTraces(trusted bool) (traces []folderTrace) {
	for _, name := range traceFolders {
		traces = append(traces, l.tracesAhead(filepath.Join(l.dir.path, name))...)
	}
	for i := range traces {
		traces[i].Whole = traces[i].Whole && trusted
	}
	return traces
}

// tracesAhead returns the trace of dir, reduced to the logs that the database does not reach, or none if it reaches all.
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

// addTraces adds what traces know beyond the file "vector", and reports whether they knew more. The commits that only
// a partial trace knows are of an unknown kind, so the whole traces go first.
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

// removeTraces removes traces whose loss the database has recorded.
func (l *Losses) removeTraces(traces []folderTrace) (err error) {
	if l.dir.readOnly {
		return nil
	}
	for _, trace := range traces {
		err = errors.Join(err, l.dir.fs.Remove(filepath.Join(trace.dir, vectorName)), datadir.SyncDir(l.dir.fs, trace.dir))
	}
	return err
}
