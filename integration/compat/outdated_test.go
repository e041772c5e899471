//go:build compat

package compat

import (
	"net/http"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestCompatOutdatedLaptop: a laptop sleeps with 0.7.0, while the office goes to the binary under test, and the server
// to the minimum release. Those two stay one mesh. Both refuse the laptop, until it has the new binary.
//
//suite:long
func TestCompatOutdatedLaptop(t *testing.T) {
	t.Parallel()
	outdated, minimum := buildRelease(t, seventhRelease), buildRelease(t, eighthRelease)
	w := harness.NewNetwork(t, "server", "office", "laptop")
	join := "--join=" + w.IP("server") + ":8000"
	server := restartAs(w.Node("server"), outdated.binary)
	office := restartAs(w.Node("office", join), outdated.binary)
	laptop := restartAs(w.Node("laptop", join), outdated.binary)
	server.MustPut("Rota", "Monday: Ann\n\nFriday: Bob\n")
	harness.AwaitEqual(t, server, office, laptop)
	for _, n := range []*harness.Node{server, office, laptop} {
		n.AwaitNodes(3)
	}
	server.Stop()
	office.Stop()
	laptop.MustPut("Rota", "Monday: Ann\n\nFriday: Cem\n", "current")
	laptop.MustPut("Trip", "written on the train\n")
	laptop.PutFile("ticket.txt", []byte("a ticket"))
	laptop.Stop()

	restartAs(server, minimum.binary)
	restartAs(office, "")
	office.MustPut("Rota", "Monday: Dora\n\nFriday: Bob\n", "current")
	server.MustPut("News", "from the server\n")
	harness.AwaitEqual(t, server, office)
	office.AwaitFinding("ACT +upgrade: laptop .*runs a release before 0.8.0.*\n.*replace its binary with a current one; its saves are kept")
	server.AwaitFinding(`ACT +upgrade: the mesh uses .*"marked-bans".*refuses nodes without it: laptop`)

	restartAs(laptop, outdated.binary)
	office.AwaitFinding(`\w+ +node laptop.*\n +last error: .*runs a release before 0.8.0`)
	server.AwaitFinding(`\w+ +node laptop.*\n +last error: .*marked-bans`)
	laptop.WantRead("/News.md", http.StatusNotFound, "")
	office.WantRead("/Trip.md", http.StatusNotFound, "")

	restartAs(laptop, "")
	harness.AwaitEqual(t, server, office, laptop)
	for _, n := range []*harness.Node{server, office, laptop} {
		n.AwaitBody("/Rota.md", "Monday: Dora\n\nFriday: Cem\n")
		n.AwaitBody("/Trip.md", "written on the train\n")
		n.AwaitFile("ticket.txt", []byte("a ticket"))
	}
	office.AwaitWell()
	wantNoAlarms(t, server, office, laptop)
}
