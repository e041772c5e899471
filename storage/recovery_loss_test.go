package storage

import (
	"bytes"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/erwik/erwik/storage/archive"
	"github.com/erwik/erwik/storage/format"
)

func recordDraft(t *testing.T, recordType string) Draft {
	return keyedRecordDraft(t, recordType, recordType)
}

func keyedRecordDraft(t *testing.T, recordType, key string) Draft {
	content, err := (&format.Envelope{Key: key, Clock: 1, Value: []byte("{}")}).Encode()
	noError(t, err)
	return Draft{Kind: KindRecord, Path: format.RecordPath(recordType, key), Content: content, Author: Ident{Name: "ann"}}
}

// rolledBack opens a store again with the database of a backup, or with none, and without some files.
func rolledBack(t *testing.T, s *Store, to []byte, removed ...string) *Store {
	t.Helper()
	noError(t, s.Close())
	for _, name := range append(removed, databaseName) {
		noError(t, s.fs.RemoveAll("/data/"+name))
	}
	if to != nil {
		old, _ := restore(t, to, false)
		_, err := vfs.Clone(old, s.fs, "/data/pebble", "/data/pebble")
		noError(t, err)
	}
	return openTest(t, s.fs, "e1")
}

func wantLoss(t *testing.T, s *Store, want Loss) {
	t.Helper()
	if got := s.Losses().Now(); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func mustMerge(t *testing.T, s *Store, file []byte) Merged {
	t.Helper()
	merged, err := MergeBackup(t.Context(), s, bytes.NewReader(file))
	noError(t, err)
	return merged
}

func TestLossSaysWhatMayBeMissing(t *testing.T) {
	for recordType, want := range map[string]Loss{
		"comment":         {Commits: 1},
		"access-activity": {Commits: 1},
		"access-group":    {Commits: 1}, // a copy
		"access-user":     {Commits: 1, Access: true},
		"erasure":         {Commits: 1, Access: true},
		"access-rule":     {Commits: 1, Access: true, Rules: true},
	} {
		t.Run(recordType, func(t *testing.T) {
			s := newStore(t, "e1")
			mustSave(t, s, recordDraft(t, "access-group"))
			early := backup(t, s)
			s = reopen(t, s)
			mustSave(t, s, recordDraft(t, recordType))
			whole := backup(t, s)
			s = rolledBack(t, s, early)
			mustSave(t, s, page("Later.md", "kept"))
			s = reopen(t, s)
			wantLoss(t, s, want)
			wantLoss(t, restoredAsNew(t, s), want)
			mustMerge(t, s, whole)
			wantLoss(t, s, Loss{})
			wantPages(t, "Later", s)
			wantLoss(t, reopen(t, s), Loss{})
		})
	}
}

func TestAcceptedLossStaysAccepted(t *testing.T) {
	s := newStore(t, "e1")
	noError(t, s.MarkRestricted())
	mustSave(t, s, page("A.md", "one"))
	early := backup(t, s)
	mustSave(t, s, recordDraft(t, "access-rule"))
	s = rolledBack(t, s, early)
	noError(t, s.Losses().Accept())
	wantLoss(t, s, Loss{})
	wantLoss(t, repaired(t, reopen(t, s)), Loss{})
}

func TestFormatAloneKnowsOfLostRules(t *testing.T) {
	s := newStore(t, "e1")
	noError(t, s.MarkRestricted())
	s = reopen(t, s)
	wantLoss(t, s, Loss{}) // the format precedes the first rule
	mustSave(t, s, recordDraft(t, "access-rule"))
	whole := backup(t, s)
	s = reopen(t, rolledBack(t, s, nil, vectorName, "mark", "pool"))
	wantLoss(t, s, Loss{Commits: 1, Access: true, Rules: true})
	mustMerge(t, s, whole)
	wantLoss(t, s, Loss{})
}

// An older release leaves no file "vector", and so does a restore.
func TestFirstStartNotesReceivedRules(t *testing.T) {
	a, b, _ := trio(t)
	settle(t, a, b)
	early := backup(t, a)
	mustSave(t, b, recordDraft(t, "access-rule"))
	settle(t, a, b)
	a = rolledBack(t, a, backup(t, a), vectorName)
	wantLoss(t, a, Loss{})
	a = rolledBack(t, a, early)
	wantLoss(t, a, Loss{Commits: 1, Access: true, Rules: true})
	settle(t, a, b)
	wantLoss(t, a, Loss{})
}

func TestBansHoldAndAreNoLoss(t *testing.T) {
	a, b := newStore(t, "e1"), newStore(t, "e2")
	join(t, b, a)
	mustSave(t, b, page("Early.md", "valid"))
	settle(t, a, b)
	mustBan(t, a, b.Node())
	early := backup(t, a)
	mustSave(t, b, page("Late.md", "revoked"))
	if got := mustMerge(t, a, backup(t, b)); got.Commits != 1 {
		t.Errorf("got %+v", got)
	}
	wantPages(t, "Early", a)
	wantLoss(t, rolledBack(t, a, early), Loss{})
}

func TestMergeBringsNoErasedContent(t *testing.T) {
	s := newStore(t, "e1")
	commits := leak(t, s)
	before := backup(t, s)
	noError(t, s.Erase(t.Context(), commits))
	s = reopen(t, s)
	wantLoss(t, s, Loss{})
	if got := mustMerge(t, s, before); got != (Merged{}) {
		t.Errorf("got %+v", got)
	}
	s = rolledBack(t, s, nil)
	hidden := map[Hash]Erasure{}
	for _, h := range commits {
		hidden[h] = Erasure{Final: true}
	}
	s.Hide(hidden)
	mustMerge(t, s, before)
	wantLoss(t, s, Loss{})
	wantNoCanary(t, s)
}

func TestMergeBringsVouchedHistoryAndFiles(t *testing.T) {
	old := newStore(t, "old")
	leak(t, old)
	s := restoredAsNew(t, old)
	whole := backup(t, s)
	s = rolledBack(t, s, nil, chunksName)
	got := mustMerge(t, s, whole)
	if stats := s.Stats(); got.Left > 0 || got.FileBytes == 0 || stats.Incomplete > 0 || stats.Digest != old.Stats().Digest {
		t.Errorf("got %+v and %+v", got, stats)
	}
	wantLoss(t, s, Loss{})
}

func TestMergeRefusesWrongFiles(t *testing.T) {
	s, other := newStore(t, "e1"), newStore(t, "other")
	mustSave(t, other, page("A.md", "foreign"))
	file := backup(t, other)
	if _, err := MergeBackup(t.Context(), s, bytes.NewReader(file[:len(file)/2])); !errors.Is(err, archive.ErrDamaged) {
		t.Errorf("half a backup: %v", err)
	}
	if got := mustMerge(t, s, file); got != (Merged{Left: 1}) {
		t.Errorf("another wiki: %+v", got)
	}
}

func TestLostPackHoldsUpNoLaterSave(t *testing.T) {
	s := newStore(t, "e1")
	leak(t, s)
	var manifest []byte
	for _, r := range ownRecords(t, s) {
		if r.Kind == KindFile {
			manifest = r.Content
		}
	}
	pack := mustSave(t, s, Draft{Kind: KindPush, Path: format.PushPath(Hash{1}), Content: manifest, Author: Ident{Name: "ann"}})[0]
	mustSave(t, s, page("Later.md", "later"))
	noError(t, s.fs.RemoveAll("/data/chunks"))
	s = reopen(t, s)
	_, err := s.RecheckChunks(pack.Hash)
	noError(t, err)
	at := pack.Sequence
	for upTo, want := range map[uint64]uint64{at: at - 1, at + 1: at + 1} {
		if got, err := s.Complete(Span{Log: pack.Log, After: at - 1, UpTo: upTo}); got != want || err != nil {
			t.Errorf("up to %d: got %d, %v, want %d", upTo, got, err, want)
		}
	}
}

func TestLostBanHolds(t *testing.T) {
	a, b := newStore(t, "e1"), newStore(t, "e2")
	join(t, b, a)
	settle(t, a, b)
	early := backup(t, a)
	mustSave(t, b, page("Early.md", "valid"))
	settle(t, a, b)
	mustBan(t, a, b.Node())
	a = reopen(t, rolledBack(t, a, early))
	wantLoss(t, a, Loss{Commits: 2, Access: true})
	a = rolledBack(t, a, backup(t, a), vectorName) // a backup knows of it
	if a.IsMember(b.Node()) || !a.IsBanned(b.Node()) || len(a.Members()) != 1 || len(a.FormerMembers()) != 1 {
		t.Error("the banned node is back")
	}
	noError(t, a.Losses().RepeatBan(t.Context(), b.Node(), "e2"))
	noError(t, a.Losses().Accept())
	a = reopen(t, a)
	wantLoss(t, a, Loss{})
	mustSave(t, b, page("Late.md", "revoked"))
	mustMerge(t, a, backup(t, b))
	wantPages(t, "Early", a)

	noError(t, a.Unban(t.Context(), b.Node()))
	if a = rolledBack(t, a, early); !a.IsMember(b.Node()) {
		t.Error("a ban that was taken back keeps its node out")
	}
}
