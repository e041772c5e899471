package stray

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
)

// maxEntries bounds one walk. It is twice what a source may have.
const maxEntries = 100_000

// Folder is the working directory of a process, as it was before the start. It is safe for concurrent use,
// and can be stored as JSON.
type Folder struct {
	Dir     string
	Mounts  []string
	Before  map[string]stamp
	HasCode map[string]bool // by folder, at any depth
}

// stamp tells the versions of a file apart.
type stamp struct {
	Kind           fs.FileMode
	Size, Modified int64
}

// Snapshot remembers what a folder holds, apart from the mounts that are in it and not behind links.
func Snapshot(dir string, mounts ...string) *Folder {
	f := &Folder{Dir: dir, Mounts: mounts, Before: list(dir, mounts), HasCode: map[string]bool{".": true}}
	for name := range f.Before {
		for above := path.Dir(name); isCode(name) && !f.HasCode[above]; above = path.Dir(above) {
			f.HasCode[above] = true
		}
	}
	return f
}

// list follows no link, and skips what vanishes meanwhile.
func list(dir string, mounts []string) map[string]stamp {
	all := make(map[string]stamp)
	fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return nil
		case len(all) >= maxEntries:
			return fs.SkipAll
		case entry.IsDir() && (isDisposable(entry.Name()) || Covered(mounts, name)):
			return fs.SkipDir
		case Covered(mounts, name):
			return nil
		}
		if info, err := entry.Info(); err == nil {
			all[name] = stamp{entry.Type(), info.Size(), info.ModTime().UnixNano()}
		}
		return nil
	})
	return all
}

func isCode(name string) bool {
	const extensions = ".js .mjs .cjs .jsx .ts .tsx .py .go .rs .c .rb .php .sh .sql .prisma .html .css .ejs .pug .tmpl"
	return slices.Contains(strings.Fields(extensions), path.Ext(name))
}

// isAsset reports whether a file lies among those for browsers. Programs make such files anew at each start, and some
// fail when they list the folder and meet a link to a file that is not there yet.
func isAsset(name string) bool {
	top, _, _ := strings.Cut(name, "/")
	return slices.Contains([]string{"assets", "public", "static"}, top)
}

// Files returns those that are new or changed, in the order of their paths.
func (f *Folder) Files() (files []File) {
	now := list(f.Dir, f.Mounts)
	for _, name := range slices.Sorted(maps.Keys(now)) {
		if now[name].Kind.IsRegular() && now[name] != f.Before[name] {
			files = append(files, File{Path: name, Mount: f.mountFor(name)})
		}
	}
	return files
}

// mountFor prefers the topmost folder that the program has made, then the file's own folder, then the file.
func (f *Folder) mountFor(name string) string {
	var made string
	for at := name; at != "."; at = path.Dir(at) {
		was, existed := f.Before[at]
		if was.Kind == fs.ModeSymlink { // the program has replaced a mount
			return ""
		}
		if !existed && at != name {
			made = at
		}
	}
	switch {
	case made != "" && NamesFile(made):
		return made + "/"
	case made != "":
		return made
	case !f.HasCode[path.Dir(name)]:
		return path.Dir(name)
	}
	for _, suffix := range Journals() {
		name = strings.TrimSuffix(name, suffix)
	}
	if _, existed := f.Before[name]; existed || NamesFile(name) && !isAsset(name) {
		return name
	}
	return ""
}
