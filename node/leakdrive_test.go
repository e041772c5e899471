package node

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

// checkDrive compares the files on somebody's drive, and their words, with what they get elsewhere.
func (m *leakModel) checkDrive(at *site, who string) {
	c := at.as[who]
	var want []string
	if who != "visitors" { // the drive is only for users
		for address, name := range m.addresses(at) {
			isCurrent := strings.HasPrefix(address, "/") && !strings.Contains(address, "?")
			if isCurrent && at.wiki.Pages.Exists(name) && c.send("GET", address, "").Code == 200 {
				want = append(want, fmt.Sprint(strings.TrimPrefix(address[1:], "-/files/"), wordsAt(c, address)))
			}
		}
	}
	var got []string
	for _, file := range c.mount().tree("") {
		if !strings.HasSuffix(file, "/") {
			got = append(got, fmt.Sprint(file, wordsAt(c.mount().caller, onDrive(file))))
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		m.fail("the drive of %s has %q, want %q", who, got, want)
	}
}

// moveOnDrive can ask nothing and tell nothing. So it may leave old names open, as if the admin had chosen them, but the model
// lets no page gain a reader.
func (s *leakStep) moveOnDrive(from, to string) bool {
	drive := s.root.mount()
	drive.do("MKCOL", path.Dir(to), "")
	w := drive.do("MOVE", from, "", "Destination", onDrive(to), "Overwrite", "F")
	s.log = append(s.log, fmt.Sprintf("%s: MOVE %s %s: %d", s.site.cfg.Name, from, to, w.Code))
	if w.Code >= 500 {
		s.fail("%s", w.Body)
	}
	s.choseThePlace = true
	return w.Code < 300
}

func (s *leakStep) renameOnDrive() {
	p, to := pick(s.model, s.pages), s.freeName()
	if s.moveOnDrive(p.name+".md", to+".md") {
		p.name = to
	}
}

func (s *leakStep) renameFolderOnDrive() {
	from := pick(s.model, leakFolders)
	to := pick(s.model, without(leakFolders, []string{from}))
	if !s.moveOnDrive(from, to) {
		return
	}
	for _, p := range s.pages {
		if path.Dir(p.name) == from {
			p.name = to + "/" + path.Base(p.name)
		}
	}
}

// checkDriveCopiesLeakNoWord leaves the copies of programs beside a page and a file that have rules of their own, and beside
// a page that is closed later.
func checkDriveCopiesLeakNoWord(t *testing.T) {
	t.Parallel()
	d := newDriveTeam(t, Config{})
	d.operator.restrict("Pay", "ann", "ann")
	d.operator.restrict("Budget.xlsx", "ann", "ann")
	for file, word := range map[string]string{"Pay.md": "word1x", "Budget.xlsx": "word2x"} {
		d.ann.put(file, word)
		d.ann.saveInSteps("PUT @.bak; PUT @~; PUT .@.swp; PUT #@#; COPY @ @.tmp; PUT ~WRD-of-@.tmp", file, word)
		for _, name := range []string{"XXaJBOeu", "tmpab_12xyz", "Qw3rT", "@.AbCdEf", "@.crswap", "@___jb_tmp___", "@-unknown-program"} {
			d.ann.saveInSteps("PUT "+name+"; MOVE "+name+" @", file, word+", edited")
			d.ann.put(file, word)
		}
		d.ann.transfer(403, "COPY", file, "Copy of "+file)
		d.ann.transfer(403, "MOVE", file+".bak", "Copy of "+file)
		d.ann.must(403, "PUT", "Copy of "+file, word)
	}
	d.ann.put("Later.md", "word3x")
	d.ann.saveInSteps("PUT Pay.bak; PUT Budget.bak; PUT Pay.md.orig; PUT Pay.sync-conflict-20270109-100000-ABCDEFG.md; PUT Later.md.bak", "", "word4x")
	d.ann.letTimePass()
	d.operator.restrict("Later", "ann", "ann")

	if got := len(d.ann.tree("")); got != 22 {
		t.Errorf("got %q, want all 17 copies, their 3 originals, and 2 folders", d.ann.tree(""))
	}
	d.bob.wantTree()
	d.bobsToken.wantDeletedFiles()
	if files := decoded[api.List[api.File]](t, d.bobsToken.want(200, "GET", "files", "")).Items; len(files) > 0 {
		t.Errorf("bob gets the files %v, want none", files)
	}
}
