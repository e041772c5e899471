package folder_test

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/erwik/erwik/wiki/page"
)

func (s *shared) awaitVersions(name page.Name, want ...string) {
	s.t.Helper()
	s.await("the versions", func() error {
		p, err := s.pages.Page(s.t.Context(), name)
		if err != nil {
			return err
		}
		var got []string
		for _, v := range p.Versions {
			got = append(got, string(v.Text))
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			return fmt.Errorf("%s has %q, want %q", name, got, want)
		}
		return nil
	})
}

// TestRenameOfAConflict: all versions move, and the file goes on with its own.
func TestRenameOfAConflict(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"a.md": "the door is green\n"})
	s.awaitPage("a", "the door is green\n")
	s.close()
	s.write("a.md", "the door is red\n")
	s.edit("a", "the door is blue\n")
	s.open()
	s.awaitVersions("a", "the door is blue\n", "the door is red\n")
	s.awaitRest()
	old, err := s.pages.Page(t.Context(), "a")
	s.must(err)

	s.must(os.Rename(s.path("a.md"), s.path("b.md")))
	s.awaitVersions("b", "the door is blue\n", "the door is red\n")
	s.awaitRest()
	s.awaitFile("a.md", "")
	s.awaitFile("b.md", "the door is red\n")
	for _, head := range old.Heads { // comments go by these
		if place, err := s.pages.Resolve(head); err != nil || !slices.Equal(place.Names, []page.Name{"b"}) {
			t.Errorf("the page is at %q, %v; want only b", place.Names, err)
		}
	}
	s.write("b.md", "the door is dark red\n")
	s.awaitVersions("b", "the door is blue\n", "the door is dark red\n")
}
