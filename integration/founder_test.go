package integration

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// joinByToken starts a node that shares no secret.
func joinByToken(t *testing.T, name string, through *harness.Node) *harness.Node {
	n := harness.NewNode(t, name, "--join", through.Address, "--token", through.Administer("token"))
	n.Env = nil
	return n.Start().AwaitReady()
}

// runPrinted runs the command of the first line of a text that has a part.
func runPrinted(n *harness.Node, text, part string) {
	n.T.Helper()
	command := regexp.MustCompile(regexp.QuoteMeta(part) + `.*?  erwik (.*?) --data DIR`).FindStringSubmatch(text)
	if command == nil {
		n.T.Fatalf("no command after %q:\n%s", part, text)
	}
	n.AwaitOperator(strings.Fields(command[1])...) // a ban asks while its node is catching up
}

// TestFounderIsStolen follows "A node is stolen" in docs/operate/security.md.
func TestFounderIsStolen(t *testing.T) {
	t.Parallel()
	laptop := harness.NewNode(t, "laptop")
	laptop.Env = nil
	laptop.Start().AwaitReady()
	founder := laptop.AddUser("founder", "admin")
	laptop.MustOperate("user", "passwd", "founder", "--password-file", harness.SecretFile(t, "correct horse battery"))
	laptop.Restrict("/", "users", "users")
	laptop.Send(founder, "PUT", "pages/History", `{"text": "written on the laptop"}`)
	laptop.MustOperate("access", "link", "add", "History")
	laptop.MustOperate("webhook", "add", "http://127.0.0.1:"+harness.FreePort(t)+"/hook", "--folder", "Unused")
	server := joinByToken(t, "server", laptop)
	office := joinByToken(t, "office", laptop)
	server.AwaitStatus(http.StatusOK, "/History.md", founder)
	bob := server.AddUser("bob", "admin")
	laptop.AwaitStatus(http.StatusOK, "/History.md", bob)
	office.AwaitStatus(http.StatusOK, "/History.md", bob)
	server.AwaitOutput("office", "network", "nodes")

	laptop.Stop()
	server.MustOperate("network", "forget", "laptop")
	laptop.Start().AwaitReady()
	remedy := server.AwaitFinding("note +members.*laptop was forgotten, and has returned")
	harness.WantText(t, remedy, "erwik network ban "+laptop.MustStatus().Node)
	laptop.Stop()

	server.WantRefusal("would be banned too: office.*add --yes", "network", "ban", "laptop", "--with-admitted")
	server.AwaitCommand("^banned laptop", "network", "ban", "laptop") // it asks nothing once the server's copy is complete
	printed := server.MustOperate("network", "ban", "laptop")
	for _, absent := range []string{`\bbob\b`, "- the shared secret", "second factor", "service", "--with-admitted", "warning"} {
		if regexp.MustCompile(absent).MatchString(printed) { // a random id may hold "bob"
			t.Errorf("the ban speaks of %q:\n%s", absent, printed)
		}
	}
	office.AwaitStatus(http.StatusOK, "/History.md", founder)
	for _, what := range []string{"founder's token", "a guest link to History", "the webhook to", "founder's password"} {
		runPrinted(server, printed, what)
	}
	harness.WantText(t, printed, "who were made one there (founder):  erwik user rm NAME")
	server.MustOperate("user", "rm", "founder")
	if again := server.MustOperate("network", "ban", "laptop"); strings.Contains(again, "renew") {
		t.Errorf("all is renewed, but the ban says:\n%s", again)
	}

	office.Stop()
	office.Start().AwaitReady() // with the laptop's address in --join
	laptop.Start()
	laptop.Send(founder, "PUT", "pages/Loot", `{"text": "by the thief"}`)
	office.AwaitStatus(http.StatusOK, "/History.md", bob)
	office.Send(bob, "PUT", "pages/Plans", `{"text": "written after the theft"}`)
	newcomer := joinByToken(t, "newcomer", office)
	for _, n := range []*harness.Node{server, office, newcomer} {
		n.AwaitStatus(http.StatusOK, "/History.md", bob)
		n.AwaitStatus(http.StatusOK, "/Plans.md", bob)
		n.AwaitStatus(http.StatusNotFound, "/Loot.md", bob)
		n.AwaitStatus(http.StatusUnauthorized, "/-/api/v1/pages/Plans", founder)
		n.AwaitWell()
	}
	laptop.AwaitStatus(http.StatusNotFound, "/Plans.md", founder)
}

// TestDuelEnds: a thief bans the server first, and the others follow the laptop until the command has run there.
func TestDuelEnds(t *testing.T) {
	t.Parallel()
	laptop := harness.NewNode(t, "laptop")
	laptop.Env = nil
	laptop.Start().AwaitReady().MustPut("History", "old\n")
	server, office, village := joinByToken(t, "server", laptop), joinByToken(t, "office", laptop), joinByToken(t, "village", laptop)
	team := []*harness.Node{server, office, village}
	texts := map[string]string{"History": "old\n"}
	harness.AwaitSameMain(t, timing.Patience, texts, laptop, server, office, village)
	for _, n := range team {
		n.AwaitNodes(4)
	}
	write := func(n *harness.Node) {
		texts["At "+n.Name] = "ours\n"
		n.MustPut("At "+n.Name, "ours\n")
	}

	server.Stop()
	office.Stop()
	laptop.MustOperate("network", "ban", "server")
	laptop.MustPut("Loot", "by the thief\n")
	write(village)
	harness.AwaitEqual(t, laptop, village)
	laptop.Stop()
	village.Stop()
	server.Start().AwaitReady()
	office.Start().AwaitReady()
	server.MustOperate("network", "ban", "laptop", "--yes")
	office.AwaitOutput("laptop", "network", "bans")
	write(server)
	write(office)
	village.Start().AwaitReady()
	laptop.Start()

	for _, n := range []*harness.Node{office, village} {
		runPrinted(n, n.AwaitFinding("ACT +bans: .* is banned here, but has itself banned"), "is laptop")
	}
	harness.AwaitEqual(t, team...)
	timing.Eventually(t, "git has a leader, if need be as doctor says", func() error {
		out, err := server.Operate("doctor")
		if strings.Contains(out, "network recover") {
			_, _ = server.Operate("network", "recover") // refused if a leader has come meanwhile
		}
		return harness.GitError(out, err)
	})
	harness.AwaitSameMain(t, 3*timing.Patience, texts, team...)
	for _, n := range team {
		n.AwaitStatus(http.StatusNotFound, "/Loot.md", "")
		n.AwaitWell()
	}
}

// TestPushOutlastsItsLeader: the laptop has saved the edits of a push to the office, and the server bans it without them.
func TestPushOutlastsItsLeader(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "laptop", "server", "office")
	laptop, server, office := all[0], all[1], all[2]
	laptop.MustPut("Plan", "first\n")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Plan": "first\n"}, all...)
	harness.AwaitVoters(t, office, 3)
	server.Stop()
	office.PushPage("Plan", "second\n")
	office.PushPage("Plan", "third\n")
	office.PushPage("New", "pushed\n")
	laptop.PushPage("Loot", "by the thief\n")
	harness.AwaitEqual(t, laptop, office)
	laptop.Stop()
	office.Stop()

	server.Start().AwaitReady().MustOperate("network", "ban", "laptop", "--yes")
	office.Start().AwaitReady()
	for _, n := range []*harness.Node{server, office} {
		n.AwaitResponse("/Plan.md", "third")
		n.AwaitResponse("/New.md", "pushed")
		n.AwaitStatus(http.StatusNotFound, "/Loot.md", "")
	}
	harness.AwaitSameMain(t, 3*timing.Patience, map[string]string{"Plan": "third\n", "New": "pushed\n"}, server, office)
	// Of two pushes to one page, only the last is saved again, so doctor cannot tell the first from a thief's.
	if report, _ := server.Operate("doctor"); !strings.Contains(report, "before it heard of the ban: Plan\n") {
		t.Errorf("want no doubt about New:\n%s", report)
	}
}

// TestBanAsksForSecretsOfOthers: the office has joined by a token, and the server takes the secret that the thief has.
func TestBanAsksForSecretsOfOthers(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "server", "laptop")
	server, laptop := all[0], all[1]
	office := harness.NewNode(t, "office", "--join", server.Address, "--token", server.Administer("token"))
	office.Env = nil
	office.Start().AwaitReady()
	harness.AwaitEqual(t, server, laptop, office)
	laptop.Stop()
	harness.WantText(t, office.MustOperate("network", "ban", "laptop", "--yes"), "takes no shared secret, and cannot see whether others do")
	server.AwaitFinding("note +bans: this node still takes the shared secret")
}

// TestGitOutlastsBannedVoters: two of three voters are banned at once, and the third goes on without a command.
func TestGitOutlastsBannedVoters(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "laptop", "pi", "server", "office")
	all[0].MustPut("Before", "the ban\n")
	harness.AwaitVoters(t, all[0], 3)
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"Before": "the ban\n"}, all...)
	var status struct{ Voters []string }
	harness.NoError(t, all[0].Get("status", &status))
	banned := status.Voters[:2]
	var rest []*harness.Node
	for _, n := range all {
		if slices.Contains(banned, n.Name) {
			n.Stop()
		} else {
			rest = append(rest, n)
		}
	}
	rest[0].AwaitOperator("network", "ban", banned[0], banned[1], "--yes")
	rest[1].MustPut("After", "the ban\n")
	harness.AwaitSameMain(t, timing.Patience, map[string]string{"After": "the ban\n"}, rest...)
}

// TestStrandedVillage: only the laptop knew that it had admitted the village.
func TestStrandedVillage(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "laptop", "server")
	laptop, server := all[0], all[1]
	harness.AwaitEqual(t, all...)
	server.Stop()
	village := harness.NewNode(t, "village", "--join", laptop.Address).Start().AwaitReady()
	village.MustPut("Harvest", "good\n")
	harness.AwaitEqual(t, laptop, village)
	laptop.Stop()
	village.Stop()
	stick := t.TempDir()
	village.MustOperate("carry", stick, "--all")

	server.Start().AwaitReady().MustOperate("network", "ban", "laptop", "--yes")
	for range 2 { // before and after the server has the revoked admission
		report, _ := server.Operate("carry", stick)
		harness.WantText(t, report, "erwik network unban")
	}
	runPrinted(server, server.AwaitFinding("note +bans: village .*is no member"), "If it is yours")
	server.MustOperate("carry", stick)
	server.AwaitResponse("/Harvest.md", "good")
	_, _ = village.Operate("carry", stick) // its status says whether a node was refused
	village.Start().AwaitReady().AwaitOutput("laptop", "network", "bans")
}

// TestSecondBan: the server has banned a Pi, and is banned itself.
func TestSecondBan(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "main", "server", "pi", "kiosk", "tablet")
	main, server := all[0], all[1]
	for _, n := range all[2:] {
		n.Stop()
	}
	harness.WantText(t, server.MustOperate("network", "ban", "pi", "kiosk", "tablet"), "banned pi, kiosk, tablet", "erwik token secret")
	main.AwaitOutput("tablet", "network", "bans")
	server.Stop()

	// On a terminal, the command asks about each. This answers yes only to the first.
	line := fmt.Sprintf("%s network ban server --data %s", harness.Binary(), main.Dir)
	terminal := exec.CommandContext(t.Context(), "script", "--quiet", "--return", "--command", line, os.DevNull)
	terminal.Stdin = strings.NewReader("y\nn\nn\n")
	out, err := terminal.CombinedOutput()
	harness.NoError(t, harness.GitError(string(out), err))
	asked := regexp.MustCompile(`Keep (\w+) .*? banned\?`).FindAllStringSubmatch(string(out), -1)
	if len(asked) != 3 || strings.Count(string(out), "is now a member again") != 2 {
		t.Fatalf("want three questions and two warnings:\n%s", out)
	}
	runPrinted(main, main.AwaitFinding("ACT +bans: "+asked[1][1]+" .*is a member again"), "repeat it")
	runPrinted(main, main.AwaitFinding("ACT +bans: "+asked[2][1]+" .*is a member again"), "it is outdated")
	main.MustOperate("network", "ban", asked[2][1])

	main.AwaitFinding("note +bans: this node still takes the shared secret")
	main.Stop()
	main.Env = []string{"ERWIK_SECRET=" + main.Command("token", "secret")}
	main.Start().AwaitReady().AwaitWell()
	if report := main.MustOperate("doctor"); strings.Contains(report, "bans:") {
		t.Errorf("the secret is new, and all bans are settled:\n%s", report)
	}
}

func TestJoinAtAProxy(t *testing.T) {
	t.Parallel()
	proxy := httptest.NewTLSServer(http.NotFoundHandler())
	defer proxy.Close()
	n := harness.NewNode(t, "e2", "--join", proxy.Listener.Addr().String()).Start()
	n.AwaitOutput("nodes cannot talk through a web proxy", "doctor")
}
