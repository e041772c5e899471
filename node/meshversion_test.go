package node

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

func TestMeshVersionWaitsForAllMembers(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		secret, minimum := cluster.NewSecret(), []string{"records", api.MinimumCapability}
		office := startAsOperator(t, Config{Name: "office", Secret: secret})
		laptop := startAsOperator(t, Config{Name: "laptop", Secret: secret, Join: []string{office.node.Addr().String()}, capabilities: minimum})
		awaitAnnouncements(t, office.node)
		wantRefusal := func(when string) {
			t.Helper()
			_, err := office.node.capabilities.UseMeshVersion(t.Context())
			if want := "not known to have one: laptop"; !strings.Contains(fmt.Sprint(err), want) || office.node.member.IsActive(api.MeshVersion) {
				t.Fatalf("%s: got %v, want %q and no record", when, err, want)
			}
		}
		wantRefusal("beside the minimum release")
		laptop.stop()
		timing.Pause(10 * time.Minute)
		wantRefusal("while that is off")

		laptop = restartWith(t, laptop.node, nil)
		timing.Within(t, 3*time.Minute, "the upgrade is known", office.node.capabilities.CheckMeshVersion)
		timing.Pause(time.Minute)
		laptop.stop()
		timing.Pause(10 * time.Minute)
		for _, want := range []bool{true, false} {
			if got, err := office.node.capabilities.UseMeshVersion(t.Context()); got != want || err != nil {
				t.Fatalf("got the first use %t, %v; want %t", got, err, want)
			}
		}

		office.create("News", "for current nodes")
		laptop = restartWith(t, laptop.node, minimum)
		awaitDiagnosis(t, office.node, `lacks "mesh-9", which the mesh uses`, true)
		laptop.want(404, "GET", "pages/News", "")
		laptop.stop()
		restartWith(t, laptop.node, nil).await("pages/News", "for current nodes")
	})
}
