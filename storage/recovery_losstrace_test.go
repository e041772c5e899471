package storage

import (
	"testing"

	"github.com/erwik/erwik/storage/datadir"
	"github.com/erwik/erwik/storage/internal/reach"
)

func TestTraceProvesALossOnce(t *testing.T) {
	s := newStore(t, "e1")
	const dir = "/data/search"
	noError(t, s.fs.MkdirAll(dir, 0o700))
	early := backup(t, s)
	mustSave(t, s, recordDraft(t, "access-rule"))
	s.Losses().LeaveTrace(dir)
	s = reopen(t, s)
	noError(t, s.Losses().ReadTrace(dir))
	wantLoss(t, s, Loss{})

	s = rolledBack(t, s, early, vectorName, "mark")
	noError(t, s.Losses().ReadTrace(dir))
	s = reopen(t, s)
	wantLoss(t, s, Loss{Commits: 1, Access: true, Rules: true})
	noError(t, s.Losses().Accept())
	s = reopen(t, s)
	noError(t, s.Losses().ReadTrace(dir))
	wantLoss(t, s, Loss{})
}

const traceDir = "/data/search"

// closedMesh returns three members of a wiki with a rule. The first has a folder for traces.
func closedMesh(t *testing.T) (a, b, c *Store) {
	a, b, c = newStore(t, "e1"), newStore(t, "e2"), newStore(t, "e3")
	join(t, b, a)
	join(t, c, b)
	noError(t, a.MarkRestricted())
	noError(t, a.fs.MkdirAll(traceDir, 0o700))
	mustSave(t, a, keyedRecordDraft(t, "access-rule", "first"))
	settle(t, a, b, c)
	return a, b, c
}

// beginFileCopy copies the database and the file "vector" of s. The function that it returns opens these, together
// with the other files as they are by then.
func beginFileCopy(t *testing.T, s *Store) (open func(s *Store, removed ...string) *Store) {
	database := backup(t, s)
	vector, err := datadir.ReadFile(s.fs, "/data/"+vectorName)
	noError(t, err)
	return func(s *Store, removed ...string) *Store {
		noError(t, s.recovery.losses.held.Close()) // Windows replaces no open file
		s.recovery.losses.held = reach.Open(s.fs, "/unused")
		noError(t, datadir.WriteFile(s.fs, "/data", vectorName, vector))
		return rolledBack(t, s, database, removed...)
	}
}

// TestTraceCoversOtherLogs: a record arrives from a second node, and the newest commit is a harmless page of the first.
func TestTraceCoversOtherLogs(t *testing.T) {
	for recordType, want := range map[string]Loss{
		"comment":     {Commits: 2},
		"access-user": {Commits: 2, Access: true},
		"erasure":     {Commits: 2, Access: true},
		"access-rule": {Commits: 2, Access: true, Rules: true},
	} {
		t.Run(recordType, func(t *testing.T) {
			a, b, _ := closedMesh(t)
			openCopy := beginFileCopy(t, a)
			mustSave(t, b, recordDraft(t, recordType))
			settle(t, a, b)
			mustSave(t, a, page("Minutes.md", "ordinary"))
			a.Losses().LeaveTrace(traceDir)
			a = openCopy(a, "mark")
			wantLoss(t, a, want)
			a = reopen(t, a)
			wantLoss(t, a, want)
			settle(t, a, b)
			wantLoss(t, a, Loss{Commits: 1})
		})
	}
}

func TestTraceCoversBansAndRulesOfEarlierRuns(t *testing.T) {
	a, b, c := closedMesh(t)
	openCopy := beginFileCopy(t, a)
	mustSave(t, c, recordDraft(t, "access-rule"))
	settle(t, a, b, c)
	mustBan(t, b, c.Node())
	settle(t, a, b)
	a = reopen(t, a)
	mustSave(t, a, page("Minutes.md", "ordinary"))
	a.Losses().LeaveTrace(traceDir)
	a = openCopy(a)
	wantLoss(t, a, Loss{Commits: 3, Access: true, Rules: true})
	if a.IsMember(c.Node()) {
		t.Error("the banned node is back")
	}
}

// TestOnlyAWholeTraceProvesALossHarmless: in each case, only pages are lost.
func TestOnlyAWholeTraceProvesALossHarmless(t *testing.T) {
	rewrite := func(t *testing.T, s *Store, change func(trace []byte) []byte) {
		trace, err := datadir.ReadFile(s.fs, traceDir+"/"+vectorName)
		noError(t, err)
		noError(t, datadir.WriteFile(s.fs, traceDir, vectorName, change(trace)))
	}
	for name, harm := range map[string]func(t *testing.T, s *Store) (removed []string){
		"it has no header, as in 0.6.0": func(t *testing.T, s *Store) []string {
			rewrite(t, s, func(trace []byte) []byte { return trace[128:] })
			return []string{"mark"}
		},
		"it lacks an entry": func(t *testing.T, s *Store) []string {
			rewrite(t, s, func(trace []byte) []byte {
				trace[8]++ // the number in the header
				return trace
			})
			return []string{"mark"}
		},
		"a mark of 0.6.0 is newer": func(t *testing.T, s *Store) []string {
			c := mustSave(t, s, page("Later.md", "ordinary"))[0]
			noError(t, s.recovery.losses.mark.Write(datadir.HighWater{Log: c.Log, Sequence: c.Sequence, Hash: c.Hash}))
			return nil
		},
		"the vector is gone": func(*testing.T, *Store) []string { return []string{vectorName} },
	} {
		t.Run(name, func(t *testing.T) {
			a, _, _ := closedMesh(t)
			openCopy := beginFileCopy(t, a)
			mustSave(t, a, page("Minutes.md", "ordinary"))
			a.Losses().LeaveTrace(traceDir)
			if got := openCopy(a, harm(t, a)...).Losses().Now(); !got.Access || !got.Rules {
				t.Errorf("got %+v, want that rules may be lost", got)
			}
		})
	}
}

// TestMarkCoversOtherLogs: only the mark knows of a lost page, before which a second node has saved something.
func TestMarkCoversOtherLogs(t *testing.T) {
	for lost, isHarmless := range map[string]bool{"comment": true, "access-user": false, "access-rule": false, "erasure": false, "ban": false} {
		t.Run(lost, func(t *testing.T) {
			a, b, c := closedMesh(t)
			mustBan(t, a, c.Node())
			noError(t, a.Unban(t.Context(), c.Node()))
			settle(t, a, b)
			openCopy := beginFileCopy(t, a)
			if lost == "ban" {
				mustBan(t, b, c.Node())
			} else {
				mustSave(t, b, recordDraft(t, lost))
			}
			settle(t, a, b)
			mustSave(t, a, page("Minutes.md", "ordinary"))
			wantLoss(t, reopen(t, openCopy(a)), Loss{Commits: 1, Access: !isHarmless, Rules: !isHarmless})
		})
	}
}

func TestTraceOfAnyFolderCanBeRead(t *testing.T) {
	a, b, _ := closedMesh(t)
	const dir = "/elsewhere"
	noError(t, a.fs.MkdirAll(dir, 0o700))
	openCopy := beginFileCopy(t, a)
	mustBan(t, a, b.Node())
	a.Losses().LeaveTrace(dir)
	a = openCopy(a, "mark")
	wantLoss(t, a, Loss{})
	noError(t, a.Losses().ReadTrace(dir))
	wantLoss(t, a, Loss{Commits: 1, Access: true})
	if a.IsMember(b.Node()) {
		t.Error("the banned node is back")
	}
}

func TestTraceBringsNoAcceptedLossBack(t *testing.T) {
	a, b, _ := closedMesh(t)
	early := backup(t, a)
	mustBan(t, a, b.Node())
	a = rolledBack(t, a, early)
	mustSave(t, a, page("Later.md", "saved while the loss lasts"))
	a.Losses().LeaveTrace(traceDir)
	noError(t, a.Losses().Accept())
	wantLoss(t, reopen(t, a), Loss{})
}
