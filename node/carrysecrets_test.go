package node

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
	"github.com/erwik/erwik/operate/carry"
	"github.com/erwik/erwik/storage"
)

// shows reports whether a member finds a text on a stick, also within what is compressed.
func (s *testStick) shows(c caller, text string) bool {
	unpacker, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1))
	if err != nil {
		c.t.Fatal(err)
	}
	defer unpacker.Close()
	magic := []byte{0x28, 0xb5, 0x2f, 0xfd}
	all := slices.Concat(s.opened(c)...)
	for _, frame := range bytes.Split(slices.Clone(all), magic) {
		all, _ = unpacker.DecodeAll(slices.Concat(magic, frame), all) // other bytes follow each
	}
	return bytes.Contains(all, []byte(text))
}

func TestStickTellsAFinderNothing(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "harbourtown"})
		town.create("Salaries", "a sum for everybody")
		town.attach("ledger.csv")
		stick := newStick()
		code := town.invite(stick)
		id, key := town.node.store.Node(), town.node.store.Key()
		found := ""
		for name, data := range stick.files {
			found += name + string(data)
		}
		for _, text := range []string{"harbourtown", "Salaries", "a sum for", "content of ledger", id.String(), string(id[:])} {
			if !stick.shows(town, text) || strings.Contains(found, text) {
				t.Errorf("%q must be there for members, and only for them", text)
			}
		}
		for _, text := range []string{string(key.Seed()), fmt.Sprintf("%x", key.Seed()), town.node.operatorKey, strings.ReplaceAll(code, "-", "")} {
			if stick.shows(town, text) || strings.Contains(found, text) {
				t.Errorf("the stick has the secret %q", text)
			}
		}
	})
}

func TestCodeServesOnce(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		stick := newStick()
		code := town.invite(stick)
		town.carry(stick) // the invitation stays
		copied := stick.clone()
		joinByStick(t, "village", stick, strings.ToLower(code))
		for _, try := range []error{takeInvitation(t, Config{}, copied, town.invite(newStick())), takeInvitation(t, Config{}, stick, code)} {
			if !errors.Is(try, carry.ErrWrongCode) {
				t.Errorf("got %v", try)
			}
		}
		wantSentence(t, town.carry(stick).Admitted, "village")
		second := joinByStick(t, "second", copied, code)
		second.create("Late", "text")
		second.carry(copied)
		wantSentence(t, town.carry(copied).Refusals, "already used")
		town.want(404, "GET", "/Late.md", "")

		// A new invitation saves its work.
		second.stop()
		if err := takeInvitation(t, second.node.cfg, copied, town.invite(copied)); err != nil {
			t.Fatal(err)
		}
		town.carry(copied)
		town.want(200, "GET", "/Late.md", "")
	})
}

func TestInvitationExpires(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		stick := newStick()
		code := town.invite(stick)
		copied := stick.clone()
		joinByStick(t, "village", stick, code).stop()
		town.stop()
		timing.Pause(31 * 24 * time.Hour)
		wantSentence(t, []string{fmt.Sprint(takeInvitation(t, Config{}, copied, code))}, "expired")
		wantSentence(t, startAsOperator(t, town.node.cfg).carry(stick).Refusals, "expired")
	})
}

func TestBanTravelsByStick(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		village, stick := town.addCarried("village")
		stolen, other := town.addCarried("stolen")
		town.want(200, "POST", "network/ban", `{"node": "stolen"}`)
		tour(stick, town, village)
		stolen.create("Spam", "text")
		stolen.carry(other)
		wantSentence(t, village.carry(other).Refusals, "banned")
		village.want(404, "GET", "/Spam.md", "")
		if len(stick.opened(stolen))+len(other.opened(stolen)) > 0 {
			t.Error("a banned node can open files")
		}
		wantSentence(t, stolen.carry(other).Refusals, "banned")
	})
}

func (c caller) addBallast() {
	for i := range 10 {
		c.create(fmt.Sprint("Ballast", i), noise(uint64(i), 10_000))
	}
}

func (c caller) wantClosed(page string) {
	c.t.Helper()
	if heads, err := c.node.store.Heads(page + ".md"); err != nil || len(heads) == 0 {
		c.t.Fatalf("%s has not arrived: %v", page, err)
	}
	for _, address := range []string{"/" + page, "/" + page + ".md", "pages/" + page, "search?q=sum"} {
		if body := (caller{c.t, c.node, nil}).send("GET", address, "").Body.String(); strings.Contains(body, "4711") {
			c.t.Errorf("a visitor gets %s: %s", address, body)
		}
	}
}

func TestHalfAnInvitationShowsNothing(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		town.create("Salaries", "the sum is 4711")
		town.addBallast()
		town.addUser("ann", api.RoleAdmin)
		town.restrict("/", "ann", "ann")
		stick := newStick()
		village := joinByStick(t, "village", stick, town.carryWith(stick, api.CarryRequest{Invite: true, Max: 40_000}).Invitation.Code)
		village.wantClosed("Salaries")
		if ready, _ := village.node.Ready(); ready {
			t.Error("the node is ready without its rules")
		}
		wantSentence(t, town.carry(stick).Admitted, "village")
		tour(stick, village)
		village.wantClosed("Salaries")
		village.want(200, "GET", "/Salaries.md", "", "4711")
	})
}

func TestHalfADeliveryTakesRightsAway(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		town.addUser("ann", api.RoleAdmin)
		bob := town.addUser("bob", api.RoleEditor)
		village, stick := town.addCarried("village")
		bob.node = village.node
		bob.create("Note", "text")
		town.create("Salaries", "the sum is 4711")
		town.addBallast()
		town.restrict("Salaries", "ann", "ann")
		town.want(204, "DELETE", "users/bob", "")
		town.carryWith(stick, api.CarryRequest{Max: 40_000})

		withoutRules := stick.clone()
		withoutRules.drop(withoutRules.order[1])
		if came := village.carry(withoutRules).Came; came.Commits > 0 {
			t.Errorf("%+v came without the rules", came)
		}
		if village.carry(stick).Lacks.Commits == 0 {
			t.Fatal("the delivery is whole")
		}
		village.wantClosed("Salaries")
		village.stop()
		village = startAsOperator(t, village.node.cfg)
		village.wantClosed("Salaries")
		bob.node = village.node
		bob.want(401, "GET", "pages/Note", "")
	})
}

func TestErasureTravelsByStick(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		village, stick := town.addCarried("village")
		town.create("Servers", servers("top", leaked, "end"))
		town.want(201, "PUT", "/-/files/keys.txt", leaked)
		town.carry(stick)
		old := stick.clone()
		village.carry(stick)
		village.overwrite("Servers", servers("late", leaked, "end"))
		town.eraseText(leaked)
		if !old.shows(town, leaked) {
			t.Fatal("the test cannot find the text")
		}
		if town.carryWith(old, api.CarryRequest{All: true}); old.shows(town, leaked) {
			t.Error("the stick keeps erased text")
		}
		for range 5 { // both erase the late edit, and each must hear that the other has done both
			tour(stick, town, village)
		}
		awaitErased(leaked, town, village)
		town.want(200, "GET", "/Servers.md", "", "late")
		if stick.shows(town, leaked) {
			t.Error("the stick keeps a late copy")
		}
	})
}

// A stub that no erasure explains, as after a revoked one, gets its content back.
func TestStubIsRefilledByStick(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		town := startAsOperator(t, Config{Name: "town"})
		commit, err := storage.ParseHash(town.create("Plan", "the text"))
		village, stick := town.addCarried("village")
		if err := errors.Join(err, village.node.store.Erase(t.Context(), []storage.Hash{commit})); err != nil {
			t.Fatal(err)
		}
		village.want(200, "GET", "/Plan.md", "", "[erased]")
		tour(stick, village, town, village)
		village.want(200, "GET", "/Plan.md", "", "the text")
	})
}
