package integration

import (
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
)

// TestAcceptedGapBlocksNothing: what follows a lost commit reaches a member and a new node, and that commit may still turn up.
func TestAcceptedGapBlocksNothing(t *testing.T) {
	t.Parallel()
	all := harness.Mesh(t, "e1", "e2")
	damaged, member := all[0], all[1]
	for _, name := range []string{"Home", "Gone", "Board/Pay"} {
		damaged.MustPut(name, "first\n")
	}
	harness.AwaitEqual(t, all...)
	member.Stop()
	damaged.PutPageToLose()
	damaged.MustPut("Home", "second\n", "current")
	damaged.MustPut("Draft", "plan\n")
	damaged.MustPut("Key", "it is "+leakedText+"\n")
	damaged.Expect("POST", "/-/api/v1/comments/Draft", `{"text": "agreed"}`, "200")
	damaged.Command("page", "mv", "Draft", "Plan", "--node", "http://"+damaged.Address)
	damaged.MustPut("Draft", "another page\n", "current")
	damaged.Command("page", "rm", "Gone", "--node", "http://"+damaged.Address)
	damaged.PutFile("map.bin", []byte("a map"))
	whole, _, _ := damaged.BackUp()
	damaged.LosePage()
	member.Start()

	damaged.MustPut("Home", "third\n", "current")
	member.AwaitResponse("/Home.md", "third")
	eraseLeak(damaged)
	harness.WantText(t, damaged.MustOperate("repair", "--accept-loss"), "saved again")
	damaged.MustPut("Plan", "better plan\n", "current")
	all = append(all, harness.NewNode(t, "e3").Start("--join", damaged.Address).AwaitReady())
	texts := map[string]string{"Home": "third\n", "Plan": "better plan\n", "Draft": "another page\n", "Key": "it is [erased]\n"}
	wantSame := func() {
		t.Helper()
		harness.AwaitEqual(t, all...)
		for _, n := range all {
			for name, text := range texts {
				n.AwaitResponse("/"+name+".md", text)
			}
			n.AwaitStatus(404, "/-/api/v1/pages/Gone", "")
			n.AwaitFile("map.bin", []byte("a map"))
			n.AwaitResponse("/-/api/v1/comments/Plan", "agreed")
			n.AwaitResponse("/-/api/v1/conflicts", `"items":[]`)
			var history struct{ Items []struct{ Commit string } }
			harness.NoError(t, n.Get("history/Key", &history))
			for _, r := range history.Items {
				if r.Commit == "" || strings.Contains(n.Exchange("", "GET", "/Key.md?rev="+r.Commit, ""), leakedText) {
					t.Errorf("%s: revision %q is not erased", n.Name, r.Commit)
				}
			}
		}
	}
	wantSame()
	damaged.MustOperate("repair", whole)
	member.AwaitStatus(200, "/Zulu.md", "")
	wantSame()
	damaged.Restrict("Board", "users", "users")
	member.AwaitStatus(404, "/Board/Pay.md", "")
}
