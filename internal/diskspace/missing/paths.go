package missing

import (
	"slices"

	"github.com/erwik/erwik/storage"
)

// Paths returns those of at most limit files of which a revision lacks chunks, the newest first.
func Paths(store *storage.Store, limit int) (paths []string, err error) {
	err = Each(store, func(file File) (bool, error) {
		path, _, err := file.Lookup(store)
		if path != "" && !slices.Contains(paths, path) {
			paths = append(paths, path)
		}
		return len(paths) < limit, err
	})
	return paths, err
}
