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
	if dir, count := f.Packed(); count > 0 {
		all = append(all, api.Finding{
			Level: api.LevelNote, About: "volumes", Text: words.Count(count, "volume") + " of a backup could not be unpacked here",
			Do: "unpack the tar archives in " + dir + " in the folder volumes of a host, or delete them",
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

// Packed returns the folder in which a restore has left the volumes that it could not unpack, and their number.
func (f Folder) Packed() (dir string, count int) {
	dir = f.Path(restoredName)
	packed, _ := os.ReadDir(dir) // most nodes never had that folder
	return dir, len(packed)
}
