package doctor

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// KeyFindings reports a file node.key that was damaged or missing.
func KeyFindings(check storage.KeyCheck) []api.Finding {
	switch {
	case check.Failure != nil:
		return []api.Finding{{
			Level: api.LevelAct, About: "disk", Text: "this node would not start again as itself: " + check.Failure.Error(),
			Do: "do not stop it before you have a backup, which gets the key from memory:  erwik backup FILE  Then check the disk",
		}}
	case check.Mended:
		return []api.Finding{{
			Level: api.LevelNote, About: "disk", Text: "node.key was damaged or missing, and was written again from memory",
			Do: "check the disk",
		}}
	}
	return nil
}
