package driver

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/erwik/erwik/services/runtime/bundle"
)

// static serves the files of an artifact from the node itself, because no code of the source runs.
type static struct{}

func (static) start(_ context.Context, p *Program, g *Guest) error {
	dir, sum := filepath.Join(p.Dir, "site"), sha256.New()
	if err := bundle.Unpack(io.TeeReader(p.Artifact, sum), dir); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	g.cleanup = append(g.cleanup, func() { root.Close() })
	socket, err := g.pickSocket(p.Dir)
	if err != nil {
		return err
	}
	listener, err := net.Listen("unix", socket)
	if err != nil {
		return err
	}
	s := &siteServer{done: make(chan struct{})}
	s.server = &http.Server{Handler: site{root.FS(), fmt.Sprintf(`"%.12x"`, sum.Sum(nil))}, ReadHeaderTimeout: time.Minute}
	go func() {
		defer close(s.done)
		s.err = s.server.Serve(listener)
	}()
	g.runner = s
	return nil
}

// siteServer implements runner.
type siteServer struct {
	server *http.Server
	done   chan struct{}
	err    error
}

func (s *siteServer) Done() <-chan struct{} { return s.done }
func (s *siteServer) Memory() int64         { return 0 }

func (s *siteServer) Wait() error {
	<-s.done
	return s.err
}

func (s *siteServer) Stop() {
	s.server.Close()
	<-s.done
}

// site serves files. It lists no folder, and hides names that begin with a dot.
type site struct {
	files fs.FS
	tag   string // of this version. The times of the files differ from host to host
}

func (s site) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		w.Header().Set("Allow", "GET, HEAD")
		http.Error(w, "a static site only has files to read", http.StatusMethodNotAllowed)
		return
	}
	name, slash := path.Clean("/"+r.URL.Path), strings.HasSuffix(r.URL.Path, "/")
	switch {
	case strings.Contains(strings.Replace(name, "/.well-known/", "/", 1), "/."):
	case slash && s.serve(w, r, path.Join(name, "index.html")):
		return
	case slash:
	case s.serve(w, r, name) || s.serve(w, r, name+".html"):
		return
	case s.isFile(path.Join(name, "index.html")): // its relative links need the slash
		w.Header().Set("Location", (&url.URL{Path: "./" + path.Base(name) + "/", RawQuery: r.URL.RawQuery}).String())
		w.WriteHeader(http.StatusFound)
		return
	}
	s.notFound(w, r)
}

func (s site) isFile(name string) bool {
	info, err := fs.Stat(s.files, name[1:])
	return err == nil && info.Mode().IsRegular()
}

// serve responds with a file, if it exists.
func (s site) serve(w http.ResponseWriter, r *http.Request, name string) (found bool) {
	if !s.isFile(name) {
		return false
	}
	file, err := s.files.Open(name[1:])
	if err != nil {
		return false
	}
	defer file.Close()
	w.Header().Set("Etag", s.tag)
	w.Header().Set("Cache-Control", "no-cache")
	http.ServeContent(w, r, name, time.Time{}, file.(io.ReadSeeker))
	return true
}

func (s site) notFound(w http.ResponseWriter, r *http.Request) {
	page, err := s.files.Open("404.html")
	if err != nil {
		http.NotFound(w, r)
		return
	}
	defer page.Close()
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(http.StatusNotFound)
	io.Copy(w, page)
}
