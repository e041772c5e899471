package web

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"fmt"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/tdewolff/minify/v2"
	"github.com/tdewolff/minify/v2/js"

	"github.com/erwik/erwik/internal/lib/i18n"
)

//go:embed assets
var assets embed.FS

// Static is below which path the style sheet and its like are served.
const Static = "/-/static/"

// asset is a file as it is served. It is made at its first request.
type asset func() (*assetBody, error)

type assetBody struct{ plain, packed []byte } // packed by gzip

// partsOf returns the files that are served as one under a name, since each request costs a round trip.
// A first view fetches all but those of the editor and forms.js, also for offline use, and that view must fit a slow line.
func partsOf(file string) []string {
	switch file {
	case "writing.js":
		return []string{"form.js", "places.js", "source.js", "switch.js", "keep.js", "upload.js", "clipboard.js", "paste.js", file}
	case "wiki.js":
		return []string{
			"messages.js", "focus.js", "drafts.js", "dom.js", "times.js", "controls.js", "stream.js", "tasks.js", file, "search.js",
			"offline.js", "tree.js", "arrange.js", "favourites.js", "reading.js", "drawings.js", "login.js", "mentions.js", "figures.js", "team.js",
			"unsent.js", "comments.js",
		}
	case "style.css":
		return []string{file, "comments.css", "access.css"}
	case "editor.css":
		return append(partsOf("style.css"), file)
	case "draw.js":
		return []string{"drawfile.js", "drawcopy.js", file}
	case "propertyform.js", "tableform.js":
		return []string{"formparts.js", file}
	case "fileform.js":
		return []string{"transfer.js", file}
	case "forms.js":
		return []string{"progress.js", "picker.js", file}
	case "editor.js":
		return append(partsOf("writing.js"),
			"complete.js", "offers.js", "tools.js", "blocks.js", "preview.js", "save.js", "news.js", "choose.js", "naming.js",
			"threads.js", "dialog.js", "due.js", "openforms.js", "join.js", "transfer.js", "sendfile.js", file)
	}
	return []string{file}
}

// addAssets gives each file of the folder assets an address, which changes with its bytes.
func (w *Writer) addAssets() error {
	files, err := assets.ReadDir("assets")
	if err != nil {
		return err
	}
	version, err := i18n.ScriptsVersion()
	if err != nil {
		return err
	}
	for _, entry := range files {
		file := entry.Name()
		source, err := readParts(file)
		if err != nil {
			return err
		}
		if file == "frame.js" { // its frame can load nothing
			file, source = "frame.html", fmt.Appendf(nil, "<!doctype html><title>Diagrams</title><body><script>%s</script>", source)
		}
		if !slices.Contains(partsOf(file), "messages.js") {
			w.addresses[file] = w.addAsset(file, source)
			continue
		}
		for _, lang := range append(i18n.Languages(), i18n.Pseudo) {
			w.addresses[translatedFile(lang, file)] = w.addTranslatedScript(file, source, lang, version)
		}
		w.addresses[file] = w.addresses[translatedFile(i18n.English, file)]
	}
	return nil
}

// translatedFile is the key among the addresses of a script that has the messages of a language.
func translatedFile(lang i18n.Language, file string) string { return lang.Tag() + "/" + file }

func readParts(file string) (source []byte, err error) {
	for _, part := range partsOf(file) {
		text, err := assets.ReadFile("assets/" + part)
		if err != nil {
			return nil, fmt.Errorf("read asset: %w", err)
		}
		source = append(source, text...)
	}
	return source, nil
}

func (w *Writer) addAsset(file string, source []byte) (address string) {
	name := fmt.Sprintf("%.6x/%s", sha256.Sum256(source), file)
	w.assets[name] = sync.OnceValues(func() (*assetBody, error) { return prepareAsset(file, source) })
	return Static + name
}

// addTranslatedScript is addAsset for a script that needs the catalogue of lang before it. That is read at the first
// request, because reading all would delay each start. So in the address, the version of the catalogues stands for it.
func (w *Writer) addTranslatedScript(file string, source []byte, lang i18n.Language, version string) (address string) {
	const layout = "'use strict';\nconst catalogue = %s;\n%s" // the directive counts only at the top
	sum := sha256.New()
	fmt.Fprintf(sum, "%q %q %q", layout, lang, version)
	sum.Write(source)
	name := fmt.Sprintf("%.6x/%s", sum.Sum(nil), file)
	w.assets[name] = sync.OnceValues(func() (*assetBody, error) {
		messages, err := lang.ScriptMessages()
		if err != nil {
			return nil, err
		}
		return prepareAsset(file, fmt.Appendf(nil, layout, messages, source))
	})
	return Static + name
}

// styleComment is exact for the wiki's own style sheets, whose strings have no such signs.
var styleComment = regexp.MustCompile(`(?s)/\*.*?\*/`)

// prepareAsset minifies a script, drops the comments of a style sheet, and compresses any file.
func prepareAsset(file string, source []byte) (*assetBody, error) {
	if path.Ext(file) == ".css" {
		source = styleComment.ReplaceAll(source, nil)
	}
	if path.Ext(file) == ".js" {
		var small bytes.Buffer
		if err := js.Minify(minify.New(), &small, bytes.NewReader(source), nil); err != nil {
			return nil, fmt.Errorf("minify %s: %w", file, err)
		}
		source = small.Bytes()
	}
	var packed bytes.Buffer
	pack, _ := gzip.NewWriterLevel(&packed, gzip.BestCompression) // the level is valid, and a buffer takes everything
	_, _ = pack.Write(source)
	_ = pack.Close()
	return &assetBody{source, packed.Bytes()}, nil
}

// Asset returns the address of a file such as "icon.svg".
func (w *Writer) Asset(file string) string { return w.addresses[file] }

// ServeHTTP serves the assets, whose addresses change with their bytes.
func (w *Writer) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	load, ok := w.assets[strings.TrimPrefix(r.URL.Path, Static)]
	if !ok {
		w.serveLibrary(rw, r)
		return
	}
	a, err := load()
	if err != nil {
		http.Error(rw, err.Error(), http.StatusInternalServerError)
		return
	}
	setAssetHeaders(rw.Header(), r, path.Base(r.URL.Path))
	body := a.plain
	if AcceptsGzip(r) {
		body = a.packed
	}
	rw.Header().Set("Content-Length", strconv.Itoa(len(body)))
	if r.Method == http.MethodHead {
		return
	}
	// A failed write means that the client has left.
	_, _ = rw.Write(body)
}

// AcceptsGzip reports whether the client can read an answer that is packed by gzip.
func AcceptsGzip(r *http.Request) bool {
	for coding := range strings.SplitSeq(strings.ToLower(r.Header.Get("Accept-Encoding")), ",") {
		name, weight, _ := strings.Cut(strings.ReplaceAll(coding, " ", ""), ";")
		if name == "gzip" {
			q, err := strconv.ParseFloat(strings.TrimPrefix(weight, "q="), 64)
			return err != nil || q > 0
		}
	}
	return false
}
