//go:build foreign

package foreign

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/integration/internal/harness"
	"github.com/erwik/erwik/internal/lib/timing"
)

// addEditor returns the token of a new user.
func addEditor(n *harness.Node, name string) string {
	n.AsOperator("user", "add", name, "--role", "editor")
	for word := range strings.FieldsSeq(n.AsOperator("user", "token", name, "--scope", "write")) {
		if strings.HasPrefix(word, "erwu_") {
			return word
		}
	}
	n.T.Fatal("got no token, want one")
	return ""
}

// awaitRevisions waits until a file has so many revisions, and fails unless all are by one author.
func awaitRevisions(n *harness.Node, file string, count int, author string) {
	n.T.Helper()
	timing.Eventually(n.T, "the revisions of "+file, func() error {
		log, err := n.Operate("file", "log", file, "--json")
		all, own := strings.Count(log, `"author":`), strings.Count(strings.ReplaceAll(log, " ", ""), `"author":"`+author+`"`)
		if err == nil && (all != count || own != count) {
			err = fmt.Errorf("got %s, want %d revisions by %s", log, count, author)
		}
		return err
	})
}

func TestLibreOfficeOverWebDAVTakesTurnsWithAFolder(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	north := harness.NewNode(t, "north").Start().AwaitReady()
	token := addEditor(north, "ann")
	south := harness.NewNode(t, "south", "--join", north.Address, "--folder", dir).Start().AwaitReady()
	ann, kim := officeAt(t, north, ""), officeAt(t, south, dir)
	address := "http://ann:" + token + "@" + north.Address + "/-/dav/Budget.xlsx"
	awaitLock := func(want bool) {
		t.Helper()
		timing.Eventually(t, "the lock in north", func() error {
			out, err := north.Exec("curl", "-sf", "-X", "PROPFIND", address)
			if got := strings.Contains(out, ", in south"); err == nil && got != want {
				err = fmt.Errorf("got a claim of south: %t, want %t", got, want)
			}
			return err
		})
	}

	ann.do("create "+address, "done")
	kim.awaitEntries("Budget.xlsx")
	awaitRevisions(north, "Budget.xlsx", 1, "ann")
	var cells []string
	for turn := range 3 {
		ann.open(address, "writable", cells...)
		kim.awaitEntries(".~lock.Budget.xlsx#", "Budget.xlsx")
		kim.open(kim.budget(), "read-only", cells...)
		kim.do("close", "done")
		cells = append(cells, fmt.Sprint("ann", turn))
		ann.do("add "+cells[len(cells)-1], "done")
		ann.do("close", "done")
		kim.awaitEntries("Budget.xlsx")

		kim.open(kim.budget(), "writable", cells...)
		awaitLock(true)
		ann.open(address, "read-only", cells...)
		ann.do("close", "done")
		cells = append(cells, fmt.Sprint("kim", turn))
		kim.do("add "+cells[len(cells)-1], "done")
		kim.do("close", "done")
		awaitLock(false)
	}
	ann.open(address, "writable", cells...)
	log := north.AsOperator("file", "log", "Budget.xlsx")
	if all, own := len(strings.Split(strings.TrimSpace(log), "\n")), strings.Count(log, " ann"); all != 7 || own != 4 {
		t.Errorf("got these revisions, want 7, and 4 of them by ann:\n%s", log)
	}

	north.AsOperator("file", "mv", "Budget.xlsx", "Plan.xlsx")
	ann.do("add renamed", "done")
	ann.do("close", "done")
	ann.open(strings.Replace(address, "Budget", "Plan", 1), "writable", append(cells, "renamed")...)
}

// runScript runs commands of the shell, with the variables ADDRESS, TOKEN and DIR.
func runScript(t *testing.T, n *harness.Node, token, script string, launcher ...string) {
	t.Helper()
	dir := t.TempDir()
	command := exec.CommandContext(t.Context(), launcher[0], append(launcher[1:], "bash", "-exc", script)...)
	command.Env = append(os.Environ(), "ADDRESS="+n.Address+"/-/dav/", "TOKEN="+token, "DIR="+dir, "HOME="+dir, "XDG_RUNTIME_DIR="+dir)
	log, err := os.Create(filepath.Join(dir, "log")) // daemons would keep a pipe open
	harness.NoError(t, err)
	defer log.Close()
	command.Stdout, command.Stderr = log, log
	if err := command.Run(); err != nil {
		t.Fatalf("got %v, want success:\n%s", err, harness.ContentOf(t, log.Name()))
	}
}

// wantOfferEdited fails unless ann has made and edited Acme/Offer.txt, renamed it, and deleted another file.
func wantOfferEdited(t *testing.T, n *harness.Node) {
	t.Helper()
	awaitRevisions(n, "Acme/Offer.txt", 3, "ann")
	awaitRevisions(n, "Acme/Draft.txt", 2, "ann")
	if got := n.AsOperator("file", "get", "Acme/Offer 2027.txt"); got != "second" {
		t.Errorf("got %q, want the edited offer", got)
	}
	if got := n.AsOperator("file", "ls"); strings.Contains(got, "\n") {
		t.Errorf("got these files, want only the offer:\n%s", got)
	}
}

func TestGio(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "north").Start().AwaitReady()
	runScript(t, n, addEditor(n, "ann"), `
		export GVFS_DISABLE_FUSE=1
		drive=dav://ann@$ADDRESS
		echo "$TOKEN" | gio mount "$drive"
		gio mkdir "${drive}Acme"
		echo first | gio save "${drive}Acme/Offer.txt"
		echo second | gio save "${drive}Acme/Offer.txt"
		gio rename "${drive}Acme/Offer.txt" "Offer 2027.txt"
		gio copy "${drive}Acme/Offer 2027.txt" "${drive}Acme/Draft.txt"
		gio remove "${drive}Acme/Draft.txt"
		test "$(gio list "${drive}Acme")" = "Offer 2027.txt"
		test "$(gio cat "${drive}Acme/Offer 2027.txt")" = second
		gio mount -u "$drive"`, "dbus-run-session")
	wantOfferEdited(t, n)
}

func TestDavfs2(t *testing.T) {
	t.Parallel()
	n := harness.NewNode(t, "north").Start().AwaitReady()
	runScript(t, n, addEditor(n, "ann"), `
		mount -t tmpfs tmpfs /mnt
		mount -t tmpfs tmpfs /run
		mount -t tmpfs tmpfs /var/cache/davfs2
		mkdir /mnt/wiki
		printf 'delay_upload 0\nbuf_size 64\n' >/mnt/config # with less, davfs2 1.6 lists no folder under new kernels
		echo "$TOKEN" | mount -t davfs -o username=ann,conf=/mnt/config "http://$ADDRESS" /mnt/wiki
		trap 'cd /; umount -i /mnt/wiki' EXIT
		cd /mnt/wiki
		mkdir Acme
		echo first >Acme/Offer.txt
		sed -i s/first/second/ Acme/Offer.txt
		mv Acme/Offer.txt "Acme/Offer 2027.txt"
		cp "Acme/Offer 2027.txt" Acme/Draft.txt
		rm Acme/Draft.txt
		test "$(ls Acme)" = "Offer 2027.txt"`, "unshare", "--mount")
	wantOfferEdited(t, n)
}
