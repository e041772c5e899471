// Package dokuwiki reads the folder "data" of a DokuWiki, and converts its markup.
//
// It takes the current pages, their revisions in the attic, and the media. Of the change logs it takes only times, user
// names and summaries, so no IP address is published. Namespaces become folders.
//
// Only Markdown goes through pandoc, whose versions read DokuWiki's own markup differently, even within code.
package dokuwiki

import (
	"compress/bzip2"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/erwik/erwik/internal/lib/lazyregexp"
	"github.com/erwik/erwik/wiki/importer/oldwiki"
	"github.com/erwik/erwik/wiki/page"
)

// Find returns the path of the folder "data": it is the top of files, lies there, or lies in its only folder.
func Find(files fs.FS) (dir string, found bool) {
	candidates := []string{".", "data"}
	top, _ := fs.ReadDir(files, ".") // whoever reads the files reports the error
	top = slices.DeleteFunc(top, func(e fs.DirEntry) bool { return isHidden(e.Name()) || e.Name() == "__MACOSX" })
	if len(top) == 1 {
		candidates = append(candidates, top[0].Name(), path.Join(top[0].Name(), "data"))
	}
	for _, dir := range candidates {
		if isData(files, dir) {
			return dir, true
		}
	}
	return "", false
}

func isHidden(name string) bool { return strings.HasPrefix(name, ".") }

func isData(files fs.FS, dir string) bool {
	has := func(name string) bool {
		info, err := fs.Stat(files, path.Join(dir, name))
		return err == nil && info.IsDir()
	}
	if !has("pages") || !has("meta") && !has("attic") && !has("media") && !hasConf(files, dir) {
		return false
	}
	lead := 0 // notebooks in Markdown have such folders, too
	_ = fs.WalkDir(files, path.Join(dir, "pages"), func(file string, _ fs.DirEntry, _ error) error {
		switch {
		case strings.HasSuffix(file, ".txt"):
			lead++
		case page.IsPageFile(file), strings.HasSuffix(file, ".html"), strings.HasSuffix(file, ".mdx"):
			lead--
		}
		return nil
	})
	return lead > 0
}

// confFiles are files by which DokuWiki's folder "conf" differs from that of another program.
var confFiles = []string{
	"dokuwiki.php", "local.php", "local.php.dist", "acl.auth.php", "users.auth.php", "plugins.local.php",
	"acronyms.conf", "interwiki.conf", "interwiki.local.conf", "smileys.conf", "wordblock.conf",
}

// hasConf reports whether the settings of a DokuWiki lie beside a folder.
func hasConf(files fs.FS, dir string) bool {
	return dir != "." && slices.ContainsFunc(confFiles, func(name string) bool {
		_, err := fs.Stat(files, path.Join(path.Dir(dir), "conf", name))
		return err == nil
	})
}

// reader reads the folder.
type reader struct {
	*site
	files fs.FS
	dir   string
	attic map[string][]archived // by the path of a page below "pages", without the ending
}

// archived is a file in the attic.
type archived struct {
	file string
	time int64
}

// Read adds the pages and media in the folder dir to a wiki. The folder conf has its settings, or does not exist.
func Read(ctx context.Context, files fs.FS, dir string, conf fs.FS, w *oldwiki.Wiki, progress func(done, total int)) error {
	r := &reader{site: newSite(w, readSettings(conf, w.Report.Warn)), files: files, dir: dir, attic: map[string][]archived{}}
	r.prefixes.read(conf, w.Report.Warn)
	w.Engine, w.Markup = "DokuWiki", r.site
	if r.settings.readsMarkdown() {
		w.Format = markdownFormat
	}
	if err := r.listAttic(); err != nil {
		return err
	}
	pages, err := r.list("pages")
	if err != nil {
		return err
	}
	for i, file := range pages {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err := r.addPage(file); err != nil {
			return err
		}
		progress(i+1, len(pages))
	}
	for _, stem := range slices.Sorted(maps.Keys(r.attic)) {
		w.Report.Skipped("deleted page", r.idOfFile(stem))
	}
	media, err := r.list("media")
	for _, file := range media {
		id := r.idOfFile(file)
		name := w.AddFile(path.Join(dir, "media", file), strings.Split(id, ":")...)
		r.add(r.media, id, name)
	}
	w.StartPage = r.find(r.pages, r.settings["start"])
	w.Closed = r.closed(conf)
	return err
}

// list returns the paths of the files below one of DokuWiki's folders, which may be missing.
func (r *reader) list(folder string) (files []string, err error) {
	top := path.Join(r.dir, folder)
	err = fs.WalkDir(r.files, top, func(file string, d fs.DirEntry, err error) error {
		switch {
		case file == top && errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return err
		case d.IsDir() && isHidden(d.Name()):
			return fs.SkipDir
		case d.IsDir(), isHidden(d.Name()), d.Name() == "_dummy":
		case !d.Type().IsRegular():
			r.wiki.Report.Skipped("link or special file", file)
		default:
			files = append(files, strings.TrimPrefix(file, top+"/"))
		}
		return nil
	})
	return files, err
}

var atticFile = lazyregexp.New(`^(.+)\.(\d{1,11})\.txt(?:\.gz|\.bz2)?$`)

func (r *reader) listAttic() error {
	files, err := r.list("attic")
	for _, file := range files {
		if found := atticFile.FindStringSubmatch(file); found != nil {
			time, _ := strconv.ParseInt(found[2], 10, 64) // the pattern has checked it
			r.attic[found[1]] = append(r.attic[found[1]], archived{path.Join(r.dir, "attic", file), time})
		}
	}
	return err
}

// safeLetter matches a character in the encoding "safe": its number less 32, in base 36.
var safeLetter = lazyregexp.New(`%[0-9a-z]{1,4}\]?`)

// idOfFile returns the ID of a page or of media, whose files may have percent signs for all but ASCII.
func (r *reader) idOfFile(file string) string {
	if r.settings["fnencode"] == "safe" {
		file = safeLetter.ReplaceAllStringFunc(file, func(written string) string {
			number, _ := strconv.ParseInt(strings.Trim(written, "%]"), 36, 32) // the pattern has checked it
			return string(rune(number + ' '))
		})
	} else if decoded, err := url.PathUnescape(file); err == nil && utf8.ValidString(decoded) {
		file = decoded
	}
	return strings.ReplaceAll(strings.ToValidUTF8(file, "_"), "/", ":")
}

// text reads a page, or as much of it as shows that it is too long.
func (r *reader) text(name string) (string, error) {
	file, err := r.files.Open(name)
	if err != nil {
		return "", err
	}
	defer file.Close()
	var plain io.Reader = file
	switch path.Ext(name) {
	case ".gz":
		if plain, err = gzip.NewReader(file); err != nil {
			return "", fmt.Errorf("read %s: %w", name, err)
		}
	case ".bz2":
		plain = bzip2.NewReader(file)
	}
	content, err := io.ReadAll(io.LimitReader(plain, maxFile+1))
	if err != nil {
		return "", fmt.Errorf("read %s: %w", name, err)
	}
	if len(content) > maxFile {
		return strings.Repeat("x", maxFile), nil
	}
	content, err = page.DecodeText(content)
	return string(content), err
}

// maxFile is the longest file that can hold a page, in bytes. UTF-16 takes two for a letter.
const maxFile = 2 * oldwiki.MaxSource
