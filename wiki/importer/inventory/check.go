package inventory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/wiki/importer/report"
)

// PageReader returns a page as the wiki gets it. The error is a *report.Refusal if the wiki cannot store it.
type PageReader func(ctx context.Context, p Item) (api.ImportItem, error)

// Check reads everything once, and refuses the files that the wiki cannot store. Afterwards, pages include no more files.
func (inv *Inventory) Check(ctx context.Context, read PageReader) error {
	var failed error
	unfit := func(err error) bool {
		var r *report.Refusal
		if errors.As(err, &r) {
			inv.Report.Refused = append(inv.Report.Refused, r)
		} else {
			failed = errors.Join(failed, err)
		}
		return err != nil
	}
	inv.Pages = inv.withoutClashes(inv.Pages)
	inv.Pages = slices.DeleteFunc(inv.Pages, func(s Item) bool {
		_, err := read(ctx, s)
		return unfit(err)
	})
	inv.optional.closed = true
	files := inv.withoutClashes(inv.Files) // reading the pages has added the files that they embed or include
	inv.Files = nil
	for _, s := range files {
		var err error
		if s.Sum, s.Size, err = inv.HashFile(s.File); !unfit(err) {
			inv.Files = append(inv.Files, s)
		}
	}
	return failed
}

// withoutClashes sorts the sources by name. If several files have the same name, it
// keeps the first and refuses the others.
func (inv *Inventory) withoutClashes(all []Item) []Item {
	slices.SortFunc(all, func(a, b Item) int {
		return cmp.Or(strings.Compare(a.Name, b.Name), strings.Compare(a.File, b.File))
	})
	var kept []Item
	for _, s := range all {
		if n := len(kept); n > 0 && kept[n-1].Name == s.Name {
			inv.Report.Refuse(s.File, fmt.Errorf("skipped, because %q has the same name %q in the wiki; rename one of them", kept[n-1].File, s.Name))
			continue
		}
		kept = append(kept, s)
	}
	return kept
}

// CheckPlace refuses a file whose path makes it a secret.
func (inv *Inventory) CheckPlace(file string) error {
	var err error
	if inv.tree != nil && inv.tree.Dir == "" {
		err = secret.CheckDataIn(inv.tree.FS, file)
	} else {
		err = secret.CheckData(inv.Path, filepath.FromSlash(file))
	}
	if err == nil {
		err = inv.secrets.Check(filepath.Join(inv.Path, filepath.FromSlash(file)))
	}
	if err != nil {
		return fmt.Errorf("skipped, because %w", err)
	}
	return nil
}

// refuseSecret turns the result of a check of content into a *report.Refusal, unless reading has failed.
func refuseSecret(file string, err error) error {
	if _, found := errors.AsType[*secret.Error](err); found {
		return report.NewRefusal(file, fmt.Errorf("skipped, because %w", err))
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", file, err)
	}
	return nil
}
