package folder

import (
	"io/fs"
	"sync"
)

// created holds the attachments that the node is about to give their names, so that it can tell the events of that from
// those of other programs. The zero value is ready, and its methods may be called concurrently.
type created struct {
	mu    sync.Mutex
	files map[string]*diskFile
}

func (c *created) expect(file string, d *diskFile) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.files == nil {
		c.files = map[string]*diskFile{}
	}
	c.files[file] = d
}

// take reports whether info, which may be nil, is the expected file. A later write has an event of its own.
func (c *created) take(file string, info fs.FileInfo) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	d := c.files[file]
	delete(c.files, file)
	return d != nil && info != nil && info.Size() == d.size && info.ModTime().UnixNano() == d.time
}

// clear forgets the files whose events have not come, because their directories are not watched.
func (c *created) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.files = nil
}
