package node

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/lib/timing"
)

func awaitDiagnosis(t *testing.T, n *Node, text string, present bool) {
	t.Helper()
	const limit = 3 * time.Minute // a node may wait a minute before it dials again
	timing.Within(t, limit, "the diagnosis of "+n.cfg.Name, func() error {
		report := fmt.Sprint(n.diagnose(t.Context(), true).Report)
		if strings.Contains(report, text) != present {
			return fmt.Errorf("want %q to be there: %v\n%s", text, present, report)
		}
		return nil
	})
}

func TestCapabilityActivation(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret, none := cluster.NewSecret(), []string{}
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		join := func(to *Node, name, data string, capabilities []string) *Node {
			return start(t, Config{Name: name, Data: data, Secret: secret, Join: []string{to.Addr().String()}, capabilities: capabilities})
		}
		office := start(t, Config{Name: "office", Secret: secret})
		laptop, old := join(office, "laptop", "", nil), join(office, "old", "", none)
		awaitDiagnosis(t, office, "node laptop reachable", true)
		awaitDiagnosis(t, office, "node old reachable", true)
		awaitDiagnosis(t, office, "hold it back: old ", true)
		awaitDiagnosis(t, office, "has not heard", false)

		// Announcements outlive both nodes' processes.
		must(errors.Join(office.Close(), laptop.Close(), old.Close()))
		office = start(t, office.cfg)
		if err := office.capabilities.Activate(t.Context(), "records", true); err == nil || !strings.HasSuffix(err.Error(), "they support this: old") {
			t.Fatalf("activation beside an old node: %v", err)
		}
		_, err := office.member.Forget("old")
		must(err)
		must(office.capabilities.Activate(t.Context(), "records", true))

		laptop = join(office, "laptop", laptop.cfg.Data, nil)
		timing.Until(t, "the activation reaches the laptop", func() bool { return laptop.capabilities.Active("records") })
		old = join(laptop, "old", old.cfg.Data, none)
		awaitDiagnosis(t, old, `the mesh uses "records"`, true)
		if reached := old.member.Reachable(); len(reached) != 1 {
			t.Errorf("a node without the capability reaches %v", reached)
		}
		must(old.Close())
		join(office, "old", old.cfg.Data, nil)
		awaitDiagnosis(t, office, "node old reachable", true)
		awaitDiagnosis(t, office, "refuses nodes", false)
	})
}

func TestAdviceAfterRollback(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret := cluster.NewSecret()
		office := start(t, Config{Name: "office", Secret: secret})
		laptop := start(t, Config{Name: "laptop", Secret: secret, Join: []string{office.Addr().String()}})
		awaitDiagnosis(t, office, "node laptop reachable", true)
		awaitAnnouncements(t, office)
		if err := errors.Join(office.capabilities.Activate(t.Context(), "records", true), laptop.Close()); err != nil {
			t.Fatal(err)
		}
		restart := func(capabilities []string) *Node {
			cfg := laptop.cfg
			cfg.Listen, cfg.capabilities = laptop.Addr().String(), capabilities
			n, err := Start(cfg)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { n.Close() })
			return n
		}
		old := restart([]string{})
		awaitDiagnosis(t, office, "lacks what the mesh uses. Upgrade it", true)
		if err := old.Close(); err != nil {
			t.Fatal(err)
		}
		restart(nil)
		awaitDiagnosis(t, office, "node laptop reachable", true)
	})
}

// TestUnheardAndReplacedNode: a node joins while a member is off, and then that member comes back without its data.
//
//suite:heavy
func TestUnheardAndReplacedNode(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret := cluster.NewSecret()
		office := start(t, Config{Name: "office", Secret: secret})
		join := []string{office.Addr().String()}
		laptop := start(t, Config{Name: "laptop", Secret: secret, Join: join})
		awaitDiagnosis(t, office, "node laptop reachable", true)
		awaitAnnouncements(t, office)
		if err := errors.Join(office.capabilities.Activate(t.Context(), "records", true), laptop.Close()); err != nil {
			t.Fatal(err)
		}
		awaitDiagnosis(t, office, "node laptop dead", true)

		next, err := Start(onTestNetwork(Config{Name: "laptop", Secret: secret, Join: join, Data: t.TempDir(), Listen: laptop.Addr().String()}))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { next.Close() })
		old := "laptop~" + laptop.store.Node().Short()
		awaitDiagnosis(t, next, "has not heard what these nodes support: "+old+". ", true)
		awaitDiagnosis(t, next, "upgrade", false)
		for _, n := range []*Node{office, next} {
			awaitDiagnosis(t, n, "it was replaced: laptop~"+next.store.Node().Short(), true)
			awaitDiagnosis(t, n, "run  erwik network forget "+old+" --data DIR", true)
		}
		if _, err := next.member.Forget(old); err != nil {
			t.Fatal(err)
		}
		awaitDiagnosis(t, office, "replaced", false)
		awaitAnnouncements(t, next)
	})
}

// awaitAnnouncements waits until a node knows that no member holds a capability back.
func awaitAnnouncements(t *testing.T, n *Node) {
	t.Helper()
	awaitDiagnosis(t, n, "has not heard", false)
	awaitDiagnosis(t, n, "hold it back", false)
}
