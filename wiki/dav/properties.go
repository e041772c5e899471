package dav

import (
	"bufio"
	"encoding/xml"
	"io"
	"maps"
	"net/http"
	"path"
	"slices"

	"github.com/klauspost/compress/gzip"
	"golang.org/x/net/webdav"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/internal/lib/lru"
	"github.com/erwik/erwik/wiki/web"
)

const (
	// maxDeadBytes is the size of the dead properties of a file.
	maxDeadBytes = 8 << 10
	// minPacked is from how many entries on a list is compressed.
	minPacked = 20
)

// propfind serves PROPFIND for an entry, and for what lies directly in it.
func (q *request) propfind() error {
	e, err := q.find()
	if err != nil {
		return err
	}
	r, err := q.forLibrary()
	if err != nil {
		return err
	}
	depth := r.Header.Get("Depth")
	if e.isFolder && (depth == "" || depth == "infinity") {
		q.w.Header().Set("Content-Type", "application/xml; charset=utf-8")
		q.w.WriteHeader(http.StatusForbidden)
		_, _ = io.WriteString(q.w, xml.Header+`<D:error xmlns:D="DAV:"><D:propfind-finite-depth/></D:error>`)
		return nil
	}
	var children []*entry
	if e.isFolder && depth == "1" {
		if err := q.checkCopied(); err != nil { // a program that syncs would take the rest for deleted
			return err
		}
		if children, err = q.list(e.path); err != nil {
			return err
		}
	}
	files, claims := listing{}, q.claims()
	top := q.resourceOf(e, claims)
	files.add(r.URL.Path, top)
	for _, child := range children {
		below := q.resourceOf(child, claims)
		top.children = append(top.children, below)
		files[path.Join(r.URL.Path, below.Name())] = below
	}
	response := &streamedResponse{ResponseWriter: q.w, mayPack: len(children) >= minPacked && web.AcceptsGzip(r)}
	defer response.close()
	(&webdav.Handler{FileSystem: files, LockSystem: noLocks{}}).ServeHTTP(response, r)
	return nil
}

func (s *session) resourceOf(e *entry, claims map[string]api.Claim) *resource {
	properties := s.drive.properties.of(s.sender().Token, e.path)
	if discovery, isLocked := s.lockDiscovery(e, claims); isLocked {
		withLock := map[xml.Name]webdav.Property{discovery.XMLName: discovery}
		maps.Copy(withLock, properties)
		properties = withLock
	}
	return &resource{entry: e, properties: properties}
}

// streamedResponse gathers what the library writes for each entry into larger pieces, and compresses a long list.
type streamedResponse struct {
	http.ResponseWriter
	mayPack bool
	buffer  *bufio.Writer
	packer  *gzip.Writer // nil unless it is packed
}

// WriteHeader implements http.ResponseWriter. The library always calls it.
func (s *streamedResponse) WriteHeader(status int) {
	if s.buffer != nil {
		return
	}
	var out io.Writer = s.ResponseWriter
	if s.mayPack {
		s.Header().Set("Content-Encoding", "gzip")
		s.packer, _ = gzip.NewWriterLevel(out, gzip.StatelessCompression) // the level is valid
		out = s.packer
	}
	s.buffer = bufio.NewWriterSize(out, 32<<10)
	s.ResponseWriter.WriteHeader(status)
}

// Write implements http.ResponseWriter.
func (s *streamedResponse) Write(b []byte) (int, error) { return s.buffer.Write(b) }

// close sends the rest. It fails only if the client has left.
func (s *streamedResponse) close() {
	if s.buffer != nil && s.buffer.Flush() == nil && s.packer != nil {
		_ = s.packer.Close()
	}
}

// proppatch serves PROPPATCH.
func (q *request) proppatch() error {
	e, err := q.find()
	if err != nil {
		return err
	}
	if e.held == nil {
		if err := q.view.Principal.CheckWrite(e.name()); err != nil {
			return err
		}
	}
	if _, err := q.checkConditions(e, change{path: q.path}); err != nil {
		return err
	}
	r, err := q.forLibrary()
	if err != nil {
		return err
	}
	patch := func(patches []webdav.Proppatch) ([]webdav.Propstat, error) {
		return []webdav.Propstat{q.drive.properties.patch(q.sender().Token, q.path, patches)}, nil
	}
	files := listing{}
	files.add(r.URL.Path, &resource{entry: e, patch: patch})
	r.Header.Del("If")
	(&webdav.Handler{FileSystem: files, LockSystem: noLocks{}}).ServeHTTP(q.w, r)
	return nil
}

// deadProperties holds what clients set. The wiki has no place for it, but Windows takes a refusal of its dates and
// attributes for a failed upload. So it stays in memory, for its sender, as macOS's metadata stays for a while.
type deadProperties struct {
	byFile *lru.Cache[string, map[xml.Name]webdav.Property] // by keyOf; a map is never changed
}

func newDeadProperties() deadProperties {
	return deadProperties{lru.New[string, map[xml.Name]webdav.Property](budget.DeadProperties, nil)}
}

func (d deadProperties) of(token, path string) map[xml.Name]webdav.Property {
	properties, _ := d.byFile.Get(keyOf(token, path))
	return properties
}

// patch applies all patches or none, and returns their status.
func (d deadProperties) patch(token, path string, patches []webdav.Proppatch) webdav.Propstat {
	properties := map[xml.Name]webdav.Property{}
	maps.Copy(properties, d.of(token, path))
	result := webdav.Propstat{Status: http.StatusOK}
	for _, patch := range patches {
		for _, p := range patch.Props {
			properties[p.XMLName] = p
			if patch.Remove {
				delete(properties, p.XMLName)
			}
			result.Props = append(result.Props, p)
		}
	}
	const overhead = 100 // of a property in its map
	size := 0
	for name, p := range properties {
		size += overhead + len(name.Space) + len(name.Local) + len(p.Lang) + len(p.InnerXML)
	}
	if size > maxDeadBytes {
		result.Status = http.StatusInsufficientStorage
		return result
	}
	d.byFile.Put(keyOf(token, path), properties, overhead+len(path)+size)
	return result
}

// move lets the properties follow a file. If to is empty, it is deleted, and they end.
func (d deadProperties) move(token, from, to string) {
	if properties := d.of(token, from); len(properties) > 0 && to != "" {
		d.patch(token, to, []webdav.Proppatch{{Props: slices.Collect(maps.Values(properties))}})
	}
	d.byFile.Delete(keyOf(token, from))
}
