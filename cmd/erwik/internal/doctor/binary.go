package doctor

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/web"
)

// BinaryFindings says what this binary lacks if it was built without the libraries from npm, as by go install.
func BinaryFindings() []api.Finding {
	writer, err := web.New("")
	if err != nil { // then no node starts
		return nil
	}
	return libraryFindings(writer.Asset("visual.js") != "") // a binary offers all of its libraries, or none
}

func libraryFindings(present bool) []api.Finding {
	if present {
		return nil
	}
	return []api.Finding{advise(api.LevelNote, "binary",
		"this binary has no visual editor, and shows diagrams and formulas as source, because it was built without npm, as by go install",
		"to get them, install npm, run  make build  in a clone of erwik, and use its bin/erwik; see docs/INSTALL.md")}
}
