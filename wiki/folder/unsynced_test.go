package folder_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/api"
)

func (s *shared) onlyHere() string {
	s.t.Helper()
	lines, err := s.sync.OnlyHere(s.t.Context(), "wait")
	s.must(err)
	return strings.Join(api.Map(lines, func(l api.OnlyHere) string { return fmt.Sprint(l.Names, " passes: ", l.Passes) }), "; ")
}

func (s *shared) awaitOnlyHere(want string) {
	s.t.Helper()
	s.await("what only the folder has", func() error {
		if got := s.onlyHere(); got != want {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
}

func TestOnlyHereHasWhatTheWikiLacks(t *testing.T) {
	t.Parallel()
	s := share(t, map[string]string{"A.md": "text\n", "Photos/b.png": "\x89PNG", ".hidden/c.md": "settings\n"})
	s.edit("FromWiki", "text\n")
	s.awaitFile("FromWiki.md", "text\n")
	s.awaitOnlyHere("")

	s.write("A.md", "caf\xe9\n")
	if got := s.onlyHere(); !strings.HasPrefix(got, "[A.md]") {
		t.Errorf("right after a change: got %q, want A.md", got)
	}
	s.awaitOnlyHere("[A.md] passes: false")
	s.write("A.md", "café\n")
	s.awaitOnlyHere("")
	s.awaitPage("A", "café\n")

	s.must(os.Rename(s.dir, s.dir+"-away"))
	s.awaitOnlyHere("[] passes: false")
	s.must(os.Rename(s.dir+"-away", s.dir))
	s.awaitOnlyHere("")
}
