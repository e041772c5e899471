package driver

import (
	"bytes"
	"io/fs"
	"iter"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/services/runtime/bundle"
	"github.com/erwik/erwik/services/runtime/stray"
	"github.com/erwik/erwik/services/runtime/volume"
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

// Layout has [api.LayoutWorkDir] or [api.LayoutDataDir] for each mount of a process, by its cleaned path.
type Layout map[string]string

// String returns a list such as "app.db=data-dir, uploads=workdir".
func (l Layout) String() string {
	return strings.Join(api.Map(slices.Sorted(maps.Keys(l)), func(mount string) string { return mount + "=" + l[mount] }), ", ")
}

// FindLayout returns the layout with which p would start: that of p.Layout, and a guess for all other mounts.
// It unpacks the artifact into p.Dir, and only reads p.Volume, which need not exist.
func FindLayout(p *Program) (Layout, error) {
	if err := bundle.UnpackWhole(p.Artifact, p.Dir); err != nil {
		return nil, err
	}
	stay := layoutOf(p, stray.Snapshot(p.Dir, p.Mounts...)).Stay
	found := make(Layout)
	for _, mount := range p.Mounts {
		found[path.Clean(mount)] = api.LayoutWorkDir
		if slices.Contains(stay, mount) {
			found[path.Clean(mount)] = api.LayoutDataDir
		}
	}
	return found, nil
}

// layoutOf follows p.Layout. Of the mounts that this lacks, it leaves in $DATA_DIR the folders that a program names
// there, and all files if it knows the variable. A link does for a file nearly all that the file would, which is not so
// for a folder.
func layoutOf(p *Program, source *stray.Folder) volume.Layout {
	mentions := p.mentionsOfVolume(source)
	layout := volume.Layout{Mounts: p.Mounts, UsesDataDir: len(mentions) > 0}
	for _, mount := range p.Mounts {
		whole := regexp.MustCompile(`^[^\pL\d_;|&\n]{1,12}` + regexp.QuoteMeta(path.Clean(mount)) + `/?($|[\s"'\x60;)])`)
		stays := len(mentions) > 0 && p.isFile(mount, source) || slices.ContainsFunc(mentions, whole.MatchString)
		if place, isStored := p.Layout[path.Clean(mount)]; isStored {
			stays = place == api.LayoutDataDir
		}
		if stays {
			layout.Stay, layout.UsesDataDir = append(layout.Stay, mount), true
		}
	}
	return layout
}

// isFile judges mount by what the volume has, or else the source, or else by its name.
func (p *Program) isFile(mount string, source *stray.Folder) bool {
	for _, dir := range []string{p.Volume, source.Dir} {
		if info, err := os.Stat(filepath.Join(dir, mount)); err == nil {
			return !info.IsDir()
		}
	}
	return stray.NamesFile(mount)
}

// mentionsOfVolume is mentionsOfDataDir for the places in which that variable means the volume. Prose counts only
// without a stored layout, so that such a version starts as it does with release 0.6.0.
func (p *Program) mentionsOfVolume(source *stray.Folder) []string {
	own, isSet := p.Env[DataVariable]
	switch {
	case !isSet || p.variables("", p.Volume)[DataVariable] == p.Volume:
		return p.mentionsOfDataDir(source, p.Layout == nil)
	case own == "":
		own = strings.Join(slices.Collect(maps.Values(p.Env)), "\n")
	}
	return appendMentions(nil, []byte(own), true)
}

// mentionsOfDataDir returns what follows the name of the variable in the settings and the source. withProse adds
// documents and lines of comment.
func (p *Program) mentionsOfDataDir(source *stray.Folder, withProse bool) []string {
	mentions := appendMentions(nil, p.settingsText(), true)
	for text := range textsOf(source, withProse) {
		mentions = appendMentions(mentions, text, withProse)
	}
	return mentions
}

// namesDataDir reports whether the settings or the source name the variable in any capitals, because libraries fill a
// field data_dir from it.
func (p *Program) namesDataDir(source *stray.Folder) bool {
	names := func(text []byte) bool { return bytes.Contains(bytes.ToUpper(text), []byte(DataVariable)) }
	for text := range textsOf(source, true) {
		if names(text) {
			return true
		}
	}
	return names(p.settingsText())
}

// settingsText returns the commands and the values of the variables, one on a line.
func (p *Program) settingsText() []byte {
	settings := slices.AppendSeq(slices.Clone(p.Command), maps.Values(p.Env))
	for _, sidecar := range p.Sidecars {
		settings = append(settings, sidecar.Command...)
	}
	return []byte(strings.Join(settings, "\n"))
}

// textsOf yields the content of the files of source, within the limits of a search. withProse adds documents.
func textsOf(source *stray.Folder, withProse bool) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		room := int64(maxSearched)
		for _, name := range slices.Sorted(maps.Keys(source.Before)) {
			file := source.Before[name]
			if file.Kind&fs.ModeType != 0 || file.Size > min(room, maxSearchedFile) || !withProse && documentName.MatchString(name) {
				continue
			}
			room -= file.Size
			text, _ := os.ReadFile(filepath.Join(source.Dir, name)) // the program meets the same failure
			if !yield(text) {
				return
			}
		}
	}
}

var (
	// documentName matches the paths of files that only people read.
	documentName = regexp.MustCompile(`(?i:\.(md|mdx|markdown|rst|txt|adoc|asciidoc|org|rdoc|textile|tex|html?|pdf|example|sample)$)` +
		`|(^|/)((?i:readme|changelog|licen[cs]e)|CHANGES|CONTRIBUTING|COPYING|FAQ|HISTORY|INSTALL|NEWS|NOTES|NOTICE|TODO)$`)
	// commentStart matches the beginning of a line of comment.
	commentStart = regexp.MustCompile(`^\s*(#+\s|#$|//|/\*|\* |""")`)
)

// appendMentions adds to mentions what follows each DATA_DIR in text, unless that is in a line of comment and
// withComments is false.
func appendMentions(mentions []string, text []byte, withComments bool) []string {
	for inComment, isFirst := false, true; len(mentions) < maxMentions; isFirst = false {
		before, rest, found := bytes.Cut(text, []byte(DataVariable))
		if !found {
			break
		}
		if lineEnd := bytes.LastIndexByte(before, '\n'); lineEnd >= 0 || isFirst {
			inComment = commentStart.Match(before[lineEnd+1:])
		}
		if withComments || !inComment {
			mentions = append(mentions, string(rest[:min(len(rest), mentionLength)]))
		}
		text = rest
	}
	return mentions
}
