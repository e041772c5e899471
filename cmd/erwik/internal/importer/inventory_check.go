package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/secret"
)

// check refuses the files that the wiki cannot store.
func (f *sourceFolder) check(ctx context.Context) error {
	var failed error
	unfit := func(err error) bool {
		var r *refusal
		if errors.As(err, &r) {
			f.refused = append(f.refused, r)
		} else {
			failed = errors.Join(failed, err)
		}
		return err != nil
	}
	f.pages = f.withoutClashes(f.pages)
	f.pages = slices.DeleteFunc(f.pages, func(s source) bool {
		_, err := f.readPage(ctx, s)
		return unfit(err)
	})
	f.reserve.closed = true
	files := f.withoutClashes(f.files) // reading the pages has added the files that they embed or borrow
	f.files = nil
	for _, s := range files {
		var err error
		if s.sum, err = f.hashFile(s.file); !unfit(err) {
			f.files = append(f.files, s)
		}
	}
	return failed
}

// withoutClashes sorts the sources by name. If several files have the same name, it
// keeps the first and refuses the others.
func (f *sourceFolder) withoutClashes(all []source) []source {
	slices.SortFunc(all, func(a, b source) int {
		return cmp.Or(strings.Compare(a.name, b.name), strings.Compare(a.file, b.file))
	})
	var kept []source
	for _, s := range all {
		if n := len(kept); n > 0 && kept[n-1].name == s.name {
			f.refused = append(f.refused, &refusal{s.file, fmt.Errorf("skipped, because %q has the same name %q in the wiki; rename one of them", kept[n-1].file, s.name)})
			continue
		}
		kept = append(kept, s)
	}
	return kept
}

// checkPlace refuses a file whose path makes it a secret.
func (f *sourceFolder) checkPlace(file string) error {
	var err error
	if f.tree != nil && f.tree.dir == "" {
		err = secret.CheckDataIn(f.tree.FS, file)
	} else {
		err = secret.CheckData(f.path, filepath.FromSlash(file))
	}
	if err == nil {
		err = f.secrets.Check(filepath.Join(f.path, filepath.FromSlash(file)))
	}
	if err != nil {
		return fmt.Errorf("skipped, because %w", err)
	}
	return nil
}

// refuseSecret turns the result of a check of content into a *refusal, unless reading has failed.
func refuseSecret(file string, err error) error {
	if _, found := errors.AsType[*secret.Error](err); found {
		return &refusal{file, fmt.Errorf("skipped, because %w", err)}
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", file, err)
	}
	return nil
}
