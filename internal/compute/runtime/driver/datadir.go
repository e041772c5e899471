package driver

import (
	"bytes"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/compute/runtime/stray"
	"github.com/erwik/erwik/internal/compute/runtime/volume"
)

// Only one name of a mount can be real, and the other is a link. This file chooses the one that a program is likelier
// to copy, remove or rename. If it is wrong, [volume.Dir.Relink] follows the program.

// The limits of the search in a source, in bytes.
const (
	maxSearchedFile = 32 << 20
	maxSearched     = 128 << 20
	mentionLength   = 300
	maxMentions     = 1000
)

// layoutOf leaves in $DATA_DIR the folders that a program names there, and all files if it knows the variable.
// A link does for a file nearly all that the file would, which is not so for a folder.
func layoutOf(p *Program, source *stray.Folder) volume.Layout {
	mentions := p.mentionsOfDataDir(source)
	layout := volume.Layout{Mounts: p.Mounts, UsesDataDir: len(mentions) > 0}
	for _, mount := range p.Mounts {
		isFile := stray.NamesFile(mount)
		if info, err := os.Stat(volume.Dir(p.Volume).Path(mount)); err == nil {
			isFile = !info.IsDir()
		}
		whole := regexp.MustCompile(`^[^\pL\d_;|&\n]{1,12}` + regexp.QuoteMeta(path.Clean(mount)) + `/?($|[\s"'\x60;)])`)
		if isFile && layout.UsesDataDir || slices.ContainsFunc(mentions, whole.MatchString) {
			layout.Stay = append(layout.Stay, mount)
		}
	}
	return layout
}

// mentionsOfDataDir returns what follows the name of the variable in the settings and the source.
func (p *Program) mentionsOfDataDir(source *stray.Folder) (mentions []string) {
	search := func(text []byte) {
		for len(mentions) < maxMentions {
			_, rest, found := bytes.Cut(text, []byte(DataVariable))
			if !found {
				return
			}
			mentions, text = append(mentions, string(rest[:min(len(rest), mentionLength)])), rest
		}
	}
	settings := slices.AppendSeq(slices.Clone(p.Command), maps.Values(p.Env))
	for _, sidecar := range p.Sidecars {
		settings = append(settings, sidecar.Command...)
	}
	search([]byte(strings.Join(settings, "\n")))
	room := int64(maxSearched)
	for _, name := range slices.Sorted(maps.Keys(source.Before)) {
		if file := source.Before[name]; file.Kind&fs.ModeType == 0 && file.Size <= min(room, maxSearchedFile) {
			room -= file.Size
			text, _ := os.ReadFile(filepath.Join(source.Dir, name)) // the program meets the same failure
			search(text)
		}
	}
	return mentions
}
