package ingest

import (
	"fmt"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// noteTwins adds a remark to results where a new page or file misses a closed folder only by its capitals. Clients
// print each remark as a warning, so only the first result for each folder gets one.
func (b *Batch) noteTwins(results []api.ImportResult) error {
	readers, err := b.Readers.Plan()
	if err != nil {
		return err
	}
	var names []string
	created := map[string]*api.ImportResult{}
	for i, result := range results {
		if result.Outcome == api.ImportCreated {
			names = append(names, result.Path)
			created[result.Path] = &results[i]
		}
	}
	for _, twin := range readers.Twins(names...) {
		result := created[twin.Name]
		remark := fmt.Sprintf("it is not in the closed folder “%s”, because capitals count", twin.Folder)
		result.Detail = strings.TrimPrefix(result.Detail+"; "+remark, "; ")
	}
	return nil
}
