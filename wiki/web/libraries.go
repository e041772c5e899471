package web

import (
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"path"
	"slices"
	"strings"
)

//go:embed libs
var libraries embed.FS

// libraryNames are the files of make web-libs, besides the parts of Mermaid. All share a folder, because the
// style sheet names the font, and mermaid.json the parts.
var libraryNames = []string{"mermaid.js", "mermaid.json", "temml.min.js", "mhchem.min.js", "texvc.js", "Temml-Local.css", "Temml.woff2", "visual.js", "together.js", "excalidraw.html"}

// HasLibraries reports whether the binary was built with the visual editor, Excalidraw, diagrams and formulas. It has all, or none.
func HasLibraries() bool {
	w := Writer{addresses: map[string]string{}}
	w.addLibraries()
	return len(w.addresses) > 0
}

// addLibraries gives addresses to the libraries that the binary has. They stay in it, compressed.
func (w *Writer) addLibraries() {
	names := slices.Clone(libraryNames)
	parts, _ := fs.Glob(libraries, "libs/mermaid-*.gz") // the pattern is valid
	for _, part := range parts {
		names = append(names, strings.TrimSuffix(path.Base(part), ".gz"))
	}
	sum := sha256.New()
	for _, name := range names {
		file, err := libraries.Open("libs/" + name + ".gz")
		if err != nil {
			return
		}
		_, _ = file.(io.Seeker).Seek(-8, io.SeekEnd) // gzip ends in a checksum and the length
		_, _ = io.CopyN(sum, file, 8)
	}
	for _, name := range names {
		w.addresses[name] = fmt.Sprintf("%s%.6x/%s", Static, sum.Sum(nil), name)
	}
}

func (w *Writer) serveLibrary(rw http.ResponseWriter, r *http.Request) {
	name := path.Base(r.URL.Path)
	var body io.Reader
	body, err := libraries.Open("libs/" + name + ".gz")
	if err == nil && !AcceptsGzip(r) {
		body, err = gzip.NewReader(body)
	}
	if err != nil || w.addresses[name] != r.URL.Path {
		http.NotFound(rw, r)
		return
	}
	setAssetHeaders(rw.Header(), r, name)
	_, _ = io.Copy(rw, body) // a failure means that the client has left
}

// framePolicy makes the frame in which Mermaid runs a site of its own, which can load and reach nothing. It is
// a header instead of an attribute, because no service worker serves a frame with that attribute.
const framePolicy = "sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; frame-ancestors 'self'"

// drawingPolicy does the same for Excalidraw, which reads uploaded files. Its icons and the pictures in a scene are data URLs.
const drawingPolicy = framePolicy + "; img-src data:"

var contentTypes = map[string]string{
	".css": "text/css; charset=utf-8", ".js": "text/javascript; charset=utf-8", ".svg": "image/svg+xml",
	".html": "text/html; charset=utf-8", ".woff2": "font/woff2", ".json": "application/json",
}

func setAssetHeaders(h http.Header, r *http.Request, name string) {
	h.Set("Content-Type", contentTypes[path.Ext(name)])
	h.Set("Cache-Control", "public, max-age=31536000, immutable")
	h.Set("Vary", "Accept-Encoding")
	if AcceptsGzip(r) {
		h.Set("Content-Encoding", "gzip")
	}
	switch name {
	case "frame.html":
		h.Set("Content-Security-Policy", framePolicy)
	case "excalidraw.html":
		h.Set("Content-Security-Policy", drawingPolicy)
	case "worker.js":
		h.Set("Service-Worker-Allowed", "/")
	}
}
