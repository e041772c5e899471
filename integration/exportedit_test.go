package integration

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/api"
)

// runAs runs a command at n with a user's token, and demands that it ends with status.
func runAs(n *harness.Node, token string, status int, args ...string) string {
	n.T.Helper()
	cmd := exec.Command(harness.Binary(), append(args, "--node", "http://"+n.Address)...)
	cmd.Env = append(os.Environ(), "ERWIK_EDIT_TOKEN="+token)
	out, err := cmd.CombinedOutput()
	if got := harness.ExitStatus(err); got != status {
		n.T.Fatalf("erwik %v: got the status %d, want %d:\n%s", args, got, status, out)
	}
	return string(out)
}

// editExport gives each of files in dir the content text.
func editExport(t *testing.T, dir, text string, files ...string) {
	t.Helper()
	for _, file := range files {
		harness.NoError(t, os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600))
	}
}

// wantOnlyVersion demands that the page name has text, and no conflict.
func wantOnlyVersion(n *harness.Node, token, name, text string) {
	n.T.Helper()
	var p harness.PageInfo
	harness.NoError(n.T, n.GetAs(token, "pages/"+name, &p))
	if p.Text != text || p.Conflict {
		n.T.Errorf("%s: got %q with conflict %v, want only %q", name, p.Text, p.Conflict, text)
	}
}

func TestEditedExportFindsItsPages(t *testing.T) {
	t.Parallel()
	const exported, edited, stub = "ann 100\n", "ann 250\n", "See the board.\n"
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	admin, cara := n.AddUser("bob", "admin"), n.AddUser("cara", "editor")
	n.Restrict("Board", "bob", "bob")
	n.Restrict("Notices", "everyone", "bob")
	moves := map[string]string{"Open": "Elsewhere", "Pay": "Board/Pay", "Rota": "Notices/Rota", "Same": "Board/Same", "Torn": "Mended"}
	for from := range moves {
		n.MustPut(from, exported)
	}
	n.MustPut("Dropped", exported)
	n.Expect("PUT", "/-/api/v1/pages/Torn", `{"text": "ann 101\n", "keep_both": true}`, "200")
	dir := t.TempDir()
	runAs(n, cara, 1, "export", dir) // it names the conflict
	n.MustPut("Torn", "ann 102\n", "current")
	for from, to := range moves {
		n.MustOperate("page", "mv", from, to, "--yes")
		n.MustPut(from, stub)
	}
	n.MustOperate("page", "rm", "Dropped")
	n.MustPut("Successor", stub)
	n.MustOperate("page", "mv", "Successor", "Dropped", "--yes")
	editExport(t, dir, edited, "Open.md", "Pay.md", "Rota.md", "Torn.md", "Dropped.md")

	out := runAs(n, cara, 1, "import", dir)
	harness.WantText(t, out, "Pay.md: skipped", "Dropped.md: skipped", `Rota.md: skipped, because you may not change "Notices/Rota"`, "3 failed")
	if line := harness.LineWith(out, "Board"); line != "" {
		t.Errorf("got the line %q, want no closed name", line)
	}
	wantOnlyVersion(n, admin, "Elsewhere", edited)
	wantOnlyVersion(n, admin, "Board/Pay", exported)
	wantOnlyVersion(n, admin, "Notices/Rota", exported)
	if p, err := n.Page("Mended"); err != nil || !p.Conflict {
		t.Errorf("Mended: got %+v, %v, want a conflict, since the base of the edit is uncertain", p, err)
	}

	runAs(n, admin, 1, "import", dir)
	wantOnlyVersion(n, admin, "Board/Pay", edited)
	wantOnlyVersion(n, admin, "Notices/Rota", edited)
	wantOnlyVersion(n, admin, "Board/Same", exported)
	wantOnlyVersion(n, admin, "Dropped", stub)
	for from := range moves {
		wantOnlyVersion(n, admin, from, stub)
	}
}

func TestEditedAttachmentOfAnExportIsAnEdit(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	cara := n.AddUser("cara", "editor")
	n.Restrict("Board", "admins", "admins") // with rules, the import plans the places of files
	for _, name := range []string{"plain.txt", "moved.txt", "closed.txt", "dropped.txt"} {
		n.PutFile(name, []byte("exported"))
	}
	dir := t.TempDir()
	runAs(n, cara, 0, "export", dir)
	n.MustOperate("file", "mv", "moved.txt", "elsewhere.txt", "--yes")
	n.MustOperate("file", "mv", "closed.txt", "Board/closed.txt", "--yes")
	n.MustOperate("file", "rm", "dropped.txt")
	for _, name := range []string{"moved.txt", "closed.txt", "successor.txt"} {
		n.PutFile(name, []byte("unrelated"))
	}
	n.MustOperate("file", "mv", "successor.txt", "dropped.txt", "--yes")
	editExport(t, dir, "edited", "plain.txt", "moved.txt", "closed.txt", "dropped.txt")

	harness.WantText(t, runAs(n, cara, 1, "import", dir), "closed.txt: skipped", "dropped.txt: skipped", "2 failed")
	for name, want := range map[string]string{
		"plain.txt": "edited", "elsewhere.txt": "edited", "moved.txt": "unrelated", "closed.txt": "unrelated", "dropped.txt": "unrelated",
	} {
		n.WantRead("/-/files/"+name, 200, want)
	}
	var files api.List[api.File]
	harness.NoError(t, n.Get("files", &files))
	for _, f := range files.Items {
		if f.Conflict {
			t.Errorf("%s: got a conflict, want one version", f.Path)
		}
	}
}

func TestExternalUserImportsTheirEditedExport(t *testing.T) {
	t.Parallel()
	start := func(name string) (n *harness.Node, eve string) {
		n = harness.NewNode(t, name).Start().AwaitReady().KeepOpen()
		n.Administer("user", "add", "eve", "--role", "editor", "--external")
		eve = n.Administer("user", "token", "eve")
		n.Restrict("/", "users", "users")
		n.Restrict("P", "users,eve", "users,eve")
		n.MustOperate("import", harness.SourceDir(t, "P/Budget.md", "100 in "+name+"\n", "P/plan.txt", name))
		return n, eve
	}
	n, eve := start("first")
	dir := t.TempDir()
	runAs(n, eve, 0, "export", dir)
	editExport(t, dir, "250\n", "P/Budget.md", "P/plan.txt")
	runAs(n, eve, 0, "import", dir)
	wantOnlyVersion(n, eve, "P/Budget", "250\n")
	if got := runAs(n, eve, 0, "file", "get", "P/plan.txt"); got != "250\n" {
		t.Errorf("P/plan.txt: got %q, want the edit", got)
	}

	// Nobody knows whether a copy, or a page of the same name in another wiki, has further readers.
	harness.WantText(t, runAs(n, eve, 1, "import", dir, "--into", "P/Copy"), "nothing was imported")
	other, eve := start("second")
	harness.WantText(t, runAs(other, eve, 1, "import", dir), "nothing was imported")
}

func TestPartOfAnExportFindsItsPages(t *testing.T) {
	t.Parallel()
	const exported, stub = "We meet on Monday.\n", "See the board.\n"
	n := harness.NewNode(t, "e1").Start().AwaitReady()
	n.MustPut("Team/Plan", exported)
	dir := t.TempDir()
	n.MustOperate("export", dir)
	n.MustOperate("page", "mv", "Team/Plan", "Board/Plan", "--yes")
	n.MustPut("Team/Plan", stub)
	const edited = exported + "\nBring the figures.\n"
	editExport(t, dir, edited, "Team/Plan.md")
	n.MustOperate("import", filepath.Join(dir, "Team"), "--into", "Team")
	wantOnlyVersion(n, "", "Board/Plan", edited)
	wantOnlyVersion(n, "", "Team/Plan", stub)
}
