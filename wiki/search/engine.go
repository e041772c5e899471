package search

import (
	"path/filepath"
	"sync"
	"time"

	"github.com/blevesearch/bleve/v2/index/scorch"
	index "github.com/blevesearch/bleve_index_api"
	zap "github.com/blevesearch/zapx/v17"
)

// analysisWorkers is how many pages of a batch are analyzed at once.
const analysisWorkers = 4

// engine is scorch, the index inside bleve. The root package of bleve would add mappings, queries and
// another kind of index to the binary, and the search uses none of them.
type engine struct {
	index.Index
	workers *index.AnalysisQueue
}

// growSegmentsOnDemand lets the buffer of a new segment begin empty. By default, zapx reserves the last batch's bytes
// per page for each page of the next batch, and for 100 more: gigabytes, if an import follows one long page. The
// library has this setting only for the whole process.
var growSegmentsOnDemand = sync.OnceFunc(func() { zap.NewSegmentBufferAvgBytesPerDocFactor = 0 })

// openEngine opens the index in dir, or begins one there. Without a dir, it is in memory. Batches stay in memory for
// persistWait, so that they reach the disk as one file.
func openEngine(dir string, persistWait time.Duration) (*engine, error) {
	growSegmentsOnDemand()
	workers := index.NewAnalysisQueue(analysisWorkers)
	inner, err := scorch.NewScorch(scorch.Name, engineConfig(dir, persistWait), workers)
	if err == nil {
		err = inner.Open()
	}
	if err != nil {
		workers.Close()
		return nil, err
	}
	return &engine{inner, workers}, nil
}

func engineConfig(dir string, persistWait time.Duration) map[string]any {
	if dir == "" {
		return map[string]any{"path": ""}
	}
	return map[string]any{
		"path":                   filepath.Join(dir, "store"), // where the root package has put existing indexes
		"unsafe_batch":           true,                        // the folder is a cache
		"bolt_timeout":           "5s",
		"scorchPersisterOptions": map[string]any{"PersisterNapTimeMSec": persistWait.Milliseconds()},
		"scorchMergePlanOptions": map[string]any{"FloorSegmentSize": smallFile, "MaxSegmentsPerTier": filesPerTier},
	}
}

// internal returns a value that a batch has stored beside the pages, or nil.
func (e *engine) internal(key string) ([]byte, error) {
	reader, err := e.Reader()
	if err != nil {
		return nil, err
	}
	defer reader.Close()
	return reader.GetInternal([]byte(key))
}

// Close closes the index, and ends its workers.
func (e *engine) Close() error {
	defer e.workers.Close()
	return e.Index.Close()
}
