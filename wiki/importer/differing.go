package importer

import (
	"context"
	"fmt"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// warnDiffering counts the pages of another engine that stay as they are, although they differ from what the report
// describes. The node knows them by the IDs of their revisions, and compares their texts only to overwrite them.
func (im *Import) warnDiffering(ctx context.Context, node Node) error {
	if _, ok := im.source.(Resumable); !ok || im.request.Overwrite {
		return nil
	}
	var unchanged []*entry
	for _, e := range im.entries {
		if e.tip != nil && e.result.Outcome == api.ImportUnchanged {
			unchanged = append(unchanged, &entry{tip: e.tip})
		}
	}
	overwriting := *im
	overwriting.request.Overwrite = true
	if err := overwriting.submit(ctx, node, unchanged, true); err != nil {
		return err
	}
	differing := filter(unchanged, func(e *entry) bool { return e.result.Outcome == api.ImportOverwritten })
	if len(differing) == 0 {
		return nil
	}
	im.inventory.Report.Warn(fmt.Sprintf("left unchanged, but different from today's conversion: %s, such as %q. "+
		"An earlier release has converted them, or they were edited since. "+
		"--overwrite would replace them, also their edits, and restore deleted pages; the history stays",
		words.Count(len(differing), "page"), differing[0].result.Path))
	return nil
}
