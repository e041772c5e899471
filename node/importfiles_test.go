package node

import (
	"context"
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/importer"
)

// wideningNode finds that each new name has further readers. An import then leaves files at their paths in the source,
// where release 0.6.0 stored them all.
type wideningNode struct{ importer.Node }

func (wideningNode) CompareReaders(_ context.Context, pairs []api.NamePair) (api.ReadersResponse, error) {
	return api.ReadersResponse{HasRules: true, Widens: slices.Repeat([]bool{true}, len(pairs))}, nil
}

// repeatedImport imports one folder on the disk, as it changes, into one folder of the wiki.
type repeatedImport struct {
	caller
	dir, into string
}

func (r repeatedImport) run(changed map[string]string, want ...string) *importer.Result {
	r.t.Helper()
	writeSource(r.t, r.dir, changed)
	result := runImport(r.t, r.remote(), r.dir, r.into)
	r.wantFiles(r.into, want...)
	return result
}

// space returns an export whose page Pay has attachments, given as pairs of number and name.
func space(numbersAndNames ...string) map[string]string {
	files, list := map[string]string{}, ""
	for pair := range slices.Chunk(numbersAndNames, 2) {
		file := "attachments/12/" + pair[0] + ".csv"
		files[file] = "content " + pair[0]
		list += `<a href="` + file + `">` + pair[1] + "</a><br>"
	}
	files["Pay_12.html"] = confluencePage("Pay", "<p>Here are all the lists of this year and the last.", list)
	return files
}

func TestNamesOfImportedFiles(t *testing.T) {
	t.Parallel()
	operator := startAsOperator(t, Config{})
	suffixed := fmt.Sprintf("Pay/a (%.3x).csv", sha256.Sum256([]byte("attachments/12/2.csv")))
	const picture = `<p>Some words about the picture <img src="img/a.gif">`
	for into, check := range map[string]func(r repeatedImport){
		"EarlierRelease": func(r repeatedImport) {
			writeSource(r.t, r.dir, space("1", "a.csv", "2", "b.csv"))
			runImport(r.t, wideningNode{r.remote()}, r.dir, r.into)
			r.want(200, "DELETE", "/-/files/"+r.into+"/attachments/12/2.csv?base=current", "")
			r.dir = r.t.TempDir() // another download
			r.run(space("1", "a.csv", "2", "b.csv", "3", "c.csv"), "Pay/c.csv", "attachments/12/1.csv")
		},
		"ClosedSourcePath": func(r repeatedImport) {
			r.restrict(r.into+"/attachments", "admins", "admins")
			r.run(space("1", "a.csv"), "attachments/12/1.csv")
		},
		"RepeatedName": func(r repeatedImport) {
			r.run(space("1", "A.csv", "2", "a.csv"), "Pay/A.csv", suffixed)
			r.dir = r.t.TempDir()
			r.run(space("2", "a.csv"), "Pay/A.csv", suffixed)
		},
		"UploadOfThatName": func(r repeatedImport) {
			r.attach(r.into + "/Pay/a.csv")
			r.run(space("2", "a.csv"), suffixed, "Pay/a.csv")
		},
		"ChangedAndDeleted": func(r repeatedImport) {
			r.run(space("1", "a.csv", "2", "b.csv"), "Pay/a.csv", "Pay/b.csv")
			r.want(200, "DELETE", "/-/files/"+r.into+"/Pay/b.csv?base=current", "")
			r.run(map[string]string{"attachments/12/1.csv": "newer"}, "Pay/a.csv")
			r.want(200, "GET", "/-/files/"+r.into+"/Pay/a.csv", "", "newer")
		},
		"RenamedPage": func(r repeatedImport) {
			r.run(space("1", "a.csv"), "Pay/a.csv")
			r.want(201, "POST", "move", `{"from": "RenamedPage/Pay", "to": "RenamedPage/Wages", "with_files": true}`)
			r.run(nil, "Wages/a.csv")
			r.run(space("1", "a.csv", "2", "b.csv"), "Wages/a.csv", "Wages/b.csv")
		},
		"MovedIntoClosedFolder": func(r repeatedImport) {
			r.run(space("1", "a (b).csv"), "Pay/a (b).csv")
			r.restrict(r.into+"/HR", "admins", "admins")
			r.want(201, "POST", "move", fmt.Sprintf(`{"from": "%s/Pay", "to": "%[1]s/HR/Pay", "attachments": true, "confirm": true}`, r.into))
			if got := r.run(map[string]string{"attachments/12/1.csv": "newer"}, "HR/Pay/a (b).csv"); got.Pages > 0 || len(got.Exposures) > 0 {
				r.t.Errorf("got %+v, want only a new version of the file", got)
			}
			r.want(200, "GET", "/-/files/"+r.into+"/HR/Pay/a%20(b).csv", "", "newer")
		},
		"RenamedHTML": func(r repeatedImport) {
			files := map[string]string{"pay.html": space("1", "a.csv")["Pay_12.html"], "attachments/12/1.csv": "a", "attachments/12/b.csv": "b"}
			r.run(files, "Pay/a.csv", "Pay/b.csv")
		},
		"OtherUsers": func(r repeatedImport) {
			r.run(map[string]string{"A.html": picture, "img/a.gif": leakPicture}, "A/a.gif")
			r.run(map[string]string{"B.html": picture}, "A/a.gif")
			r.run(map[string]string{"A.html": "<p>Some words about the picture"}, "A/a.gif")
			r.run(map[string]string{"B.html": "<p>Some words about the picture"}, "A/a.gif")
		},
		"UsedByMarkdown": func(r repeatedImport) {
			r.run(map[string]string{"A.html": picture, "B.md": "![[a.gif]]", "img/a.gif": leakPicture}, "img/a.gif")
		},
		"EmbeddedTwice": func(r repeatedImport) {
			embedding := `<p>Words <img src="` + leakPictureURL + `">`
			r.run(map[string]string{"A.html": embedding, "B.html": embedding}, "A/"+leakPictureName, "B/"+leakPictureName)
			r.want(200, "GET", "/EmbeddedTwice/B.md", "", "B/"+leakPictureName)
		},
		"RefusedAtFirst": func(r repeatedImport) {
			r.run(map[string]string{"Pay_12.html": space("1", "a.csv")["Pay_12.html"]})
			r.want(200, "PUT", "pages/"+r.into+"/Pay", `{"text": "[a](/RefusedAtFirst/attachments/12/1.csv)", "base": ["current"]}`)
			r.run(space("1", "a.csv"), "Pay/a.csv")
		},
		"UploadsLater": func(r repeatedImport) {
			writeSource(r.t, r.dir, map[string]string{"dump.xml": mediaWikiDump("Pay", "[[File:A.gif]]")})
			runImport(r.t, r.remote(), filepath.Join(r.dir, "dump.xml"), r.into)
			writeSource(r.t, r.dir, map[string]string{"images/A.gif": leakPicture})
			runImport(r.t, r.remote(), filepath.Join(r.dir, "dump.xml"), r.into)
			r.wantFiles(r.into, "images/A.gif")
		},
	} {
		t.Run(into, func(t *testing.T) {
			check(repeatedImport{caller{t, operator.node, operator.header}, t.TempDir(), into})
		})
	}
}
