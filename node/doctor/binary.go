package doctor

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/web"
)

// BinaryFindings says what this binary lacks if it was built without the libraries from npm, as by go install.
func BinaryFindings() []api.Finding { return libraryFindings(web.HasLibraries()) }

func libraryFindings(present bool) []api.Finding {
	if present {
		return nil
	}
	return []api.Finding{advise(api.LevelNote, "binary",
		"this binary has no visual editor, and shows diagrams and formulas as source, because it was built without npm, as by go install",
		"to get them, install npm, run  make build  in a clone of erwik, and use its bin/erwik")}
}
