package retain

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/jsonline"
	"github.com/erwik/erwik/internal/lib/testsize"
	"github.com/erwik/erwik/services/broker/journal"
	"github.com/erwik/erwik/storage/format"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// pair is an origin, node 1, and its copy, node 2.
type pair struct {
	t       *testing.T
	stores  [3]*Store
	cut     bool
	id      string
	crashes bool // a node that is damaged does not stop cleanly
}

type side struct {
	*pair
	self, other byte
}

func (s side) Neighbors() []format.NodeID { return s.Peers() }
func (s side) Peers() []format.NodeID {
	if s.cut {
		return nil
	}
	return []format.NodeID{{s.other}}
}
func (side) NameOf(node format.NodeID) string { return fmt.Sprint("e", node[0]) }

func (s side) Dial(_ context.Context, _ format.NodeID, protocol string) (*jsonline.Conn, error) {
	near, far := net.Pipe()
	if other := s.stores[s.other]; protocol == CopyStream { // each ends when near closes
		go other.ServeCopy(format.NodeID{s.self}, jsonline.New(far))
	} else {
		go other.ServeReplay(s.t.Context(), jsonline.New(far))
	}
	return jsonline.New(near), nil
}

func newPair(t *testing.T, messages int) *pair {
	p := &pair{t: t}
	p.start(1, t.TempDir())
	p.start(2, t.TempDir())
	var entries []journal.Entry
	for range messages { // of 30 bytes
		entries = append(entries, journal.Entry{Time: time.Now(), Subject: "a", Data: []byte("abc")})
	}
	receipt, err := p.stores[1].Keep(Rule{"a", journal.Limits{Age: time.Hour, Bytes: 1 << 20}}, entries...)
	must(t, err)
	_, err = p.stores[1].Copy(t.Context(), receipt)
	must(t, err)
	p.id = receipt.Origin
	return p
}

func (p *pair) start(node byte, dir string) {
	p.stores[node] = open(p.t, node, dir, side{p, node, 3 - node})
	p.stores[node].cfg.Keepers = func() []format.NodeID { return []format.NodeID{{1}, {2}} }
}

const firstSegment = "00000000000000000001.log"

// damage changes a file of a stopped node, and starts it again.
func (p *pair) damage(node byte, name string, change func([]byte) []byte) {
	s := p.stores[node]
	must(p.t, s.Close())
	if p.crashes {
		must(p.t, os.Remove(s.path(p.id, "end")))
	}
	data, err := os.ReadFile(s.path(p.id, name))
	must(p.t, err)
	must(p.t, os.WriteFile(s.path(p.id, name), change(data), 0o600))
	p.start(node, s.cfg.Dir)
}

func flip(at int) func([]byte) []byte {
	return func(data []byte) []byte { data[at] ^= 1; return data }
}

// local returns what a node contributes to a replay.
func (p *pair) local(node byte) (sequences []uint64, warnings []string) {
	p.stores[node].follow(p.t.Context(), query{Pattern: "a"}, func(got part) error {
		entries, _ := got.Batch.Entries()
		for _, e := range entries {
			sequences = append(sequences, e.Sequence)
		}
		if got.Warning != "" {
			warnings = append(warnings, got.Warning)
		}
		if got.CaughtUp {
			return errEnough
		}
		return nil
	})
	return sequences, warnings
}

func (p *pair) wantFinding(node byte, level, text string) api.Finding {
	p.t.Helper()
	p.stores[node].Maintain(p.t.Context())
	all := p.stores[node].Findings()
	if len(all) != 1 || all[0].Level != level || !strings.Contains(all[0].Text, text) {
		p.t.Fatalf("got %+v, want %s: %s", all, level, text)
	}
	return all[0]
}

func TestDamageComesBackFromACopy(t *testing.T) {
	for name, change := range map[string]func([]byte) []byte{
		"first entry": flip(28), "a length": flip(32), "last entry": flip(149),
		"truncated": func(data []byte) []byte { return data[:70] },
	} {
		for variant := range byte(4) {
			node, crashed := variant%2, variant >= 2
			t.Run(fmt.Sprint(name, " at e", node+1, ", crashed: ", crashed), func(t *testing.T) {
				p := newPair(t, 5)
				p.crashes = crashed
				p.damage(node+1, firstSegment, change)
				p.wantFinding(node+1, api.LevelNote, "damage was repaired")
				p.cut = true
				if got, warnings := p.local(node + 1); len(got) != 5 || warnings != nil {
					t.Errorf("got %v, %q", got, warnings)
				}
			})
		}
	}
}

func TestReplayRepairsWhatItMeets(t *testing.T) {
	p := newPair(t, 5)
	p.damage(1, firstSegment, flip(70))
	if got, warnings := p.local(1); !slices.Equal(got, []uint64{1, 2, 3, 4, 5}) || warnings != nil {
		t.Errorf("got %v, %q", got, warnings)
	}
}

func TestLossIsReportedUntilAccepted(t *testing.T) {
	p := newPair(t, 5)
	p.damage(1, firstSegment, flip(70))
	p.damage(2, firstSegment, flip(75))
	p.cut = true
	p.wantFinding(1, api.LevelNote, "message 3 cannot be read; a copy may be on e2")
	p.cut = false
	lost := p.wantFinding(1, api.LevelAct, "message 3 cannot be read, and no other node has a copy")
	if got, warnings := p.local(1); !slices.Equal(got, []uint64{1, 2, 4, 5}) || len(warnings) != 1 {
		t.Errorf("got %v, %q", got, warnings)
	}
	_, file, _ := strings.Cut(lost.Do, "touch ")
	must(t, os.WriteFile(strings.Trim(file, "'"), nil, 0o600))
	p.wantFinding(1, api.LevelNote, "accepted")
}

func TestDamagedEndWarnsAReplay(t *testing.T) {
	p := newPair(t, 5)
	p.cut, p.crashes = true, true
	p.damage(1, firstSegment, flip(149))
	p.wantFinding(1, api.LevelNote, "the last messages, from 5")
	if got, warnings := p.local(1); len(got) != 4 || len(warnings) != 1 {
		t.Errorf("got %v, %q", got, warnings)
	}
}

func TestFolderVanishesUnderARunningNode(t *testing.T) {
	p := newPair(t, 5)
	s := p.stores[1]
	must(t, os.RemoveAll(s.cfg.Dir))
	_, err := s.Keep(s.all()[0].Rule, journal.Entry{Time: time.Now(), Subject: "a"})
	must(t, err)
	p.cut = true
	s.Maintain(t.Context())
	must(t, s.Close())
	p.start(1, s.cfg.Dir)
	p.wantFinding(1, api.LevelNote, "messages 1 to 5 cannot be read")
	p.cut = false
	p.wantFinding(1, api.LevelNote, "repaired with 5 messages")
	if got, _ := p.local(1); len(got) != 6 {
		t.Errorf("got %v", got)
	}
}

func TestDescriptionSurvivesEveryBit(t *testing.T) {
	p := newPair(t, 1)
	dir := p.stores[1].path(p.id, "")
	want, _, err := readOrigin(dir)
	must(t, err)
	intact, err := os.ReadFile(filepath.Join(dir, originFile))
	must(t, err)
	stride := testsize.Pick(t, 17, 1)
	for bit := 0; bit < 8*len(intact); bit += stride {
		data := slices.Clone(intact)
		data[bit/8] ^= 1 << (bit % 8)
		must(t, os.WriteFile(filepath.Join(dir, originFile), data, 0o600))
		if got, _, err := readOrigin(dir); err != nil || got.sum() != want.sum() {
			t.Fatalf("%s gives %+v, %v", data, got, err)
		}
	}
	p.damage(1, originFile, flip(0))
	p.damage(1, spareFile, flip(0)) // the start has renewed the first
	p.wantFinding(1, api.LevelOK, "1 message")

	must(t, os.Remove(filepath.Join(dir, spareFile)))
	p.damage(1, originFile, flip(0))
	_, folder, _ := strings.Cut(p.wantFinding(1, api.LevelAct, "cannot be opened").Do, "delete ")
	must(t, os.RemoveAll(folder))
	if left := p.stores[1].Findings(); len(left) > 0 {
		t.Errorf("after the remedy: %+v", left)
	}
}

func TestCopyThatWouldExpireIsRefused(t *testing.T) {
	o := origin{Rule: Rule{Limits: journal.Limits{Age: 24 * time.Hour}}}
	for behind, refused := range map[time.Duration]bool{-48 * time.Hour: false, time.Hour: false, 24 * time.Hour: true} {
		if err := (copyOffer{o, time.Now().Add(-behind)}).check(); (err != nil) != refused {
			t.Errorf("a clock %s behind: %v", behind, err)
		}
	}
	must(t, copyOffer{origin: o}.check())
}
