package retain

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/erwik/erwik/services/broker/journal"
)

func wantAudit(t *testing.T, when string, all []Journal, err error, intact, damaged uint64) {
	t.Helper()
	must(t, err)
	if len(all) != 1 || all[0].Pattern != "a" || all[0].Entries != intact || all[0].Damaged != damaged {
		t.Errorf("%s: got %+v, want subject a with %d intact and %d damaged", when, all, intact, damaged)
	}
}

func TestAuditCountsTheMessagesOfVanishedFiles(t *testing.T) {
	for name, c := range map[string]struct {
		gone            string // the whole folder, if empty
		later           bool   // a message follows the loss
		intact, damaged uint64
	}{
		"nothing":           {gone: "none", intact: 5},
		"the only file":     {gone: firstSegment, damaged: 5},
		"the folder":        {damaged: 5},
		"before a new file": {gone: firstSegment, later: true, intact: 1, damaged: 5},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPair(t, 5)
			p.cut = true
			s := p.stores[1]
			must(t, os.RemoveAll(s.path(p.id, c.gone)))
			if c.later {
				_, err := s.Keep(s.all()[0].Rule, journal.Entry{Time: time.Now(), Subject: "a"})
				must(t, err)
			}
			all, err := s.Audit()
			wantAudit(t, "open", all, err, c.intact, c.damaged)
			s.Close() // it may fail without its folder
			all, err = Audit(s.cfg.Dir, s.cfg.Self)
			wantAudit(t, "closed", all, err, c.intact, c.damaged)
		})
	}
}

func TestAuditDoesNotMissWhatHasExpired(t *testing.T) {
	p := newPair(t, 1)
	s := p.stores[1]
	s.saveIndex(0) // from now on it lags
	rule := Rule{"a", journal.Limits{Age: time.Hour, Bytes: 300}}
	must(t, s.all()[0].Trim(rule.Limits))
	for i := range 30 {
		_, err := s.Keep(rule, journal.Entry{Time: time.Now(), Subject: "a", Data: fmt.Append(nil, i)})
		must(t, err)
	}
	kept := s.all()[0].Stats().Entries
	if kept > 20 {
		t.Fatalf("got %d messages, want at most 20 after the oldest have expired", kept)
	}
	all, err := s.Audit()
	wantAudit(t, "open", all, err, kept, 0)
	all, err = Audit(s.cfg.Dir, s.cfg.Self)
	wantAudit(t, "as after a crash", all, err, kept, 0)
}
