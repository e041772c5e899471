package volume

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/erwik/erwik/storage/datadir"
)

const (
	// releasesName is the file that lists the release steps. It lies in the volume, so that every copy of the data
	// tells which steps it has seen.
	releasesName = OwnPrefix + "releases"
	// maxReleases bounds that list. Only the current and the previous version can start.
	maxReleases = 100
)

// Release is a release step that has run to its end.
type Release struct {
	ID      string `json:"id"`
	Failure string `json:"failure,omitempty"`
}

// Releases returns the last release steps, oldest first.
func (d Dir) Releases() (all []Release, err error) {
	text, err := os.ReadFile(d.Path(releasesName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, &all); err != nil {
		return nil, fmt.Errorf("%s in the volume is damaged; delete it, and the release step runs again: %w", releasesName, err)
	}
	return all, nil
}

// NoteRelease adds a release step. It forgets earlier failures, or a commit that fails again and again would push
// out the step of the version that serves.
func (d Dir) NoteRelease(r Release) error {
	all, err := d.Releases()
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(r Release) bool { return r.Failure != "" })
	all = append(all, r)
	text, err := json.Marshal(all[max(0, len(all)-maxReleases):])
	if err != nil {
		return err
	}
	return datadir.WriteFile(nil, string(d), releasesName, text)
}
