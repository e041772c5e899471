package backup

import (
	"os"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/storage"
)

// This file reports the volumes of this host that the newest backup lacks. Unlike missing files, no other node has them.

// examination is what has been read from the backup of an entry.
type examination struct {
	of      Entry
	lacking []storage.BackupItem
}

// lackingVolumes returns those of the backup e. It asks the file, so that a restart forgets nothing.
func (s *Schedule) lackingVolumes(e Entry) []storage.BackupItem {
	if !e.Incomplete || s.cfg.LackingVolumes == nil {
		return nil
	}
	if s.examined.of.Time.Equal(e.Time) {
		return s.examined.lacking
	}
	file, err := os.Open(s.file(e))
	if err != nil { // the next step finds out whether it has vanished
		return nil
	}
	defer file.Close()
	lacking, err := s.cfg.LackingVolumes(file)
	if err != nil {
		s.cfg.Logger.Warn("read what a backup lacks", "file", file.Name(), "err", err)
		return nil
	}
	s.examined = examination{e, lacking}
	return lacking
}

// describeVolumes names the services of the items in lacking, each with its reason.
func describeVolumes(lacking []storage.BackupItem) string {
	describe := func(item storage.BackupItem) string { return strings.Join(item.Names, ", ") + " (" + item.Why + ")" }
	return strings.Join(api.Map(lacking, describe), "; ")
}
