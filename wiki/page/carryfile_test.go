package page_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/page/editkind"
)

// playFiles is play for files. In "1 put a 3", the content is three bytes long, which tells the versions apart.
// "2 carry a" carries a late version.
func playFiles(t *testing.T, sides []*side, script string) {
	t.Helper()
	for step := range strings.SplitSeq(script, "; ") {
		if step == "meet" {
			play(t, sides, step)
			continue
		}
		words := strings.Fields(step)
		s, name := sides[words[0][0]-'1'], page.FileName(words[2])
		var err error
		switch words[1] {
		case "put":
			for _, other := range sides { // nodes fetch the content by themselves
				upload, uploadErr := other.store.Upload(t.Context(), strings.NewReader(strings.Repeat("x", int(words[3][0]-'0'))), storage.MaxFile)
				must(t, uploadErr)
				t.Cleanup(func() { must(t, upload.Release()) })
				if other == s {
					_, err = s.pages.SaveFile(t.Context(), page.FileEdit{Name: name, Manifest: upload.Manifest(), Mode: page.OnTop})
				}
			}
		case "rm":
			_, err = s.pages.SaveFile(t.Context(), page.FileEdit{Name: name, Delete: true, Mode: page.OnTop})
		case "mv":
			move := page.MoveFileStep(fileAt(t, s, name), fileAt(t, s, page.FileName(words[3])))
			_, err = s.pages.Move(t.Context(), editkind.Move, "eli", "", []page.Step{move}, nil)
		case "carry":
			err = s.pages.CarryFileEdit(t.Context(), name, s.store.Node())
		}
		must(t, err)
	}
}

func fileAt(t *testing.T, s *side, name page.FileName) *page.File {
	t.Helper()
	f, err := s.pages.File(name)
	must(t, err)
	return f
}

// sizesAt returns the size of each version of a file as a digit, and "-" for a deletion in a conflict.
func sizesAt(t *testing.T, s *side, name page.FileName) string {
	t.Helper()
	f := fileAt(t, s, name)
	versions := f.Versions
	if f.Live && !f.Conflict {
		versions = []*page.FileVersion{f.Shown}
	}
	var sizes []byte
	for _, v := range versions {
		if v.Manifest == nil {
			sizes = append(sizes, '-')
		} else {
			sizes = append(sizes, '0'+byte(v.Manifest.Size))
		}
	}
	slices.Sort(sizes)
	return string(sizes)
}

func TestLateEditOfAFileFollowsItsRename(t *testing.T) {
	for name, c := range map[string]struct{ script, old, renamed string }{
		"unchanged":             {"1 mv a b", "", "2"},
		"renamed twice":         {"1 mv a c; 1 mv c b", "", "2"},
		"edited twice":          {"2 put a 4; 1 mv a b", "", "2"},
		"changed alike":         {"1 mv a b; 1 put b 2", "", "2"},
		"changed afterwards":    {"1 mv a b; 1 put b 3", "", "23"},
		"changed before":        {"1 put a 3; 1 mv a b", "", "23"},
		"deleted":               {"1 mv a b; 1 rm b", "-2", ""},
		"the old name is taken": {"1 mv a b; 1 put a 3", "23", "1"},
		"the new name is taken": {"1 mv a b; 1 rm b; 1 put c 1; 1 mv c b", "-2", "1"},
		"only deleted":          {"1 rm a", "-2", ""},
	} {
		t.Run(name, func(t *testing.T) {
			sides := newSides(t, 2)
			playFiles(t, sides, "1 put a 1; meet; "+c.script+"; 2 put a 2; meet; 1 carry a; 2 carry a; meet; 1 carry a; 2 carry a; meet")
			for _, s := range sides {
				if old, renamed := sizesAt(t, s, "a"), sizesAt(t, s, "b"); old != c.old || renamed != c.renamed {
					t.Errorf("a has %q and b %q, want %q and %q", old, renamed, c.old, c.renamed)
				}
				if to := s.pages.RenamedTo("-/files/a"); c.old == "" && to != "-/files/b" {
					t.Errorf("a leads to %q, want b", to)
				}
			}
		})
	}
}

func TestLateEditsOfAFileAtTwoNodes(t *testing.T) {
	sides := newSides(t, 3)
	playFiles(t, sides, "1 put a 1; meet")
	give(t, sides[0], sides[2])
	playFiles(t, sides, "1 mv a b; 2 put a 2; 3 put a 3; meet; 2 carry a")
	give(t, sides[1], sides[2])
	playFiles(t, sides, "3 carry a")
	if old, renamed := sizesAt(t, sides[2], "a"), sizesAt(t, sides[2], "b"); old != "" || renamed != "23" {
		t.Errorf("a has %q and b %q, want nothing and 23", old, renamed)
	}
}

func TestLateEditOfAFileThatMayNotFollow(t *testing.T) {
	for name, config := range map[string]page.Config{
		"wider readers":                  {CheckReaders: func(_, _ string) error { return errors.New("refused") }},
		"its author may not write there": {MayCarry: func(_ *storage.Commit, to string) bool { return to != "-/files/b" }},
	} {
		t.Run(name, func(t *testing.T) {
			sides := newSides(t, 2)
			config.Store = sides[1].store
			sides[1].pages = page.NewService(config)
			playFiles(t, sides, "1 put a 1; meet; 1 mv a b; 2 put a 2; meet; 2 carry a")
			if old, renamed := sizesAt(t, sides[1], "a"), sizesAt(t, sides[1], "b"); old != "-2" || renamed != "1" {
				t.Errorf("a has %q and b %q, want -2 and 1", old, renamed)
			}
		})
	}
}
