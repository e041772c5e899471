package inventory

import (
	"errors"
	"os"
	"path"
	"path/filepath"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/importer/filetree"
	"github.com/erwik/erwik/wiki/importer/mdtext"
	"github.com/erwik/erwik/wiki/importer/report"
	"github.com/erwik/erwik/wiki/page"
)

// Some files are imported only if a page uses them: those in hidden folders, those in the static folder of a
// site, and those around a single file.

// maxStaticDepth is how far above the source the static folder of its site may be.
const maxStaticDepth = 3

// staticFolders are where site generators keep the files that pages link from "/".
var staticFolders = []string{"static", "website/static", "public", ".vuepress/public", "assets"}

var (
	// mayLinkToOptional matches the texts that may link to a picture, or to an optional file.
	mayLinkToOptional = lazyregexp.New(`\.(?i:` + mdtext.MediaEndings + `|attachments|assets|gitbook)`)
	// uploads matches the hidden folders in which wikis and editors keep attachments of any type.
	uploads = lazyregexp.New(`(?i)(^|/)\.(attachments|assets|gitbook/assets)(\.\d+)?/`)
	// discarded matches the folders of editors for deleted files and old versions.
	discarded = lazyregexp.New(`(^|/)\.(trash|stversions)/`)
	// leadingDots matches what hides the parts of a path.
	leadingDots = lazyregexp.New(`(^|/)\.+`)
)

// optionalFiles has the files that are imported only if a page uses them.
type optionalFiles struct {
	hidden  []string          // in the order of the source
	unused  map[string]string // hidden files, by their paths in NFC and by their last parts
	static  []*filetree.Tree  // beside the source; opened at first use
	looked  bool              // for static folders
	outside map[string]outsideFile
	taken   report.Group // outside the source
	closed  bool         // the list of files is final
}

// outsideFile is a file in a static folder beside the source.
type outsideFile struct {
	tree *filetree.Tree
	name string
}

func newOptionalFiles() optionalFiles {
	return optionalFiles{unused: map[string]string{}, outside: map[string]outsideFile{}, taken: report.Group{Reason: "beside the source"}}
}

func (r *optionalFiles) addHidden(file string) {
	r.hidden = append(r.hidden, file)
	if !mdtext.IsMedia(file) && !uploads.MatchString(file) || discarded.MatchString(file) || page.IsPageFile(file) {
		return
	}
	key := norm.NFC.String(file)
	r.unused[key] = file
	if r.unused["/"+path.Base(key)] == "" {
		r.unused["/"+path.Base(key)] = file
	}
}

// Close releases the static folders.
func (r *optionalFiles) Close() (err error) {
	for _, t := range r.static {
		err = errors.Join(err, t.Close())
	}
	return err
}

// Include returns the optional file that a link means, or "". It adds the file to the import.
func (inv *Inventory) Include(from, target string, wiki bool) (file string) {
	paths := mdtext.CandidatePaths(from, target)
	for _, p := range paths {
		if file := inv.optional.unused[p]; file != "" {
			return inv.take(file, leadingDots.ReplaceAllString(file, "$1"))
		}
	}
	if file := inv.optional.unused["/"+paths[len(paths)-1]]; file != "" && wiki {
		return inv.take(file, leadingDots.ReplaceAllString(file, "$1"))
	}
	if inv.tree == nil || !mdtext.IsMedia(target) {
		return ""
	}
	if file := paths[0]; inv.tree.Only != "" && inv.tree.HasFile(file) {
		return inv.take(file, leadingDots.ReplaceAllString(file, "$1"))
	}
	return inv.includeStatic(target)
}

// includeStatic finds a file in the static folder of the site, which may lie in the source or beside it.
func (inv *Inventory) includeStatic(target string) (file string) {
	name, rooted := strings.CutPrefix(target, "/")
	if _, below, found := strings.Cut(target, "/static/"); found && !rooted { // "../static/" or "@site/static/"
		name, rooted = below, true
	}
	if !rooted {
		return ""
	}
	name = path.Clean(name)
	for _, dir := range staticFolders {
		file := dir + "/" + name
		if inv.byFile[file] != "" {
			return file
		}
		if inv.optional.unused[file] != "" {
			return inv.take(inv.optional.unused[file], name)
		}
	}
	for _, t := range inv.staticTrees() {
		if t.HasFile(name) {
			file := path.Join(t.Dir, name)
			inv.optional.outside[file] = outsideFile{t, name}
			return inv.take(file, name)
		}
	}
	return ""
}

// staticTrees opens the static folders above the source, the nearest first, up to the top of its repository.
// Their dir is relative to the source.
func (inv *Inventory) staticTrees() []*filetree.Tree {
	r := &inv.optional
	if r.looked || inv.tree.Dir == "" {
		return r.static
	}
	r.looked = true
	top := secret.Resolve(inv.tree.Dir)
	for depth := range maxStaticDepth + 1 {
		up := strings.Repeat("../", depth)
		for _, name := range staticFolders {
			dir := filepath.Join(top, up, name)
			if real, err := filepath.EvalSymlinks(dir); err != nil || real != dir { // a link could lead anywhere
				continue
			}
			if t, err := filetree.OpenDirectory(dir); err == nil {
				t.Dir = up + name
				r.static = append(r.static, t)
			}
		}
		if _, err := os.Lstat(filepath.Join(top, up, ".git")); err == nil {
			break
		}
	}
	return r.static
}

// take adds an optional file under a visible path. It returns the file, or "" if that is refused or excluded.
func (inv *Inventory) take(file, visible string) string {
	if inv.exclusionOf(file) != nil {
		return ""
	}
	key := norm.NFC.String(file)
	if name, seen := inv.byFile[key]; seen || inv.optional.closed {
		if name == "" {
			return ""
		}
		return file
	}
	name, err := page.FileNameOfDisk(visible)
	if err != nil || inv.targets[strings.ToLower(inv.Place(string(name)))] {
		name, err = page.FileNameOfDisk(file) // with %2E for its dots
	}
	if err == nil {
		err = inv.CheckPlace(file)
	}
	if err != nil {
		inv.byFile[key] = ""
		inv.Report.Refuse(file, err)
		return ""
	}
	s := Item{Name: inv.Place(string(name)), File: file}
	inv.Files = append(inv.Files, s)
	inv.moved[key] = true
	inv.note(s, true)
	if strings.HasPrefix(file, "../") {
		inv.optional.taken.Add(file)
	}
	return file
}

// hiddenGroup counts the hidden files that no page uses.
func (inv *Inventory) hiddenGroup() report.Group {
	g := report.Group{Reason: "hidden"}
	for _, file := range inv.optional.hidden {
		if _, used := inv.byFile[norm.NFC.String(file)]; !used {
			g.Add(file)
		}
	}
	return g
}
