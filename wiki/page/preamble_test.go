package page

import (
	"slices"
	"strings"
	"testing"

	"github.com/erwik/erwik/internal/authz"
)

// openTeam lets more people write the files in Team than any page.
type openTeam struct{}

func (openTeam) Widens(_, to string) bool { return authz.Contains("Team", to) }

func TestOf(t *testing.T) {
	for _, c := range []struct {
		name, folders, want string
		writers             authz.Writers
	}{
		{"the nearest without rules", ",Team/", "Team/", nil},
		{"one that fewer can write", ",Team/", "", openTeam{}},
		{"the only one", "Team/", "Team/", openTeam{}},
		{"the one beside the page", ",Team/Rules/", "Team/Rules/", openTeam{}},
	} {
		fileIn := func(folder string) string { return FilesFolder + folder + PreambleName }
		exists := func(file string) bool {
			return slices.ContainsFunc(strings.Split(c.folders, ","), func(folder string) bool { return file == fileIn(folder) })
		}
		if got := PreambleOf("Team/Rules/Paying", exists, c.writers); got != fileIn(c.want) {
			t.Errorf("%s: got %q", c.name, got)
		}
	}
}
