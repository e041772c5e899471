package dokuwiki

import (
	"github.com/erwik/erwik/wiki/importer/inventory"
)

// Exclusion keeps the DokuWikis that lie among the files of another source out of an import.
func Exclusion(files []string) inventory.Exclusion {
	return inventory.Exclusion{
		Matches: FindInstallations(files).Holds,
		Reason:  "part of a DokuWiki",
		Warning: "the source holds a DokuWiki, which is left out, since it has passwords and " +
			"IP addresses. To get its pages, import its folder data by itself",
	}
}
