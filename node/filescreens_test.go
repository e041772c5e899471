package node

import (
	"errors"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
)

func TestFolderOfFilesObeysRules(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	for _, name := range []string{"Firm/a.txt", "Firm/Board/pay.txt", "Firm/Board/Open/b.txt", "Firm/Merger/c.txt", "Firm/Merger/gone.txt", "Firm/old.txt"} {
		o.operator.putRevisions(name, "one", "two")
	}
	o.operator.restrict("Firm/Board", "hana", "hana")
	o.operator.restrict("Firm/Board/Open", "users", "hana")
	o.operator.restrict("Firm/Merger", "hana", "hana")
	o.operator.deleteFiles("Firm/Merger/gone.txt", "Firm/old.txt")

	o.hana.want(200, "GET", "/Firm", "", ">4 files<", "Board</a><small>2 files<", "Merger</a><small>1 file<", "Upload a file")
	o.rita.want(200, "GET", "/Firm", "", ">2 files<", "Board</a><small>1 file<")
	o.rita.lacks("/Firm", "Merger", "Upload a file")
	o.rita.lacks("/Firm/Board", "pay.txt")
	o.rita.want(404, "GET", "/Firm/Merger", "")

	o.hana.want(200, "GET", "/-/deleted?files", "", "gone.txt", "old.txt", `value="restore"`)
	o.rita.want(200, "GET", "/-/deleted?files", "", "old.txt")
	for _, address := range []string{"/-/deleted?files", "/-/files/Firm/a.txt?history", "/-/files/Firm/old.txt?history", "/-/files/?path=gone.txt&page=Firm/Merger"} {
		o.rita.lacks(address, "Merger/gone.txt", `value="restore"`)
	}
	o.rita.want(403, "POST", "/-/files/Firm/old.txt", "action=restore")
}

func TestRestoringAVersionAsksAboutReaders(t *testing.T) {
	t.Parallel()
	o := newOffice(t, Config{})
	o.hana.putRevisions("HR/offer.txt", "with the margin", "without it")
	margin := o.hana.fileLog("HR/offer.txt")[1].Commit
	o.hana.move("-/files/HR/offer.txt", "-/files/offer.txt")
	form := fmt.Sprintf("action=restore&rev=%s&base=%s", margin, o.hana.fileLog("offer.txt")[0].Commit)

	question := o.hana.want(409, "POST", "/-/files/offer.txt", form, "Change who can read?", "rita")
	o.rita.want(200, "GET", "/-/files/offer.txt", "", "without it")
	confirm := found(t, `name="confirm" value="([^"]*)"`, question)
	o.hana.want(303, "POST", "/-/files/offer.txt", form+"&confirm="+confirm)
	o.rita.want(200, "GET", "/-/files/offer.txt", "", "with the margin")
}

// An edit does not follow its file to wider readers. So it is in conflict with the rename.
func TestConflictWithARenameIsResolvedByChoosing(t *testing.T) {
	t.Parallel()
	for _, action := range []string{"delete", "restore"} {
		o := newOffice(t, Config{})
		o.hana.putRevisions("HR/a.txt", "first")
		first := o.hana.fileLog("HR/a.txt")[0].Commit
		o.hana.move("-/files/HR/a.txt", "-/files/a.txt")
		store := o.hana.node.store
		upload, err := store.Upload(t.Context(), strings.NewReader("edited"), storage.MaxFile)
		if err != nil {
			t.Fatal(err)
		}
		edit, err := store.Save(t.Context(), storage.Draft{
			Kind: storage.KindFile, Path: "HR/a.txt", Content: upload.Manifest().Encode(), Parents: []storage.Hash{first}, Author: storage.Ident{Name: "hana"},
		})
		if err = errors.Join(err, upload.Release()); err != nil {
			t.Fatal(err)
		}
		screen := o.hana.want(200, "GET", "/-/files/HR/a.txt?history", "", `This version renames the file to <a href="/-/files/a.txt?history">a.txt`)
		form := url.Values{"action": {action}, "rev": {edit[0].Hash.String()}, "base": {found(t, `name="base" value="([^"]*)"`, screen)}}
		o.hana.want(303, "POST", "/-/files/HR/a.txt", form.Encode())
		o.hana.await("/-/conflicts", "No page is in conflict.")
		o.rita.want(200, "GET", "/-/files/a.txt", "", "first")
		if action == "restore" {
			o.hana.want(200, "GET", "/-/files/HR/a.txt", "", "edited")
		}
	}
}
