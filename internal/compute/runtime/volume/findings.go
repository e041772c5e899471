package volume

import (
	"os"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// Findings says that "all is well" does not cover volumes. Services write there, so a change cannot be told from damage.
func (f Folder) Findings() (all []api.Finding) {
	services, err := f.List()
	if err != nil {
		return []api.Finding{{Level: api.LevelAct, About: "volumes", Text: "they cannot be listed: " + err.Error(), Do: "check the disk"}}
	}
	if packed, _ := os.ReadDir(f.Path(restoredName)); len(packed) > 0 {
		all = append(all, api.Finding{
			Level: api.LevelNote, About: "volumes", Text: words.Count(len(packed), "volume") + " of a backup could not be unpacked here",
			Do: "unpack the tar archives in " + f.Path(restoredName) + " in the folder volumes of a host, or delete them",
		})
	}
	if len(services) == 0 {
		return all
	}
	return append(all, api.Finding{
		Level: api.LevelNote, About: "volumes", Text: "not checked for damage, and on this disk only: " + words.List(services),
		Do: "keep several backups, and use the service's own check or a file system with checksums",
	})
}
