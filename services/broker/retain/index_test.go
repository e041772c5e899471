package retain

import (
	"os"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/services/broker/journal"
)

// wipe stops a node, deletes all its journals, and starts it again.
func (p *pair) wipe(node byte) {
	s := p.stores[node]
	before, _ := os.ReadFile(s.cfg.Dir + IndexSuffix) // only an origin has one
	must(p.t, s.Close())
	if p.crashes {
		must(p.t, os.WriteFile(s.cfg.Dir+IndexSuffix, before, 0o600))
	}
	must(p.t, os.RemoveAll(s.cfg.Dir))
	p.start(node, s.cfg.Dir)
}

func TestVanishedOriginComesBack(t *testing.T) {
	for _, crashes := range []bool{false, true} {
		p := newPair(t, 4)
		_, err := p.stores[1].Keep(Rule{Pattern: "a"}, journal.Entry{Time: time.Now(), Subject: "a"})
		must(t, err)
		must(t, p.stores[1].CopyAll(t.Context()))
		p.crashes = crashes
		p.wipe(1)
		p.wantFinding(1, api.LevelNote, "repaired with 5 messages")
		p.cut = true
		if sequences, warnings := p.local(1); len(sequences) != 5 || len(warnings) > 0 {
			t.Errorf("crash %v: got %v, %v", crashes, sequences, warnings)
		}
	}
}

func TestVanishedOriginWithoutCopyIsReported(t *testing.T) {
	p := newPair(t, 5)
	p.wipe(2)
	p.wipe(1)
	for range 2 { // also after a restart
		p.wantFinding(1, api.LevelAct, "messages 1 to 5 cannot be read")
		must(t, p.stores[1].Close())
		p.start(1, p.stores[1].cfg.Dir)
	}
}
