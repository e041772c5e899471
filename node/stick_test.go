package node

import (
	"errors"
	"io/fs"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/operate/carry"
	"github.com/erwik/erwik/operate/carry/envelope"
	"github.com/erwik/erwik/operate/carry/medium"
)

// testStick is a medium in memory.
type testStick struct {
	files   map[string][]byte
	order   []string // in which they were written
	room    int      // in bytes; 0: no limit
	changes int      // so far
	pullAt  int      // the number of the first change that fails; 0: none
}

var errPulled = errors.New("the stick was pulled")

func newStick() *testStick { return &testStick{files: map[string][]byte{}} }

func (s *testStick) clone() *testStick {
	return &testStick{files: maps.Clone(s.files), order: slices.Clone(s.order)}
}

func (s *testStick) size() (bytes int) {
	for _, data := range s.files {
		bytes += len(data)
	}
	return bytes
}

func (s *testStick) List() ([]string, error) { return slices.Sorted(maps.Keys(s.files)), nil }

func (s *testStick) Read(name string, maxBytes int) ([]byte, error) {
	data, found := s.files[name]
	if !found {
		return nil, fs.ErrNotExist
	}
	return data[:min(len(data), maxBytes)], nil
}

func (s *testStick) Write(name string, data []byte) error {
	if err := s.Sync(); err != nil {
		return err
	}
	if s.room > 0 && s.size()+len(data) > s.room {
		return medium.ErrFull
	}
	s.put(name, data)
	return nil
}

func (s *testStick) put(name string, data []byte) {
	if _, found := s.files[name]; !found {
		s.order = append(s.order, name)
	}
	s.files[name] = data
}

func (s *testStick) Remove(name string) error {
	err := s.Sync()
	if err == nil {
		s.drop(name)
	}
	return err
}

func (s *testStick) drop(name string) {
	delete(s.files, name)
	s.order = slices.DeleteFunc(s.order, func(other string) bool { return other == name })
}

func (s *testStick) Sync() error {
	if s.changes++; s.pullAt > 0 && s.changes >= s.pullAt {
		return errPulled
	}
	return nil
}

// damage drops, cuts or changes one file.
func (s *testStick) damage(random *rand.Rand) {
	if len(s.order) == 0 {
		return
	}
	name := s.order[random.IntN(len(s.order))]
	data := slices.Clone(s.files[name])
	at := int(random.Float64() * float64(len(data)))
	switch how := random.IntN(3); {
	case how == 0 || len(data) == 0:
		s.drop(name)
	case how == 1:
		s.files[name] = data[:at]
	default:
		data[at] ^= 4
		s.files[name] = data
	}
}

// opened returns the bodies of the files that a node can open.
func (s *testStick) opened(c caller) (bodies [][]byte) {
	opener, err := envelope.NewOpener(c.node.store.Key())
	if err != nil {
		c.t.Fatal(err)
	}
	for _, name := range s.order {
		if letter, err := opener.Open(s.files[name]); err == nil {
			bodies = append(bodies, letter.Body)
		}
	}
	return bodies
}

func noProgress(api.CarryProgress) {}

func (c caller) tryCarry(s *testStick, request api.CarryRequest) (api.CarryReport, error) {
	timing.Pause(time.Second) // the trip
	return c.node.carrier.service.Visit(c.t.Context(), s, request, noProgress)
}

func (c caller) carryWith(s *testStick, request api.CarryRequest) api.CarryReport {
	c.t.Helper()
	report, err := c.tryCarry(s, request)
	if err != nil {
		c.t.Fatalf("carry at %s: %v", c.node.cfg.Name, err)
	}
	return report
}

func (c caller) carry(s *testStick) api.CarryReport {
	c.t.Helper()
	return c.carryWith(s, api.CarryRequest{})
}

func (c caller) invite(s *testStick) string {
	c.t.Helper()
	return c.carryWith(s, api.CarryRequest{Invite: true}).Invitation.Code
}

// tour takes a stick to some nodes, and gives each the time to act on it.
func tour(s *testStick, nodes ...caller) {
	nodes[0].t.Helper()
	for _, c := range nodes {
		c.carry(s)
		timing.Pause(15 * time.Second)
	}
}

func takeInvitation(t *testing.T, cfg Config, s *testStick, text string) error {
	code, err := carry.ParseCode(text)
	if err != nil {
		return err
	}
	invitation, err := carry.OpenInvitation(t.Context(), s, code)
	if err != nil {
		return err
	}
	return Offline(cfg, func(service *carry.Service) error {
		if err := service.Join(t.Context(), invitation); err != nil {
			return err
		}
		_, err := service.Visit(t.Context(), s, api.CarryRequest{}, noProgress)
		return err
	})
}

func joinByStick(t *testing.T, name string, s *testStick, code string) caller {
	t.Helper()
	cfg := Config{Name: name, Data: t.TempDir(), JoinCarried: "stick"}
	if err := takeInvitation(t, cfg, s, code); err != nil {
		t.Fatal(err)
	}
	return startAsOperator(t, cfg)
}

// addCarried returns a new member after its first round trip, and its stick.
func (c caller) addCarried(name string) (caller, *testStick) {
	c.t.Helper()
	s := newStick()
	far := joinByStick(c.t, name, s, c.invite(s))
	tour(s, c, far)
	return far, s
}

func (c caller) stop() {
	if err := c.node.Close(); err != nil {
		c.t.Fatal(err)
	}
}

// noise returns text that hardly compresses.
func noise(seed uint64, size int) string {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
	random := rand.New(rand.NewPCG(seed, 0))
	text := make([]byte, size)
	for i := range text {
		text[i] = letters[random.IntN(len(letters))]
	}
	return string(text)
}

func wantSentence(t *testing.T, sentences []string, part string) {
	t.Helper()
	if !strings.Contains(strings.Join(sentences, "\n"), part) {
		t.Fatalf("no %q in %q", part, sentences)
	}
}
