package page

import (
	"strings"
	"time"

	"github.com/erwik/erwik/storage"
)

// IsNewFile reports whether a file was created under its name within some time, and has not been changed since.
func (s *Service) IsNewFile(name string, within time.Duration) (bool, error) {
	f, err := s.File(FileName(strings.TrimPrefix(name, FilesFolder)))
	if err != nil || !f.Live || len(f.Heads) > 1 || f.Shown.From != nil {
		return false, err
	}
	for _, h := range f.Shown.Parents {
		parent, err := s.byName.store.Commit(h)
		if err != nil || parent.Kind != storage.KindDelete {
			return false, err
		}
	}
	return s.clock().Sub(f.Shown.Committer.When()) < within, nil
}
