package node

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/erwik/erwik/cluster"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/timing"
)

// saveInSteps runs a script of requests, in which F stands for the file. A PUT sends content.
func (m mount) saveInSteps(script, file, content string) {
	m.t.Helper()
	for step := range strings.SplitSeq(script, "; ") {
		words := strings.Fields(step)
		for i := 1; i < len(words); i++ {
			words[i] = strings.ReplaceAll(words[i], "@", file)
		}
		body, headers := "", []string(nil)
		if words[0] == "PUT" {
			body = content
		}
		if len(words) > 2 {
			headers = []string{"Destination", onDrive(words[2])}
		}
		if w := m.do(words[0], words[1], body, headers...); w.Code >= 300 {
			m.t.Fatalf("%s: got %d, want success: %s", step, w.Code, w.Body)
		}
	}
}

func TestSaveByWayOfATemporaryNameIsOneRevision(t *testing.T) {
	t.Parallel()
	for program, script := range map[string]string{
		"Word":  "PUT ~$@; PUT ~WRD0000.tmp; MOVE @ ~WRL0001.tmp; MOVE ~WRD0000.tmp @; DELETE ~WRL0001.tmp; DELETE ~$@",
		"Excel": "PUT 5A3F1000; MOVE @ 9B1C22D4.tmp; MOVE 5A3F1000 @; DELETE 9B1C22D4.tmp",
		"macOS": "MKCOL @.sb-0a1b2c3d-AbCdEf; PUT @.sb-0a1b2c3d-AbCdEf/@; PUT @.sb-0a1b2c3d-AbCdEf/._@; MOVE @ @.sb-0a1b2c3d-GhIjKl; " +
			"MOVE @.sb-0a1b2c3d-AbCdEf/@ @; MOVE @.sb-0a1b2c3d-AbCdEf/._@ ._@; DELETE @.sb-0a1b2c3d-GhIjKl; DELETE @.sb-0a1b2c3d-AbCdEf; PUT .DS_Store",
		"vim":   "PUT .@.swp; MOVE @ @~; PUT @; DELETE @~; DELETE .@.swp",
		"rsync": "PUT .@.Xy12Zq; MOVE .@.Xy12Zq @",
		"gedit": "PUT .goutputstream-AB12CD; COPY @ @~; MOVE .goutputstream-AB12CD @; DELETE @~",
	} {
		t.Run(program, func(t *testing.T) {
			t.Parallel()
			d := newDriveTeam(t, Config{})
			for _, file := range []string{"Report.docx", "Notes.md"} {
				d.bob.put(file, "old")
				d.ann.saveInSteps(script, file, "new")
				d.bob.wantFile(file, "new")
			}
			d.ann.letTimePass()
			d.wantAuthors("Report.docx", "bob", "ann")
			if got := len(d.operator.revisions("Notes")); got != 2 {
				t.Errorf("the page has %d revisions, want 2", got)
			}
			d.wantPaths("Notes.md", "Report.docx")
			d.ann.wantTree("Notes.md", "Report.docx")
		})
	}
}

func TestTemporaryFilesAreKept(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	d.ann.put("Plan.dwg", "old")
	d.ann.put("Aside.txt", "renamed for good")
	d.ann.saveInSteps("PUT save.tmp; MOVE @ Plan.bak; MOVE save.tmp @", "Plan.dwg", "new")
	d.ann.saveInSteps("PUT ~WRD0000.tmp; PUT .gitignore; PUT ._Plan.dwg; PUT .DS_Store; PUT ~$Plan.docx; MOVE Aside.txt Aside.bak", "", "only here")
	d.bob.wantTree("Aside.txt", "Plan.dwg")
	d.bob.must(404, "GET", "~WRD0000.tmp", "")
	if leaving := fmt.Sprint(d.operator.askLeaving()); !strings.Contains(leaving, "2 files under temporary names") {
		t.Errorf("got %s, want safe-to-remove to name the held files", leaving)
	}

	d = d.restart()
	d.ann.wantTree(".DS_Store", "._Plan.dwg", ".gitignore", "Aside.bak", "Plan.bak", "Plan.dwg", "~$Plan.docx", "~WRD0000.tmp")
	d.ann.letTimePass()
	d.bob.wantTree(".gitignore", "Aside.bak", "Plan.bak", "Plan.dwg", "~WRD0000.tmp")
	for path, content := range map[string]string{"~WRD0000.tmp": "only here", "Plan.bak": "old", "Plan.dwg": "new", "Aside.bak": "renamed for good"} {
		d.bob.wantFile(path, content)
	}
	d.wantAuthors("~WRD0000.tmp", "ann")
	if left, _ := filepath.Glob(filepath.Join(d.ann.node.cfg.Data, driveName, "*")); len(left) != 1 {
		t.Errorf("got the held files %q, want only that of the lock file", left)
	}
}

func TestTemporaryFilesFollowRenames(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	for _, path := range []string{"Case/Brief.odt", "Case/work.bak", "Case/Empty/~WRD0000.tmp", "Pay.md", "Pay.md.bak", "Plan.dwg", "Plan.dwg.bak"} {
		d.ann.put(path, "content of "+path)
	}
	for from, to := range map[string]string{"Case/": "HR/Case", "Pay": "HR/Pay", "-/files/Plan.dwg": "HR/Plan.dwg"} {
		d.annsToken.move(from, to)
	}
	d.ann.letTimePass()
	d.bob.wantTree()
	d.ann.wantTree("HR/", "HR/Case/", "HR/Case/Brief.odt", "HR/Case/Empty/", "HR/Case/Empty/~WRD0000.tmp", "HR/Case/work.bak",
		"HR/Pay.md", "HR/Pay/", "HR/Pay/Pay.md.bak", "HR/Plan.dwg", "HR/Plan.dwg.bak")
}

func TestTemporaryFilesOfOneNameAreBothKept(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	d.operator.restrict("Pay", "ann", "ann")
	d.ann.put("Pay.md", "closed, and none of the others is its copy")
	d.ann.put(".gitignore", "bin")
	d.ann.put("same.bak", "ann's")
	d.bob.put("same.bak", "bob's")
	d.ann.letTimePass()
	d.bob.wantTree(".gitignore", "same-2.bak", "same.bak")
	d.bob.wantFile("same-2.bak", "bob's")
}

func TestRenameByWayOfATemporaryName(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	d.bob.put("note.txt", "text")
	d.bob.put("gone.txt", "text")
	d.ann.saveInSteps("MOVE note.txt x.tmp; MOVE x.tmp Note.txt; MOVE gone.txt y.tmp; DELETE y.tmp", "", "")
	d.bob.wantTree("Note.txt")
	d.bobsToken.want(307, "GET", "/-/files/note.txt", "")
}

func TestDriveForgetsWhatIsErased(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	d.ann.put("Router.md", "mixed\r\nline ends\n"+leaked)
	d.ann.put("Router.txt", leaked)
	d.ann.saveInSteps("PUT Router.md~; PUT ~WRD0000.tmp; COPY Router.md Router.bak", "", leaked)
	d.ann.put("work.bak", "stays")
	d.bob.put("Other/notes.tmp", leaked)
	d.bob.put("Other/.gitignore", "stays")
	d.bob.put("People/Mark.md", "a person")
	d.bob.put("Clients/Mark/Passport.jpg", "a picture")
	d.bob.must(201, "MKCOL", "Clients/Markus", "")
	d.bob.must(201, "MKCOL", "People/Mark", "")
	d.bob.must(201, "MKCOL", "People/Mark/Reviews", "")
	d.operator.want(404, "POST", "erasures", `{"kind": "text", "text": "Markus"}`, "names of these folders", "Clients/Markus", "~WRD0000.tmp")
	d.operator.eraseText(leaked)
	d.operator.erase(api.EraseRequest{Kind: api.ErasePage, Path: "People/Mark"})
	d.operator.erase(api.EraseRequest{Kind: api.EraseFile, Path: "Clients/Mark/Passport.jpg"})
	awaitErased(leaked, d.operator)

	d.ann.must(409, "PUT", "Router.md", "from an open editor: "+leaked)
	d.ann.must(409, "PUT", "Router.txt", "from an open editor: "+leaked)
	d.bob.must(409, "PUT", "Router.txt", leaked)
	d.ann.letTimePass()
	d.ann.wantTree("Clients/", "Clients/Markus/", "Other/", "Other/.gitignore", "Router.md", "work.bak")
	d.ann.wantFile("Router.md", "mixed\nline ends\n[erased]")
	d.ann.put("Router.md", "now she has seen it")
}

func TestErasureReachesTemporaryFilesAtOtherNodes(t *testing.T) {
	t.Parallel()
	secret := cluster.NewSecret()
	north := newDriveTeam(t, Config{Name: "north", Secret: secret})
	south := north.at(start(t, Config{Name: "south", Secret: secret, Join: []string{north.ann.node.Addr().String()}}))
	north.ann.put("Router.md", leaked)
	north.ann.put("Mark.odt", "about a person")
	south.bob.awaitTree("Mark.odt", "Router.md")
	south.bob.put("Other/notes.tmp", "it is "+leaked)
	south.bob.put("Other/work.bak", "stays")
	north.operator.eraseText(leaked)
	awaitErased(leaked, north.operator, south.operator)

	south.bob.wantFile("Mark.odt", "about a person")
	south.bob.saveInSteps("PUT Mark.odt.bak; PUT ~WRD0000.tmp", "", "about a person, edited")
	north.operator.erase(api.EraseRequest{Kind: api.EraseFile, Path: "Mark.odt"})
	timing.Until(t, "south has the second erasure", func() bool { return len(south.operator.erasures()) == len(north.operator.erasures()) })
	awaitErased("about a person", north.operator, south.operator)
	south.bob.wantTree("Other/", "Other/work.bak", "Router.md")
}
