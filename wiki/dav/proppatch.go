package dav

import (
	"encoding/xml"
	"maps"
	"net/http"
	"slices"

	"golang.org/x/net/webdav"

	"github.com/erwik/erwik/internal/lib/budget"
	"github.com/erwik/erwik/internal/lib/lru"
)

// maxDeadBytes is the size of the dead properties of a file.
const maxDeadBytes = 8 << 10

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
	r.Header.Del("If")
	(&webdav.Handler{FileSystem: &oneFile{exists: true, patch: patch}, LockSystem: noLocks{}}).ServeHTTP(q.w, r)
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
