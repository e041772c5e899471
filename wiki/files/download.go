package files

import (
	"io"
	"net/http"

	"github.com/erwik/erwik/storage"
	"github.com/erwik/erwik/wiki/page"
	"github.com/erwik/erwik/wiki/server"
)

// Download reads the exact bytes of a file for one response, and gets missing chunks from other nodes.
type Download struct {
	*io.SectionReader
	content *fileContent
}

// OpenDownload returns the bytes of v for the response w to the request r, which gets the entity tag etag. It fails if the
// first byte that r needs cannot be had. The caller closes the result.
func OpenDownload(view *server.View, w http.ResponseWriter, r *http.Request, v *page.FileVersion, etag string) (*Download, error) {
	content := openContent(view, w, r, v)
	first, last := FirstRange(r, v.Manifest.Size)
	content.until = last
	needsBytes := r.Method != http.MethodHead && !server.ETagMatches(r.Header.Get("If-None-Match"), etag)
	if needsBytes && v.Manifest.Size > 0 {
		if err := content.open(int(first / storage.MaxChunk)); err != nil {
			content.Close()
			return nil, err
		}
	}
	return &Download{io.NewSectionReader(content, 0, v.Manifest.Size), content}, nil
}

// Close lets go of the chunk that is open.
func (d *Download) Close() { d.content.Close() }
