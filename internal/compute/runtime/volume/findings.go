package volume

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// Findings says that "all is well" does not cover volumes. Services write there, so a change cannot be told from damage.
func (f Folder) Findings() []api.Finding {
	services, err := f.List()
	if err != nil {
		return []api.Finding{{Level: api.LevelAct, About: "volumes", Text: "they cannot be listed: " + err.Error(), Do: "check the disk"}}
	}
	if len(services) == 0 {
		return nil
	}
	return []api.Finding{{
		Level: api.LevelNote, About: "volumes", Text: "not checked for damage, and on this disk only: " + words.List(services),
		Do: "keep several backups, and use the service's own check or a file system with checksums",
	}}
}
