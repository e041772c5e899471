package importer

import (
	"context"
	"fmt"
	"strconv"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// arrange gives folders the order that they have in the source, unless the wiki has arranged them.
func (im *Import) arrange(ctx context.Context, node Node, r *Result) error {
	var kept, refused []string
	for _, batch := range batches(im.orders(r)) {
		response, err := node.Arrange(ctx, api.ArrangeRequest{Folders: batch, Overwrite: im.options.Overwrite})
		if err != nil {
			return fmt.Errorf("import the order of the pages: %w", err)
		}
		kept = append(kept, response.Kept...)
		refused = append(refused, response.Refused...)
	}
	r.warnOfFolders(kept, "the wiki has another order than the source, and keeps it")
	r.warnOfFolders(refused, "the order was not imported, since you may not write there")
	return nil
}

// orders returns the orders of the source, as far as a wiki can store them.
func (im *Import) orders(r *Result) []api.FolderOrder {
	ordered, ok := im.source.(Ordered)
	if !ok {
		return nil
	}
	orders := ordered.Order()
	var long []string
	for i, o := range orders {
		if len(o.Names) > api.MaxArranged {
			orders[i].Names = o.Names[:api.MaxArranged]
			long = append(long, o.Folder)
		}
	}
	r.warnOfFolders(long, fmt.Sprintf("only the first %d pages keep their order", api.MaxArranged))
	return orders
}

// batches splits orders into requests.
func batches(orders []api.FolderOrder) (all [][]api.FolderOrder) {
	room := 0
	for _, o := range orders {
		size := max(len(o.Names), 1)
		if size > room {
			all = append(all, nil)
			room = api.MaxArranged
		}
		all[len(all)-1] = append(all[len(all)-1], o)
		room -= size
	}
	return all
}

func (r *Result) warnOfFolders(folders []string, what string) {
	if len(folders) > 0 {
		quoted := api.Map(folders, func(folder string) string { return strconv.Quote(folder + "/") })
		r.Warnings = append(r.Warnings, fmt.Sprintf("in %s, %s", words.List(quoted), what))
	}
}
