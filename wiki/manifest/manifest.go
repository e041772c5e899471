// Package manifest defines and reads the hidden file that says what the files of an export were in their wiki.
//
// Anybody may have written a manifest. [Read] guarantees that each entry has a valid name, and a path within the
// folder that is not hidden. It says nothing about the content of a file, or about who may import it.
package manifest

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"github.com/erwik/erwik/internal/lib/textfile"
	"github.com/erwik/erwik/wiki/page"
)

// Read returns the manifest of a folder. It is empty if the folder has none.
func Read(folder fs.FS) (Manifest, error) {
	m, err := read(folder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Manifest{}, fmt.Errorf("the manifest %s cannot be read: %w", File, err)
	}
	return m, nil
}

func read(folder fs.FS) (Manifest, error) {
	info, err := fs.Lstat(folder, File)
	if err != nil {
		return Manifest{}, err
	}
	if !info.Mode().IsRegular() || info.Size() > MaxSize {
		return Manifest{}, fmt.Errorf("it is not a file of at most %d bytes", MaxSize)
	}
	file, err := folder.Open(File)
	if err != nil {
		return Manifest{}, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, MaxSize))
	if err != nil {
		return Manifest{}, err
	}
	return Parse(text)
}

// Parse reads the content of a manifest's file.
func Parse(text []byte) (Manifest, error) {
	text, err := textfile.Decode(text)
	if err != nil {
		return Manifest{}, err
	}
	var v Versioned
	if err := json.Unmarshal(text, &v); err != nil {
		return Manifest{}, err
	}
	if v.Format != Version {
		return Manifest{}, fmt.Errorf("it has format %d, and this release reads %d", v.Format, Version)
	}
	listed := map[string]bool{}
	for _, e := range v.Entries {
		if listed[e.Path] {
			return Manifest{}, fmt.Errorf("it lists %.200q twice", e.Path)
		}
		listed[e.Path] = true
		if err := check(e); err != nil {
			return Manifest{}, fmt.Errorf("entry %.200q: %w", e.Path, err)
		}
	}
	return v.Manifest, nil
}

func check(e Entry) (err error) {
	switch {
	case !fs.ValidPath(e.Path) || strings.ContainsAny(e.Path, `\:`):
		err = errors.New("its path is not within the folder")
	case strings.Contains("/"+e.Path, "/."):
		err = errors.New("its file is hidden")
	case e.Kind == Page && page.IsPageFile(e.Path):
		_, err = page.ParseName(e.Name)
	case e.Kind == Attachment && !page.IsPageFile(e.Path):
		_, err = page.ParseFileName(e.Name)
	default:
		err = fmt.Errorf("its kind %.20q does not fit its ending", e.Kind)
	}
	return err
}
