// Package catalog holds the files of the translations.
//
// A program embeds all of them. A changed translation would thus link nearly every test binary anew, and void its
// cached results. So `make test` builds the unit tests with the tag catalogdir, and they read the translations from
// the source folder: Go then repeats only the tests that have opened the changed file.
package catalog

import (
	"errors"
	"io/fs"
	"os"
)

// dir is where the files are that are not embedded. The linker sets it, with -X.
var dir string

// Read returns a file such as "de/pages.json".
//
// Its importers compile to the same code with and without the tag, so that tests share their build cache with the
// program. Inlining would end that.
//
//go:noinline
func Read(name string) ([]byte, error) {
	data, err := embedded.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) && dir != "" {
		return fs.ReadFile(os.DirFS(dir), name)
	}
	return data, err
}
